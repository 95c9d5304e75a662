import { readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ConnectionSettings } from '../client/connection-settings.ts'
import { type DevServer, LOOPBACK, runningDevServer, startDevServer } from './dev-server.ts'
import { FullDisk, hasFilledItsDisk, isOfFullDisk } from './full-disk.ts'
import { isAlive, stopProcess, withFileLock } from './processes.ts'
import { createPrivateFolder } from './state-folder.ts'

const WATCH_MS = 2_000

export function settingsFor({ port, uiHost, uiPort }: DevServer, settings: ConnectionSettings): ConnectionSettings {
  const from = 'local server'
  const connectionOptions = { address: `${LOOPBACK}:${port}` }
  return {
    ...settings,
    address: { value: connectionOptions.address, from },
    uiAddress: { value: `http://${uiHost}:${uiPort}`, from },
    connectionOptions,
  }
}

export interface ServerUse {
  readonly folder: string
  /** Returns the path of the Temporal CLI. Called only if the server must be started. */
  program(): Promise<string>
  note(text: string): void
  /** Begins other work while the server starts. */
  meanwhile?(): void
}

/** All commands of a user share one server, because it has one database. The first starts it, and the last stops it. */
export async function withSharedServer<T>(use: ServerUse, act: (server: DevServer) => Promise<T>): Promise<T> {
  const { folder } = use
  const users = join(folder, 'users')
  const me = join(users, `${process.pid}`)
  const lock = join(folder, 'server.lock')
  createPrivateFolder(users)
  // This can ask a question and download a file, so do it before taking the lock.
  if ((await runningDevServer(folder)) === null) await use.program()

  const enter = (): Promise<DevServer> =>
    withFileLock(lock, async () => {
      writeFileSync(me, '')
      return (await runningDevServer(folder)) ?? startDevServer(folder, await use.program(), use.meanwhile)
    })
  const explain = (error: unknown): never => {
    throw isOfFullDisk(error) || hasFilledItsDisk(folder, error) ? new FullDisk(folder, error) : error
  }
  let server = await enter().catch(explain)
  const over = new AbortController()
  const watching = restartAfterCrash()
  try {
    return await act(server).catch(explain)
  } finally {
    over.abort()
    await watching
    await withFileLock(lock, leave)
      // No other command gets the lock on a full disk either.
      .catch((error: unknown) => (isOfFullDisk(error) ? leave() : Promise.reject(error)))
      .catch((error: Error) => use.note(`could not stop the local Temporal server: ${error.message}`))
  }

  async function leave(): Promise<void> {
    rmSync(me, { force: true })
    for (const pid of readdirSync(users)) if (!isAlive(Number(pid))) rmSync(join(users, pid), { force: true })
    if (readdirSync(users).length === 0) await stopProcess(server.pid)
  }

  /** Without the server, a stopped machine would stay off. */
  async function restartAfterCrash(): Promise<void> {
    while (await sleep(WATCH_MS, true, { signal: over.signal }).catch(() => false)) {
      if (isAlive(server.pid)) continue
      use.note('the local Temporal server has stopped; starting it again')
      try {
        server = await enter()
      } catch (error) {
        use.note((error as Error).message)
      }
    }
  }
}
