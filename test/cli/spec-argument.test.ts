import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { readAnySubject, specPathOf } from '../../src/cli/input/spec-argument.ts'
import { KnownSpec } from '../../src/cli/output/known-spec.ts'

const before = process.cwd()
let folder: string

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'noderoll-argument-'))
  const files = { 'rollout.yaml': 'default', 'other.yml': 'other', prod: 'in-a-file' }
  for (const [name, cluster] of Object.entries(files))
    await writeFile(
      join(folder, name),
      `{ cluster: ${cluster}, kubernetes: { context: a }, machines: { provider: ssh } }`,
    )
  process.chdir(folder)
})
afterAll(async () => {
  process.chdir(before)
  await rm(folder, { recursive: true })
})

it.each([
  ['nothing', undefined, {}, 'default'],
  ['--file', undefined, { file: 'other.yml' }, 'other'],
  ['a spec', 'other.yml', {}, 'other'],
  ['a name, although a file has this name', 'prod', {}, 'prod'],
  ['a path', './prod', {}, 'in-a-file'],
  ['a name that only looks like a file', 'eu.json', {}, 'eu.json'],
])('finds the cluster if the user writes %s', async (_, argument, options, cluster) => {
  const asked = await readAnySubject(argument, { ...options, knownSpec: new KnownSpec() })

  expect(typeof asked === 'string' ? asked : asked.cluster).toBe(cluster)
})

it('finds the spec, and refuses a word that is no spec', () => {
  expect([undefined, 'prod', '-'].map((one) => specPathOf(one, {}))).toEqual(['rollout.yaml', 'prod', '-'])
  expect(() => specPathOf('w-1', {})).toThrow('--node w-1')
  expect(() => specPathOf('other.yml', { file: 'rollout.yaml' })).toThrow('remove one of them')
})
