import type { Node } from '../kinds/node.ts'
import { isFinished, type Pod } from '../kinds/pod.ts'
import { controllerOf } from '../objects/api-object.ts'
import { type LabelSelector, matchesSelector } from '../objects/label-selector.ts'
import { wholeUnits } from '../objects/quantity.ts'
import { amountOf, requestsOf } from './pod-requests.ts'

interface Use {
  readonly pods: Pod[]
  readonly requested: Map<string, number>
  /** Number of pods on the node for each owner. The keys are the UIDs of the owners. */
  readonly siblings: Map<string, number>
}

/** Tracks the used capacity of each node while the scheduler places several pods. */
export class NodeRoom {
  readonly nodes: readonly Node[]
  readonly #podsOf: (nodeName: string) => readonly Pod[]
  readonly #uses = new Map<string, Use>()

  constructor(nodes: readonly Node[], podsOf: (nodeName: string) => readonly Pod[]) {
    this.nodes = nodes
    this.#podsOf = podsOf
  }

  podsOn(nodeName: string): number {
    return this.#use(nodeName).pods.length
  }

  listOn(nodeName: string): readonly Pod[] {
    return this.#use(nodeName).pods
  }

  siblingsOn(nodeName: string, pod: Pod): number {
    return this.#use(nodeName).siblings.get(keeper(pod)) ?? 0
  }

  /** True if a required anti-affinity of this pod matches a pod on the node. Ignores `topologyKey`. */
  hasUnwantedPod(pod: Pod, nodeName: string): boolean {
    const terms = pod.spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []
    return this.#matchesPodOn(nodeName, pod, terms)
  }

  /** The same for a preferred anti-affinity. */
  hasDislikedPod(pod: Pod, nodeName: string): boolean {
    const terms = pod.spec.affinity?.podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []
    return this.#matchesPodOn(
      nodeName,
      pod,
      terms.map(({ podAffinityTerm }) => podAffinityTerm),
    )
  }

  #matchesPodOn(nodeName: string, pod: Pod, terms: readonly { readonly labelSelector: LabelSelector }[]): boolean {
    if (terms.length === 0) return false
    const others = this.#use(nodeName).pods.filter(({ metadata }) => metadata.namespace === pod.metadata.namespace)
    return terms.some(({ labelSelector }) =>
      others.some(({ metadata }) => matchesSelector(labelSelector, metadata.labels ?? {})),
    )
  }

  take(nodeName: string, pod: Pod): void {
    add(this.#use(nodeName), pod)
  }

  /**
   * Returns the reason why the pod does not fit on the node, or null if it fits. A node without `allocatable` has no
   * capacity.
   */
  lackingFor(pod: Pod, { metadata, status: { allocatable = {} } }: Node): string | null {
    const { pods, requested } = this.#use(metadata.name)
    if (pods.length + 1 > wholeUnits(allocatable.pods)) return 'Too many pods'
    for (const [name, amount] of requestsOf(pod.spec))
      if (amount > 0 && (requested.get(name) ?? 0) + amount > amountOf(name, allocatable)) return `Insufficient ${name}`
    return null
  }

  #use(nodeName: string): Use {
    let use = this.#uses.get(nodeName)
    if (use === undefined) {
      use = { pods: [], requested: new Map(), siblings: new Map() }
      for (const pod of this.#podsOf(nodeName)) if (!isFinished(pod)) add(use, pod)
      this.#uses.set(nodeName, use)
    }
    return use
  }
}

function add(use: Use, pod: Pod): void {
  use.pods.push(pod)
  for (const [name, amount] of requestsOf(pod.spec)) use.requested.set(name, (use.requested.get(name) ?? 0) + amount)
  use.siblings.set(keeper(pod), (use.siblings.get(keeper(pod)) ?? 0) + 1)
}

function keeper(pod: Pod): string {
  return controllerOf(pod)?.uid ?? ''
}
