import type { Work } from '../choice/work.ts'
import { controlNodes, hasNoEtcd } from '../cluster/quorum.ts'
import { attention, type Finding } from '../findings/finding.ts'
import { takesDown } from '../model/batch.ts'
import type { ClusterNodes } from '../model/member.ts'

/** The database that several servers share may run on one of them. */
export function datastoreNotes(cluster: ClusterNodes, works: readonly Work[]): Finding[] {
  const stopsServer = works.some((work) => work.member.type === 'control' && takesDown(work))
  if (!stopsServer || !hasNoEtcd(cluster) || controlNodes(cluster).length < 2) return []
  return [
    attention(
      'externalDatastore',
      'cluster',
      'the servers run no etcd, and noderoll does not know where their database runs',
      'If it runs on a node, the API is down while that node restarts',
    ),
  ]
}
