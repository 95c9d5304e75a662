import type { NodeRecord } from '../model/node.ts'
import type { Offer } from '../model/offer.ts'
import { podName } from '../model/pods.ts'
import { boundedOffer, oncePerKey } from './offer-of-node.ts'

/**
 * Returns what a new node of a group must offer: what its old `nodes` have in common. `sample` has the offers of some
 * of them. A thing that only one node has does not come from the model, so no new node can be expected to have it.
 */
export function offerOfGroup(nodes: readonly NodeRecord[], sample: readonly Offer[]): Offer {
  const [first] = sample
  const labels = oncePerKey(sample.flatMap((offer) => offer.labels ?? []))
  // A pod that works on one old node must work on a new one.
  const works = (name: string): boolean =>
    sample.some(({ staticPods, daemonSets }) => staticPods?.includes(name) || daemonSets?.map(podName).includes(name))
  const broken = [...new Set(sample.flatMap((offer) => offer.broken ?? []))].filter((name) => !works(name))
  return boundedOffer({
    ...(broken.length > 0 && { broken }),
    taints: (nodes[0]?.taints ?? []).filter((taint) => nodes.every((node) => node.taints.includes(taint))),
    ...(first?.machine && { sample: { node: first.node, machine: first.machine } }),
    offering: first?.offering,
    atMs: first?.atMs,
    resources: usualResources(sample.filter(({ offering }) => offering === first?.offering)),
    staticPods: (first?.staticPods ?? []).filter((name) => sample.every((one) => one.staticPods?.includes(name))),
    daemonSets: (first?.daemonSets ?? []).filter(({ namespace, name }) =>
      sample.every(({ daemonSets }) => daemonSets?.some((one) => one.namespace === namespace && one.name === name)),
    ),
    labels: labels.filter(({ key, value }) => nodes.every((node) => node.labels[key] === value)),
  })
}

/** Returns the amounts that most nodes have. One node with a broken device must not lower the demand. */
function usualResources(offers: readonly Offer[]): Record<string, number> {
  const names = new Set(offers.flatMap(({ resources = {} }) => Object.keys(resources)))
  const usual = [...names].map((name) => {
    const amounts = offers.map(({ resources }) => resources?.[name] ?? 0).sort((a, b) => b - a)
    return [name, amounts[Math.floor(amounts.length / 2)] ?? 0] as const
  })
  return Object.fromEntries(usual.filter(([, amount]) => amount > 0))
}
