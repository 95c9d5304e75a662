import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { connectionSettings } from '../../../src/client/connection-settings.ts'
import type { Problem } from '../../../src/core/model/problem.ts'
import { sayProblems } from '../../../src/spec/say-problems.ts'
import { readAccessFile } from '../../../src/worker/access-file.ts'
import { accepted, problemsOf } from '../spec/requests.ts'

const folder = mkdtempSync(join(tmpdir(), 'noderoll-files-'))
afterAll(() => rmSync(folder, { recursive: true }))

/** Saves a file as Windows PowerShell does. */
function saved(name: string, text: string): string {
  writeFileSync(join(folder, name), `\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le')
  return join(folder, name)
}

function settings(text: string, options: object = { env: 'prod' }): ReturnType<typeof connectionSettings> {
  saved('temporal.yaml', text)
  return connectionSettings({ options, env: { HOME: folder }, folder })
}

it('temporal.yaml can have merge keys, empty environments, numbers and other flags of the Temporal CLI', () => {
  const text =
    'env:\n  none:\n  dev: &dev { address: "a:1" }\n  prod: { <<: *dev, namespace: 1.10, namespace-id: x }\n---\n'

  expect(accepted(settings(text))).toMatchObject({ address: { value: 'a:1' }, namespace: { value: '1.10' } })
})

it.each([
  ['taskQueue: a', 'did you mean task-queue?'],
  ['task_queue: a', 'did you mean task-queue?'],
  ['adress: a', 'did you mean address?'],
  ['TLS: true', 'did you mean tls?'],
  ['namespace:', 'write a value'],
])('temporal.yaml must not have %s', (line, fix) => {
  expect(sayProblems(problemsOf(settings(`env:\n  prod:\n    ${line}`)))).toContain(`temporal.yaml:3); ${fix}`)
})

it('temporal.yaml gets a note if the default address is used instead of its environments', () => {
  const text = 'env: { prod: { address: "a:1" } }'

  expect(accepted(settings(text, {})).notes).toEqual([expect.stringContaining('choose one of prod with --env')])
  expect(accepted(settings(text, { address: 'b:1' })).notes).toEqual([])
})

it('an access file whose subscriptions are all comments allows no subscription', () => {
  const path = saved('access.yaml', 'files: /srv\nazureSubscriptions:\n  # - old\n')

  expect(readAccessFile(path, [])).toEqual({ files: ['/srv'], azureSubscriptions: [] })
})

it('a mistake in an access file has its line, but not its text', () => {
  const problems: Problem[] = []

  readAccessFile(saved('access.yaml', 'etcd: []\nfiles: sesame\n  urls: []'), problems)

  expect(sayProblems(problems)).toContain('line 2: the indentation is wrong')
  expect(sayProblems(problems)).not.toContain('sesame')
})
