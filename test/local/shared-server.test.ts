import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest'
import type { ConnectionSettings } from '../../src/client/connection-settings.ts'
import { runningDevServer } from '../../src/local/dev-server.ts'
import { withSharedServer } from '../../src/local/shared-server.ts'
import { hasNoServer, prefersLocalServer } from '../../src/local/which-server.ts'
import { temporalCli } from '../support/rollout/local-commands.ts'
import { realTemporal } from '../support/run/parts.ts'
import { freePort } from '../support/run/ports.ts'

let folder: string

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'noderoll-state-'))
})
afterEach(() => rm(folder, { recursive: true }))

it.each([
  { when: 'run was used, and no other server exists', expected: true },
  { when: 'run was never used', hasDatabase: false },
  { when: 'a server listens at the default address', listens: true },
  { when: 'an address is configured', configured: 'address' },
  { when: 'a namespace is configured', configured: 'namespace' },
  { when: 'a task queue is configured', configured: 'taskQueue' },
])(
  'chooses the server of a command if $when',
  async ({ hasDatabase = true, listens, configured, expected = false }) => {
    if (hasDatabase) await writeFile(join(folder, 'temporal.db'), '')
    const value = listens ? (await realTemporal()).address : `127.0.0.1:${await freePort()}`
    const setting = (name: string) => ({ value, from: name === configured ? 'command line' : 'default' })
    const settings = { address: setting('address'), namespace: setting('namespace'), taskQueue: setting('taskQueue') }

    expect(await prefersLocalServer(settings as ConnectionSettings, folder)).toBe(expected)
    expect(await hasNoServer(settings as ConnectionSettings)).toBe(!listens && !configured)
  },
)

it('does not take another Temporal for the local server, if its process id and port are in use again', async () => {
  const port = Number((await realTemporal()).address.split(':')[1])
  await writeFile(join(folder, 'server.json'), JSON.stringify({ pid: process.pid, port, uiPort: 0, clusterId: 'old' }))

  expect(await runningDevServer(folder)).toBeNull()
})

it.each([
  ['false', /did not start; read .*temporal\.log/],
  ['./absent', /could not run .*ENOENT.*TEMPORAL_CLI/],
])('ignores the lock of a killed command, and explains why the server %s does not start', async (path, message) => {
  await writeFile(join(folder, 'server.lock'), `${spawnSync('true').pid}`)
  const use = { folder, program: async () => path, note: () => undefined }

  await expect(withSharedServer(use, async () => undefined)).rejects.toThrow(message)
})

/** Returns a program that runs `script` at each start of the server, and notes the start's arguments in `starts`. */
async function beforeEachStart(script: string): Promise<() => Promise<string>> {
  const path = join(folder, 'temporal')
  const lines = [
    '#!/bin/sh',
    `case "$*" in *--help) exit ;; esac; echo "$*" >> ${folder}/starts`,
    script,
    `exec ${await temporalCli()} "$@"`,
  ]
  await writeFile(path, lines.join('\n'), { mode: 0o755 })
  return async () => path
}

it('starts the server again if another program has just taken one of its ports', async () => {
  const taken = Number((await realTemporal()).address.split(':')[1])
  const program = await beforeEachStart(
    `[ $(wc -l < ${folder}/starts) = 1 ] && set -- "$@" --ui-ip 127.0.0.1 --ui-port ${taken}`,
  )

  await withSharedServer({ folder, program, note: () => undefined }, async (server) => {
    expect(await runningDevServer(folder)).toEqual(server)
    expect((await readFile(join(folder, 'starts'), 'utf8')).trim().split('\n')).toHaveLength(2)
  })
})

it('starts the server again if another program has just taken the port of its API', async () => {
  const other = createServer((socket) => socket.destroy())
  onTestFinished(() => void other.close())
  const program = await beforeEachStart(`until [ -e ${folder}/taken ]; do sleep 0.05; done`)
  const takePort = (): void => {
    if (other.listening) return
    const { port } = JSON.parse(readFileSync(join(folder, 'server.json'), 'utf8'))
    other.listen(port, '127.0.0.1', () => writeFileSync(join(folder, 'taken'), ''))
  }

  await withSharedServer({ folder, program, note: () => undefined, meanwhile: takePort }, async (server) => {
    expect(await runningDevServer(folder)).toEqual(server)
    expect(other.address()).not.toMatchObject({ port: server.port })
  })
})

it('says why the server ends at each start', async () => {
  await writeFile(join(folder, 'temporal.db'), 'This is no database.'.repeat(100))
  const use = { folder, program: temporalCli, note: () => undefined }

  await expect(withSharedServer(use, async () => undefined)).rejects.toThrow(/did not start; .*not a database/s)
})
