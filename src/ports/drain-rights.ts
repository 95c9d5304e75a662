import { drainPermissions, missingForDrain, type Permission, toCreate } from '../core/access/permissions.ts'
import type { Finding } from '../core/findings/finding.ts'
import type { Connections } from './connections.ts'
import type { Deadline } from './deadline.ts'

/** Comes before each other read of a drain, which would fail at its first missing right. */
export async function drainRightsRefusals(
  { cluster, records }: Pick<Connections, 'cluster' | 'records'>,
  namespace: string,
  signal: Deadline,
): Promise<Finding[]> {
  const missingAmong = async (needed: readonly Permission[]): Promise<Permission[]> => {
    const answers = await Promise.all(needed.map((one) => cluster.isAllowed(one, signal)))
    return needed.filter((_, at) => answers[at] === false)
  }
  const missing = await missingAmong(drainPermissions(namespace))
  const mayRead = !missing.some((one) => one.namespace !== undefined && one.verb === 'get')
  const [record, lease] = mayRead ? await Promise.all([records.read(signal), records.lease(signal)]) : []
  const absent = [...(record?.version ? [] : (['ConfigMap'] as const)), ...(lease?.version ? [] : (['Lease'] as const))]
  return missingForDrain([...missing, ...(await missingAmong(absent.map((kind) => toCreate(kind, namespace))))])
}
