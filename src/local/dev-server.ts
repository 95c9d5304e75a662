import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, existsSync, openSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Connection } from '@temporalio/client'
import { msToTs } from '@temporalio/common'
import { z } from 'zod'
import { SEARCH_ATTRIBUTES } from '../api/messages.js'
import { NoderollError } from '../client/noderoll-error.js'
import { whyUnreachable } from '../client/why-unreachable.js'
import { isAlive, POLL_MS, stopProcess } from './processes.js'
import { readState, writeState } from './state-folder.js'

export const LOOPBACK = '127.0.0.1'
const START_MS = 60_000
/** By default, the dev server deletes a rollout one day after its end. */
const RETENTION = '90 days'

/** `clusterId` belongs to the database. It is null while the server starts. */
const devServer = z.object({
  pid: z.int(),
  port: z.int(),
  uiPort: z.int(),
  clusterId: z.string().nullable(),
})

export type DevServer = z.output<typeof devServer>

const recordIn = (folder: string): string => join(folder, 'server.json')
const databaseIn = (folder: string): string => join(folder, 'temporal.db')
const logIn = (folder: string): string => join(folder, 'temporal.log')

export function hasDatabase(folder: string): boolean {
  return existsSync(databaseIn(folder))
}

/** Returns the server of this folder if it runs. Its process id and its port may belong to other programs by now. */
export async function runningDevServer(folder: string): Promise<DevServer | null> {
  const server = readState(recordIn(folder), devServer)
  if (server === null || !isAlive(server.pid)) return null
  if (!(await listens(server, server.clusterId === null ? START_MS : 0))) return null
  const { clusterId } = await ask(folder, server, (service) => service.getClusterInfo({}))
  return (server.clusterId ?? clusterId) === clusterId ? server : null
}

/** Starts Temporal's dev server, on the same ports as last time if they are free. */
export async function startDevServer(folder: string, program: string): Promise<DevServer> {
  const last = readState(recordIn(folder), devServer)
  const [port, uiPort] = await Promise.all([freePort(last?.port), freePort(last?.uiPort)])
  const server = { pid: await spawnServer(folder, program, port, uiPort), port, uiPort, clusterId: null }
  try {
    writeState(recordIn(folder), server)
    if (!(await listens(server, START_MS))) {
      throw new NoderollError('unreachable', `the local Temporal server did not start; read ${logIn(folder)}`)
    }
    const { clusterId } = await ask(folder, server, async (service) => {
      const config = { workflowExecutionRetentionTtl: msToTs(RETENTION) }
      await service.updateNamespace({ namespace: 'default', config })
      return service.getClusterInfo({})
    })
    writeState(recordIn(folder), { ...server, clusterId })
    return { ...server, clusterId }
  } catch (error) {
    await stopProcess(server.pid)
    throw error
  }
}

async function spawnServer(folder: string, program: string, port: number, uiPort: number): Promise<number> {
  const args = [
    ...['server', 'start-dev', '--db-filename', databaseIn(folder)],
    ...['--ip', LOOPBACK, '--port', `${port}`, '--ui-ip', LOOPBACK, '--ui-port', `${uiPort}`],
    ...Object.values(SEARCH_ATTRIBUTES).flatMap(({ name }) => ['--search-attribute', `${name}=Keyword`]),
  ]
  const log = openSync(logIn(folder), 'w')
  try {
    // In its own process group, the server does not receive Ctrl-C. The rollout needs it to stop safely.
    const child = spawn(program, args, { detached: true, stdio: ['ignore', log, log] })
    child.unref()
    await once(child, 'spawn')
    return child.pid ?? 0
  } catch (cause) {
    const message = `could not run ${program} (${(cause as NodeJS.ErrnoException).code}); set TEMPORAL_CLI to the path of the Temporal CLI`
    throw new NoderollError('usage', message, { cause })
  } finally {
    closeSync(log)
  }
}

async function listens({ pid, port }: DevServer, withinMs: number): Promise<boolean> {
  const until = performance.now() + withinMs
  while ((await whyUnreachable(`${LOOPBACK}:${port}`)) !== null) {
    if (!isAlive(pid) || performance.now() >= until) return false
    await sleep(POLL_MS)
  }
  return true
}

async function ask<T>(
  folder: string,
  { pid, port }: DevServer,
  request: (service: Connection['workflowService']) => Promise<T>,
): Promise<T> {
  const connection = Connection.lazy({ address: `${LOOPBACK}:${port}`, channelArgs: WITHOUT_PROXY })
  try {
    return await connection.withDeadline(Date.now() + START_MS, () => request(connection.workflowService))
  } catch (cause) {
    const message = `the local Temporal server (process ${pid}) does not respond; read ${logIn(folder)}. If this process is another program, delete ${recordIn(folder)}`
    throw new NoderollError('unreachable', message, { cause })
  } finally {
    await connection.close()
  }
}

/** gRPC uses `https_proxy` even for loopback addresses. */
export const WITHOUT_PROXY = { 'grpc.enable_http_proxy': 0 }

async function freePort(preferred = 0): Promise<number> {
  const server = createServer().listen(preferred, LOOPBACK)
  try {
    await once(server, 'listening')
  } catch (error) {
    if (preferred === 0) throw error
    return freePort()
  }
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}
