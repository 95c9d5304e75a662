// A spec with only worker pools needs no section `etcd`. The Nodes are then all that noderoll knows of the members.

import type { Work } from '../choice/work.ts'
import { expectedVoters, listedEtcdSize } from '../cluster/quorum.ts'
import { type Finding, warning } from '../findings/finding.ts'
import { takesDown } from '../model/batch.ts'
import { type ClusterNodes, nameOf } from '../model/member.ts'
import { sayReadiness } from '../offer/faults.ts'
import { sayNames } from '../text/lists.ts'
import { whyNotReady } from './health.ts'

const ADD_SECTION = 'add etcd: { provider: ssh } to the spec (docs/control-planes.md)'

export function uncheckedMemberWarnings(works: readonly Pick<Work, 'how' | 'member'>[]): Finding[] {
  const members = works.filter((work) => takesDown(work) && work.member.poolType === 'worker')
  if (members.length === 0) return []
  const names = sayNames(members.map(({ member }) => nameOf(member)))
  return [
    warning(
      'uncheckedQuorum',
      names,
      `etcd runs on ${names}, and noderoll cannot check its members. It stops one at a time, while the other members' nodes are Ready. If etcd is dead on one of those, the API goes down`,
      `To check the quorum, ${ADD_SECTION}`,
    ),
  ]
}

/** Returns why a second member may be down beside the `leaving` ones. */
export function whyAnotherMayBeDown(leaving: readonly string[], cluster: ClusterNodes): string[] {
  const voters = expectedVoters(cluster)
  const stays = (name: string): boolean => voters.includes(name) && !leaving.includes(name)
  const size = listedEtcdSize(cluster)
  return [
    ...cluster.members.flatMap((member) => (stays(nameOf(member)) && whyNotReady(member)) || []),
    ...cluster.outsiders.flatMap((node) =>
      stays(node.name) && node.ready !== 'ready' ? `node ${node.name} ${sayReadiness(node)}` : [],
    ),
    ...(size > voters.length
      ? [
          `noderoll finds a Node for only ${voters.length} of ${size} members; ${ADD_SECTION}, and list the hosts of all members in etcd.hosts`,
        ]
      : []),
  ].map((why) => `etcd runs on ${sayNames(leaving)}, and another member may be down: ${why}`)
}
