import {
  drainPermissions,
  missingForDrain,
  type Permission,
  toCreate,
  uncordonPermissions,
} from '../core/access/permissions.ts'
import type { Finding } from '../core/findings/finding.ts'
import { RECENT_SECONDS } from './cluster.ts'
import type { Connections } from './connections.ts'
import type { Deadline } from './deadline.ts'

let granted = { asker: '', untilMs: 0 }

/**
 * Comes before each other read of a drain, which would fail at its first missing right. An `asker`, which names one
 * command or rollout, does not repeat a check that it has just passed.
 */
export async function drainRightsRefusals(
  { cluster, records }: Pick<Connections, 'cluster' | 'records'>,
  namespace: string,
  signal: Deadline,
  asker = '',
): Promise<Finding[]> {
  if (asker !== '' && asker === granted.asker && Date.now() < granted.untilMs) return []
  const missing = await missingAmong(cluster, drainPermissions(namespace), signal)
  const mayRead = !missing.some((one) => one.namespace !== undefined && one.verb === 'get')
  const [record, lease] = mayRead ? await Promise.all([records.read(signal), records.lease(signal)]) : []
  const absent = [...(record?.version ? [] : (['ConfigMap'] as const)), ...(lease?.version ? [] : (['Lease'] as const))]
  missing.push(
    ...(await missingAmong(
      cluster,
      absent.map((kind) => toCreate(kind, namespace)),
      signal,
    )),
  )
  if (missing.length === 0) granted = { asker, untilMs: Date.now() + RECENT_SECONDS * 1000 }
  return missingForDrain(missing)
}

export async function uncordonRightsRefusals(
  { cluster }: Pick<Connections, 'cluster'>,
  namespace: string,
  signal: Deadline,
): Promise<Finding[]> {
  return missingForDrain(await missingAmong(cluster, uncordonPermissions(namespace), signal), 'an uncordon')
}

async function missingAmong(
  cluster: Connections['cluster'],
  needed: readonly Permission[],
  signal: Deadline,
): Promise<Permission[]> {
  const answers = await Promise.all(needed.map((one) => cluster.isAllowed(one, signal)))
  return needed.filter((_, at) => answers[at] === false)
}
