import { z } from 'zod'
import type { ClusterRecord } from '../../../core/model/record.ts'
import { PortError } from '../../../ports/errors.ts'
import type { Modules, Records } from '../../../ports/records.ts'
import type { KubernetesApi } from '../client/api.ts'
import { dataOfDrains, drainRecordOf } from './drain-data.ts'
import { writeLastPatch } from './last-patch.ts'
import { LEASE } from './lease.ts'
import { type Data, dataOf, json, recordOf, VERSION } from './record-data.ts'
import { type Kind, STORED_METADATA, StoredObject } from './stored-object.ts'

const CONFIG_MAP: Kind<{ data?: Data | null | undefined }, ClusterRecord> = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  plural: 'configmaps',
  schema: z.looseObject({ metadata: STORED_METADATA, data: z.record(z.string(), z.string()).nullish() }),
  valueIn: (found, where) => recordOf(found?.data ?? {}, where),
  fieldsFor: (record, found) => ({ data: dataOf(record, found?.data ?? {}) }),
}

const DRAINS: typeof CONFIG_MAP = {
  ...CONFIG_MAP,
  valueIn: (found, where) => drainRecordOf(found?.data ?? {}, where),
  fieldsFor: (record, found) => ({ data: dataOfDrains(record, found?.data ?? {}) }),
}

const MODULES = json(z.record(z.string(), z.object({ settled: z.string(), tried: z.array(z.string()) }).partial()))

const TERRAFORM: Kind<{ data?: Data | null | undefined }, Modules> = {
  ...CONFIG_MAP,
  valueIn: (found, where) => {
    const { data } = MODULES.safeParse(found?.data?.terraform ?? '{}')
    if (data === undefined) throw new PortError('refused', `${where} has an invalid key terraform; remove that key`)
    return data
  },
  fieldsFor: (modules, found) => ({ data: { version: VERSION, ...found?.data, terraform: JSON.stringify(modules) } }),
}

/** Implements the `Records` port with the ConfigMap `noderoll` and the Lease `noderoll` in `namespace`. */
export function kubernetesRecords(
  api: KubernetesApi,
  namespace: string,
  of: 'machines' | 'drains' = 'machines',
): Records {
  const record = new StoredObject(api, of === 'drains' ? DRAINS : CONFIG_MAP, namespace)
  const lease = new StoredObject(api, LEASE, namespace)
  return {
    read: (signal) => record.read(signal),
    write: (value, version, signal) => record.write(value, version, signal),
    terraform: new StoredObject(api, TERRAFORM, namespace),
    writeLastPatch: (atMs, signal) => writeLastPatch(api, namespace, atMs, signal),
    lease: (signal) => lease.read(signal),
    writeLease: (value, version, signal) => lease.write(value, version, signal),
  }
}
