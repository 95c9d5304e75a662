import { Client } from '@temporalio/client'
import { NativeConnection } from '@temporalio/worker'
import { cannotReach } from '../client/connect.ts'
import type { ConnectionSettings } from '../client/connection-settings.ts'
import { CODE, noNamespace, statusOf } from '../client/service-error.ts'
import { lastPolls } from '../client/task-queue.ts'
import { routeToTemporal, workerOptions } from '../client/temporal-route.ts'
import { answerWithin } from '../ports/deadline.ts'
import { certificateExpired } from './giving-up.ts'

const CONNECT_MS = 10_000
const WITHOUT_ADDRESS =
  'set TEMPORAL_ADDRESS to your server, or start a development server with: temporal server start-dev'

/** Connects to Temporal and checks the namespace, because the SDK's error for a missing namespace is unclear. */
export async function connect(settings: ConnectionSettings): Promise<NativeConnection> {
  let connection: NativeConnection | undefined
  const options = workerOptions(settings, await routeToTemporal(settings.address.value))
  try {
    connection = await answerWithin(CONNECT_MS, new AbortController().signal, () => NativeConnection.connect(options))
    await probe(connection, settings, CONNECT_MS)
    return connection
  } catch (error) {
    await connection?.close()
    if (statusOf(error)?.code === CODE.notFound) throw noNamespace(settings.namespace.value, error)
    throw certificateExpired(settings, Date.now()) ?? (await cannotReach(settings, error, WITHOUT_ADDRESS))
  }
}

export async function probe(
  connection: NativeConnection,
  settings: ConnectionSettings,
  limitMs: number,
): Promise<void> {
  const client = new Client({ connection, namespace: settings.namespace.value })
  await client.withDeadline(Date.now() + limitMs, () => lastPolls(client, settings.taskQueue.value))
}

/** Returns a connection that sends each request over the current one, so that its users outlive a renewal. */
export function following(current: () => NativeConnection): NativeConnection {
  return new Proxy(current(), {
    get: (_, key) => {
      const value: unknown = Reflect.get(current(), key)
      return typeof value === 'function' ? value.bind(current()) : value
    },
  })
}
