// Source: Kubernetes, pkg/scheduler/framework/plugins/podtopologyspread/filtering.go.

import type { Node } from '../kinds/node.ts'
import type { Pod } from '../kinds/pod.ts'
import { isTerminating } from '../objects/api-object.ts'
import { matchesSelector } from '../objects/label-selector.ts'
import { isWanted, untolerated } from './node-fit.ts'
import type { NodeRoom } from './node-room.ts'

/** Returns the filter for the strict spreads of one pod. */
export function spreadFilter(pod: Pod, room: NodeRoom): (node: Node) => boolean {
  const strict = (pod.spec.topologySpreadConstraints ?? []).filter((one) => one.whenUnsatisfiable === 'DoNotSchedule')
  const hasAllKeys = ({ metadata }: Node): boolean => strict.every((one) => one.topologyKey in (metadata.labels ?? {}))
  const filters = strict.map((rule) => {
    const { labelSelector, matchLabelKeys = [], minDomains = 1 } = rule
    const isSelected = ({ metadata: { labels = {}, namespace } }: Pod): boolean =>
      namespace === pod.metadata.namespace &&
      labelSelector !== undefined &&
      matchesSelector(labelSelector, labels) &&
      matchLabelKeys.every((key) => [undefined, labels[key]].includes(pod.metadata.labels?.[key]))
    const isCounted = (node: Node): boolean =>
      hasAllKeys(node) &&
      (rule.nodeAffinityPolicy === 'Ignore' || isWanted(pod.spec, node)) &&
      (rule.nodeTaintsPolicy !== 'Honor' || untolerated(pod.spec, node, ['NoSchedule', 'NoExecute']).length === 0)
    const domainOf = ({ metadata }: Node): string | undefined => metadata.labels?.[rule.topologyKey]
    const counts = new Map<string | undefined, number>()
    for (const node of room.nodes.filter(isCounted)) {
      const own = room.listOn(node.metadata.name).filter((one) => !isTerminating(one) && isSelected(one))
      counts.set(domainOf(node), (counts.get(domainOf(node)) ?? 0) + own.length)
    }
    const fewest = counts.size < minDomains ? 0 : Math.min(...counts.values())
    return (node: Node): boolean => (counts.get(domainOf(node)) ?? 0) + Number(isSelected(pod)) - fewest <= rule.maxSkew
  })
  return (node) => hasAllKeys(node) && filters.every((keeps) => keeps(node))
}
