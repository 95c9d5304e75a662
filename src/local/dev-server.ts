import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { Connection } from '@temporalio/client'
import { msToTs } from '@temporalio/common'
import { z } from 'zod'
import { SEARCH_ATTRIBUTES } from '../api/messages.ts'
import { NoderollError } from '../client/noderoll-error.ts'
import { whyUnreachable } from '../client/why-unreachable.ts'
import { printableLine } from '../core/text/printable.ts'
import { isAlive, POLL_MS, stopProcess } from './processes.ts'
import { databaseIn, FOR_OTHERS, PRIVATE_FILE, readState, writeState } from './state-folder.ts'

export const LOOPBACK = '127.0.0.1'
const START_MS = 60_000
const START_ATTEMPTS = 3
const LONGEST_LINE = 300
/** By default, the dev server deletes a rollout one day after its end. */
const RETENTION = '90 days'

const DYNAMIC_CONFIG = [
  // The HTTP API cannot be turned off, and a web page can send requests to it. No request has this header `Host`.
  'frontend.httpAllowedHosts=["no host"]',
  'frontend.enableServerVersionCheck=false',
]
const WITHOUT_NEWS = '--ui-disable-news-fetch'

/** `clusterId` belongs to the database. It is null while the server starts. */
const devServer = z.object({
  pid: z.int(),
  port: z.int(),
  uiHost: z.string().default(LOOPBACK),
  uiPort: z.int(),
  clusterId: z.string().nullable(),
})

export type DevServer = z.output<typeof devServer>
type Addresses = Pick<DevServer, 'port' | 'uiHost' | 'uiPort'>

const recordIn = (folder: string): string => join(folder, 'server.json')
const logIn = (folder: string): string => join(folder, 'temporal.log')

/** Returns the server of this folder if it runs. Its process id and its port may belong to other programs by now. */
export async function runningDevServer(folder: string): Promise<DevServer | null> {
  const server = readState(recordIn(folder), devServer)
  if (server === null || !isAlive(server.pid)) return null
  if (!(await listens(server, server.clusterId === null ? START_MS : 0))) return null
  const { clusterId } = await ask(folder, server, (service) => service.getClusterInfo({}))
  return (server.clusterId ?? clusterId) === clusterId ? server : null
}

/** Starts Temporal's dev server, at the same addresses as last time if they are free. */
export async function startDevServer(folder: string, program: string, meanwhile?: () => void): Promise<DevServer> {
  const last = readState(recordIn(folder), devServer)
  const uiHost = await hostOfWebUi(last?.uiHost)
  for (let attempt = 1; ; attempt++) {
    const [port, uiPort] = await Promise.all([freePort(LOOPBACK, last?.port), freePort(uiHost, last?.uiPort)])
    const addresses = { port, uiHost, uiPort }
    const server = { pid: await spawnServer(folder, program, addresses), ...addresses, clusterId: null }
    try {
      writeState(recordIn(folder), server)
      meanwhile?.()
      return await setUp(folder, server)
    } catch (error) {
      // The server ends at once if another program takes one of its ports before it listens there.
      const hasEnded = !isAlive(server.pid)
      await stopProcess(server.pid)
      if (!hasEnded || attempt === START_ATTEMPTS) throw error
    }
  }
}

async function setUp(folder: string, server: DevServer): Promise<DevServer> {
  if (!(await listens(server, START_MS))) {
    const why = isAlive(server.pid) ? `It opened no port in ${START_MS / 1000} s` : lastLineOf(logIn(folder))
    throw new NoderollError('unreachable', `the local Temporal server did not start; read ${logIn(folder)}\n${why}`)
  }
  const { clusterId } = await ask(folder, server, async (service) => {
    const config = { workflowExecutionRetentionTtl: msToTs(RETENTION) }
    await service.updateNamespace({ namespace: 'default', config })
    return service.getClusterInfo({})
  })
  writeState(recordIn(folder), { ...server, clusterId })
  return { ...server, clusterId }
}

function lastLineOf(log: string): string {
  const line = readFileSync(log, 'utf8').trim().split('\n').at(-1)
  return line ? printableLine(line.slice(0, LONGEST_LINE)) : 'It ended without a message'
}

/**
 * The Web UI accepts every header `Host`, so a web page can use it by pointing its own name to the address of the UI.
 * A page cannot guess a random loopback address. macOS has only one, and a browser outside WSL reaches only that one.
 */
async function hostOfWebUi(last: string = LOOPBACK): Promise<string> {
  if (process.env.WSL_DISTRO_NAME) return LOOPBACK
  const host = last === LOOPBACK ? `127.${randomInt(1, 255)}.${randomInt(256)}.${randomInt(1, 255)}` : last
  return freePort(host).then(
    () => host,
    () => LOOPBACK,
  )
}

async function spawnServer(folder: string, program: string, { port, uiHost, uiPort }: Addresses): Promise<number> {
  const args = [
    ...['server', 'start-dev', '--db-filename', databaseIn(folder)],
    ...['--ip', LOOPBACK, '--port', `${port}`, '--ui-ip', uiHost, '--ui-port', `${uiPort}`],
    ...Object.values(SEARCH_ATTRIBUTES).flatMap(({ name }) => ['--search-attribute', `${name}=Keyword`]),
    ...DYNAMIC_CONFIG.flatMap((value) => ['--dynamic-config-value', value]),
    ...((await hasOption(program, WITHOUT_NEWS)) ? [WITHOUT_NEWS] : []),
  ]
  // If the user id is not in /etc/passwd, as in many containers, the server starts only with these variables.
  const env = { ...process.env, USER: process.env.USER || 'noderoll', HOME: process.env.HOME || folder }
  const log = openSync(logIn(folder), 'w', PRIVATE_FILE)
  try {
    // In its own process group, the server does not receive Ctrl-C. The rollout needs it to stop safely.
    const child = withPrivateFiles(() => spawn(program, args, { env, detached: true, stdio: ['ignore', log, log] }))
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

/** An older Temporal CLI refuses an option that it lacks. If the program cannot run, the start reports why. */
function hasOption(program: string, option: string): Promise<boolean> {
  return promisify(execFile)(program, ['server', 'start-dev', '--help'], { timeout: START_MS }).then(
    ({ stdout }) => stdout.includes(option),
    () => false,
  )
}

/** The server creates its database itself, and sets up the tables only if the file does not exist. */
function withPrivateFiles(start: () => ChildProcess): ChildProcess {
  const before = process.umask(FOR_OTHERS)
  try {
    return start()
  } finally {
    process.umask(before)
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

async function freePort(host: string, preferred = 0): Promise<number> {
  const server = createServer().listen(preferred, host)
  try {
    await once(server, 'listening')
  } catch (error) {
    if (preferred === 0) throw error
    return freePort(host)
  }
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}
