import { once } from 'node:events'
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import type { ConnectionSettings } from '../../../src/client/connection-settings.ts'
import { databaseIn } from '../../../src/local/state-folder.ts'
import { prefersLocalServer } from '../../../src/local/which-server.ts'

it.each([
  ['it has run a job, and nothing else answers', { hasRun: true }, true],
  ['it has never run a job', { hasRun: false }, false],
  ['it is off, and a server listens at the default address', { hasRun: true, listens: true }, false],
  ['the user has named a task queue', { hasRun: true, queueFrom: '--task-queue' }, false],
])('decides whether a command takes the local server if %s', async (_, given, isLocal) => {
  const { hasRun, listens, queueFrom } = { listens: false, queueFrom: 'default', ...given }
  await using folder = await mkdtempDisposable(join(tmpdir(), 'noderoll-state-'))
  if (hasRun) await writeFile(databaseIn(folder.path), '')
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const address = { from: 'default', value: `127.0.0.1:${(server.address() as AddressInfo).port}` }
  if (listens) onTestFinished(() => void server.close())
  else await once(server.close(), 'close')
  const settings = { address, namespace: { from: 'default' }, taskQueue: { from: queueFrom } }

  expect(await prefersLocalServer(settings as ConnectionSettings, folder.path)).toBe(isLocal)
})
