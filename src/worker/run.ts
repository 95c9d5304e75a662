import { Client } from '@temporalio/client'
import type { NativeConnection, Worker } from '@temporalio/worker'
import { NoderollError } from '../client/noderoll-error.ts'
import { unreachable } from '../client/service-error.ts'
import { tolerantClient } from '../client/tolerant-client.ts'
import type { WorkerConfig } from './config.ts'
import { following, probe } from './connect.ts'
import { createWorker } from './create-worker.ts'
import { startHealth } from './health.ts'
import { startMetrics } from './metrics/server.ts'
import { WorkflowReader } from './metrics/workflow-reader.ts'
import { installTelemetry } from './telemetry.ts'
import { connectionOf, TemporalLink } from './temporal-link.ts'

const PROBE_MS = 2_000

/**
 * Runs the worker until SIGTERM or SIGINT. Throws `NoderollError` if the worker cannot start, stops by itself, or
 * cannot stop gracefully. The caller must then end the process, because the SDK keeps it alive.
 */
export async function runWorker(config: WorkerConfig): Promise<void> {
  // Set the same time zone on all workers, so that a replay of a workflow gets the same times.
  process.env.TZ = 'UTC'
  const metrics = config.metricsAddress === null ? null : await startMetrics(config.metricsAddress)
  const runtime = installTelemetry({ ...config, metricsAddress: metrics?.sdkAddress ?? null })
  for (const { name, value, from } of config.described)
    runtime.logger.info('Using setting', { setting: name, value, from })
  const { connection: settings, healthPort, workflowBundle, place, access, activitiesPerSecond } = config
  const queue = {
    address: settings.address.value,
    namespace: settings.namespace.value,
    taskQueue: settings.taskQueue.value,
  }
  let worker: Worker | null = null
  const stopped = new AbortController()
  for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => stopped.abort())
  const link = new TemporalLink(config, stopped.signal)
  const health = healthPort === null ? null : await startHealth(healthPort, whyNotReady)
  try {
    worker = await link.open(create)
    if (worker !== null) await work(worker)
    runtime.logger.info('Worker stopped')
  } finally {
    stopped.abort()
    await health?.close()
    await metrics?.close()
    // If `close` fails, only log its error. If thrown, this error would replace the error that stopped the worker.
    await worker?.connection?.close().catch((error: unknown) => {
      runtime.logger.warn('Could not close the connection to Temporal', { reason: String(error) })
    })
    runtime.flushLogs()
  }

  function create(connection: NativeConnection): Promise<Worker> {
    return createWorker({
      ...queue,
      connection,
      place,
      access,
      uiAddress: settings.uiAddress?.value,
      activitiesPerSecond,
      activitySlots: config.activitySlots,
      notices: config.notices,
      ...(workflowBundle === null ? {} : { workflowBundle: { codePath: workflowBundle } }),
    }).catch((error: unknown) => {
      throw unreachable(error) ?? error
    })
  }

  async function work(created: Worker): Promise<void> {
    const client = new Client({ connection: following(() => connectionOf(created)), namespace: queue.namespace })
    if (metrics) metrics.reader = new WorkflowReader(tolerantClient(client), queue.taskQueue)
    const { timeZone } = Intl.DateTimeFormat().resolvedOptions()
    runtime.logger.info('Worker started', { ...queue, timeZone })
    const running = created.run()
    await Promise.race([running, link.keep(created).then(() => running)]).catch((error: unknown) => {
      const why = error instanceof Error ? error.message : String(error)
      throw new NoderollError('failed', `the worker stopped before it finished its work: ${why}`, { cause: error })
    })
  }

  /** Sends a request to Temporal, because the worker state in the SDK does not show an outage. */
  async function whyNotReady(): Promise<string | null> {
    if (worker === null) return 'starting'
    const state = worker.getState()
    if (state !== 'RUNNING') return `the worker is ${state.toLowerCase()}`
    try {
      await probe(connectionOf(worker), settings, PROBE_MS)
      return null
    } catch (error) {
      return `Temporal did not respond: ${error instanceof Error ? error.message : String(error)}`
    }
  }
}
