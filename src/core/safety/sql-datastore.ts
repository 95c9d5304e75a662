import type { Work } from '../choice/work.js'
import { controlNodes, hasNoEtcd } from '../cluster/quorum.js'
import { attention, type Finding } from '../findings/finding.js'
import { takesDown } from '../model/batch.js'
import type { ClusterNodes } from '../model/member.js'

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
