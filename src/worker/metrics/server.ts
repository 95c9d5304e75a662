import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { Runtime } from '@temporalio/worker'
import { Agent, request } from 'undici'
import { NoderollError } from '../../client/noderoll-error.ts'
import { answerWithin } from '../../ports/deadline.ts'
import { exposition } from './exposition.ts'
import type { WorkflowReader } from './workflow-reader.ts'

/** By default, Prometheus waits 10 s for a scrape. */
const SCRAPE_MS = 8_000

export interface MetricsServer {
  /** The loopback address for the exporter of Temporal's SDK. */
  readonly sdkAddress: string
  /** Null until the worker is connected to Temporal. */
  reader: WorkflowReader | null
  close(): Promise<void>
}

/**
 * Serves noderoll's metrics together with those of Temporal's SDK. The SDK's exporter cannot serve both: it never
 * removes a series, so a finished node would look stuck forever.
 */
export async function startMetrics(address: string): Promise<MetricsServer> {
  const dispatcher = new Agent()
  const sdkAddress = `127.0.0.1:${await unusedPort()}`
  const server = createServer(async ({ url = '' }, response) => {
    if (url.split('?')[0] !== '/metrics') return void response.writeHead(404).end('not found; use /metrics\n')
    const [seen, ofSdk] = await Promise.all([
      inTime('rollouts', async () => metrics.reader?.read() ?? null),
      inTime('SDK', async (signal) =>
        (await request(`http://${sdkAddress}/metrics`, { dispatcher, signal })).body.text(),
      ),
    ])
    response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' })
    response.end(exposition(seen) + (ofSdk ?? ''))
  })
  const metrics: MetricsServer = {
    sdkAddress,
    reader: null,
    close: async () => void (await Promise.all([close(server), dispatcher.destroy()])),
  }
  const [, host, port] = /^\[?(.*?)\]?:(\d+)$/.exec(address) ?? []
  await once(server.listen(Number(port), host), 'listening').catch((error: Error) => {
    const message = `could not listen on NODEROLL_METRICS_ADDRESS ${address}: ${error.message}; choose another port`
    throw new NoderollError('usage', message, { cause: error })
  })
  server.unref()
  return metrics
}

function inTime<T>(what: string, read: (signal: AbortSignal) => Promise<T>): Promise<T | null> {
  return answerWithin(SCRAPE_MS, new AbortController().signal, read).catch((error: Error) => {
    Runtime.instance().logger.warn(`Could not read the metrics of the ${what}`, {
      reason: String(error.cause ?? error),
    })
    return null
  })
}

/** The SDK cannot report a port that it has chosen itself. */
async function unusedPort(): Promise<number> {
  const probe = createServer()
  await once(probe.listen(0, '127.0.0.1'), 'listening')
  const { port } = probe.address() as AddressInfo
  await close(probe)
  return port
}

async function close(server: Server): Promise<void> {
  const closed = once(server.close(), 'close')
  server.closeAllConnections()
  await closed
}
