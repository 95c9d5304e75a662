import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { readRollout } from '../../../src/cli/input/spec-file.ts'
import { KnownSpec } from '../../../src/cli/output/known-spec.ts'
import { noderollCommand } from '../../../src/core/findings/reader.ts'

it('the way back of a move from a spec reaches its cluster, and does not take its job', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'noderoll-move-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const [file, known] = [join(folder, 'move.json'), new KnownSpec()]
  const kubernetes = { kubeconfig: '/other', context: 'eu', namespace: 'ops' }
  await writeFile(file, JSON.stringify({ cluster: 'eu', kubernetes, drainNodes: { selector: 'old', to: 'new' } }))

  await readRollout(file, known)

  const say = (line: string): string => noderollCommand(line.split(' '), known.noderoll)
  expect(say('noderoll drain -l new')).toBe(
    'noderoll drain -l new --kubeconfig /other --context eu --records-namespace ops',
  )
  expect(say('noderoll release --file SPEC')).toBe(`noderoll release --file ${file}`)
})
