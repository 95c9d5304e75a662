import type { CloudStackClient, Parameters } from './client.ts'
import { toGroup } from './machine.ts'
import {
  type CksCluster,
  diskOfferingAnswer,
  type Group,
  groupAnswer,
  type Offering,
  offeringAnswer,
} from './schema.ts'
import { readVersion, type ServerVersion } from './version.ts'

const LASTS_MS = 60_000

/** The offerings and affinity groups from which a VM gets its settings, and the version of the server. */
export interface Catalog {
  readonly offerings: readonly Offering[]
  /** Ids of the disk offerings whose disks can never change their size. */
  readonly strictDisks: ReadonlySet<string>
  readonly groups: readonly Group[]
  readonly version: ServerVersion
}

/** Returns a function that reads the catalog at most once a minute, because it rarely changes. */
export function catalogOf(
  client: CloudStackClient,
  scope: Parameters,
): (cluster: CksCluster, signal: AbortSignal) => Promise<Catalog> {
  let last: Catalog | null = null
  let readAtMs = 0
  return async (cluster, signal) => {
    if (last !== null && performance.now() - readAtMs < LASTS_MS) return last
    const [offerings, disks, groups, version] = await Promise.all([
      client.list('listServiceOfferings', cluster.zoneid ? { zoneid: cluster.zoneid } : {}, offeringAnswer, signal),
      client.list('listDiskOfferings', {}, diskOfferingAnswer, signal),
      client.list('listAffinityGroups', scope, groupAnswer, signal),
      readVersion(client, signal),
    ])
    const strictDisks = new Set(disks.filter((disk) => disk.disksizestrictness).map(({ id }) => id))
    last = { offerings, strictDisks, groups: groups.filter((group) => mayUse(cluster, group)), version }
    readAtMs = performance.now()
    return last
  }
}

/** An administrator also sees the groups of other accounts, which can have the same names. */
function mayUse(cluster: CksCluster, group: Group): boolean {
  const differs = (field: 'account' | 'domainid') => cluster[field] && group[field] && cluster[field] !== group[field]
  return toGroup(group).explicitDedication || !(differs('account') || differs('domainid'))
}
