import { cannotLoseANode } from '../../cluster/quorum.ts'
import { TYPE_ORDER } from '../../model/machine.ts'
import { type ClusterNodes, type Member, nameOf } from '../../model/member.ts'
import type { NodeRecord } from '../../model/node.ts'
import { isIncluded, type RolloutSpec } from '../../model/spec.ts'
import type { ServiceVersion } from './version-skew.ts'

/**
 * Lists the versions of the whole cluster, also of the parts that this rollout does not change. If a host does not
 * report a version, uses the Node, or `apiVersion`: the response of one API server.
 */
export function clusterVersions(
  cluster: ClusterNodes,
  only: RolloutSpec['only'],
  apiVersion: string | null,
): ServiceVersion[] {
  const rolledTypes = TYPE_ORDER.filter((type) => cannotLoseANode(type, cluster) === null)
  const ofMember = (member: Member): ServiceVersion[] => {
    const changes = isIncluded(only, member) && rolledTypes.includes(member.type)
    const listed = member.machine.host?.versions ?? []
    const reported: Readonly<Record<string, string | null | undefined>> = {
      kubelet: member.node?.kubeletVersion,
      'kube-apiserver': apiVersion,
    }
    const own = listed.map(({ service, now, wanted }) => ({
      machine: nameOf(member),
      service,
      now: now ?? reported[service] ?? null,
      wanted: changes ? wanted : null,
    }))
    return member.node === null || own.some(({ service }) => service === 'kubelet')
      ? own
      : [...own, kubeletOf(member.node)]
  }
  const versions = [...cluster.members.flatMap(ofMember), ...cluster.outsiders.map(kubeletOf)]
  if (versions.some(({ service }) => service === 'kube-apiserver')) return versions
  return [...versions, { machine: 'the API server', service: 'kube-apiserver', now: apiVersion, wanted: null }]
}

function kubeletOf({ name, kubeletVersion }: NodeRecord): ServiceVersion {
  return { machine: name, service: 'kubelet', now: kubeletVersion ?? null, wanted: null }
}
