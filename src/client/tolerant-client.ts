import { Client } from '@temporalio/client'
import type { LoadedDataConverter } from '@temporalio/common'
import { tolerant } from '../api/payloads.ts'

/** Returns a client for lists and histories. One payload that it cannot decode does not hide all the others. */
export function tolerantClient({ connection, options }: Client): Client {
  const { namespace, identity, interceptors, loadedDataConverter: own } = options
  const dataConverter: LoadedDataConverter = { ...own, payloadConverter: tolerant(own.payloadConverter) }
  return new Client({ connection, namespace, identity, interceptors, dataConverter })
}
