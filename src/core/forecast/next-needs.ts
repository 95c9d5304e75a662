// A pod has what admission gave it at its start. Its successor gets what admission gives today.

import { withoutUnlisted } from '../drain/ties.ts'
import type { PodRecord } from '../model/pods.ts'
import { allowsNode } from '../workloads/room.ts'
import { withHiddenRules } from './hidden-rules.ts'
import type { ImpactFacts } from './impact-facts.ts'

/** Returns the pods with the further needs of their `successors`. It frees no pod, because a drain sees only the running one. */
export function withNextNeeds(
  { pods, nodes, drains }: Pick<ImpactFacts, 'pods' | 'nodes' | 'drains'>,
  successors: readonly PodRecord[],
): readonly PodRecord[] {
  if (successors.length === 0) return pods
  const ownerOf = ({ namespace, controller }: PodRecord): string =>
    `${controller?.kind} ${namespace}/${controller?.name}`
  const byOwner = new Map(
    withHiddenRules(successors, nodes, []).map((one) => [ownerOf(one), withoutUnlisted(one, nodes)]),
  )
  return pods.map((pod) => {
    const next = drains.has(pod.nodeName ?? '') && byOwner.get(ownerOf(pod))
    if (!next) return pod
    const more = Object.entries(next.requests).filter(([name, amount]) => amount > (pod.requests[name] ?? 0))
    const isNarrowed =
      JSON.stringify(next.nodeTerms) !== JSON.stringify(pod.nodeTerms) &&
      nodes.some((node) => allowsNode(pod, node) && !allowsNode(next, node)) &&
      nodes.some((node) => allowsNode(pod, node) && !node.unschedulable && node.name !== pod.nodeName)
    if (more.length === 0 && !isNarrowed) return pod
    return {
      ...pod,
      requests: { ...pod.requests, ...Object.fromEntries(more) },
      nodeTerms: (isNarrowed ? next : pod).nodeTerms,
    }
  })
}
