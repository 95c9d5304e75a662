import { Client, Connection } from '@temporalio/client'
import type { PayloadCodec } from '@temporalio/common'
import type { ConnectionSettings } from './connection-settings.ts'
import { NoderollError } from './noderoll-error.ts'
import { retriesUntilClosed } from './retries.ts'
import { accessDenied } from './service-error.ts'
import { clientOptions, type Route, routeToTemporal } from './temporal-route.ts'
import { tolerantClient } from './tolerant-client.ts'
import { whyUnreachable } from './why-unreachable.ts'

const CONNECT_MS = 5_000
const WITHOUT_ADDRESS =
  'set TEMPORAL_ADDRESS to your server. Without a server, use run instead of start, and add --local to other commands. ' +
  'Only the computer of a run can steer or report it; from here, use: noderoll status --file SPEC'

/** Connects to Temporal. The caller must close the connection. */
export async function connectClient(settings: ConnectionSettings, codec?: PayloadCodec): Promise<Client> {
  const route = await routeToTemporal(settings.address.value)
  const connection = Connection.lazy({
    ...clientOptions(settings, route),
    connectTimeout: CONNECT_MS,
    interceptors: [retriesUntilClosed],
  })
  try {
    await Promise.race([connection.ensureConnected(), refusal(settings.address.value, route)])
  } catch (error) {
    await connection.close()
    throw await cannotReach(settings, error, WITHOUT_ADDRESS)
  }
  return tolerantClient(
    new Client({
      connection,
      namespace: settings.namespace.value,
      dataConverter: { payloadCodecs: codec ? [codec] : [] },
    }),
  )
}

/** Returns an error that explains why Temporal is not reachable, and where its address was configured. */
export async function cannotReach(
  settings: ConnectionSettings,
  cause: unknown,
  withoutAddress: string,
): Promise<NoderollError> {
  const denied = accessDenied(cause)
  if (denied !== null) return denied
  const { value, from } = settings.address
  const why = await whyNoConnection(value, await routeToTemporal(value))
  const reason =
    why === null
      ? 'the port is open, but Temporal did not respond; check the address and the TLS settings'
      : `${why}; ${from === 'default' ? withoutAddress : 'start Temporal, or correct the address'}`
  return new NoderollError('unreachable', `could not reach Temporal at ${value} (${from}): ${reason}`, {
    cause,
  })
}

/** Rejects as soon as a TCP connection to the address fails. gRPC alone would retry until its time limit. */
async function refusal(address: string, route: Route): Promise<never> {
  const why = await whyNoConnection(address, route)
  if (why !== null) throw new Error(why)
  return new Promise<never>(() => undefined)
}

async function whyNoConnection(address: string, route: Route): Promise<string | null> {
  if (route.kind === 'proxy') return null
  const why = await whyUnreachable(address)
  return why === null || route.whyNoProxy === null ? why : `${why}, and ${route.whyNoProxy}`
}
