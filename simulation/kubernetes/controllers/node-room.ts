import type { Node } from '../kinds/node.ts'
import { isFinished, type Pod } from '../kinds/pod.ts'
import { controllerOf } from '../objects/api-object.ts'
import { type LabelSelector, matchesSelector } from '../objects/label-selector.ts'
import { thousandths, wholeUnits } from '../objects/quantity.ts'

interface Use {
  readonly pods: Pod[]
  cpuThousandths: number
  memoryBytes: number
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
    const { pods, cpuThousandths, memoryBytes } = this.#use(metadata.name)
    const wanted = requestsOf(pod)
    if (pods.length + 1 > wholeUnits(allocatable.pods)) return 'Too many pods'
    const cpu = wanted.cpuThousandths
    if (cpu > 0 && cpuThousandths + cpu > thousandths(allocatable.cpu)) return 'Insufficient cpu'
    const memory = wanted.memoryBytes
    if (memory > 0 && memoryBytes + memory > wholeUnits(allocatable.memory)) return 'Insufficient memory'
    return null
  }

  #use(nodeName: string): Use {
    let use = this.#uses.get(nodeName)
    if (use === undefined) {
      use = { pods: [], cpuThousandths: 0, memoryBytes: 0, siblings: new Map() }
      for (const pod of this.#podsOf(nodeName)) if (!isFinished(pod)) add(use, pod)
      this.#uses.set(nodeName, use)
    }
    return use
  }
}

function add(use: Use, pod: Pod): void {
  const { cpuThousandths, memoryBytes } = requestsOf(pod)
  use.pods.push(pod)
  use.cpuThousandths += cpuThousandths
  use.memoryBytes += memoryBytes
  use.siblings.set(keeper(pod), (use.siblings.get(keeper(pod)) ?? 0) + 1)
}

function requestsOf({ spec }: Pod): { cpuThousandths: number; memoryBytes: number } {
  let cpuThousandths = 0
  let memoryBytes = 0
  for (const { resources } of spec.containers) {
    cpuThousandths += thousandths(resources?.requests?.cpu)
    memoryBytes += wholeUnits(resources?.requests?.memory)
  }
  return { cpuThousandths, memoryBytes }
}

function keeper(pod: Pod): string {
  return controllerOf(pod)?.uid ?? ''
}
