import { type Remedy, risky, sayRemedies } from '../findings/remedy.ts'
import type { PodRecord } from '../model/pods.ts'
import type { EvictionOrder } from '../model/spec.ts'
import { isDetached } from './detached.ts'
import type { PodsLeft } from './filters.ts'
import { mayStoreFor } from './ties.ts'

export interface PhaseFacts {
  readonly order: EvictionOrder
  /** `later`: a second drain evicts the tied pods. `stay`: no drain does. */
  readonly tiedPods: 'later' | 'stay' | undefined
  /** True if an empty node would only wait for its event. */
  readonly isEarly: boolean
  isTied(pod: PodRecord): boolean
  goesLast(pod: PodRecord): boolean
  mayWait(pod: PodRecord): boolean
}

export type DrainPhase =
  | { readonly kind: 'evict'; readonly left: PodsLeft }
  /** Only tied pods are left, and their time has not come. */
  | { readonly kind: 'keep'; readonly kept: readonly PodRecord[] }
  /** This drain evicts nothing more. */
  | { readonly kind: 'end'; readonly kept: readonly PodRecord[] }

export function phaseOf(left: PodsLeft, facts: PhaseFacts): DrainPhase {
  const kept = keptPods(left, facts)
  const evict = left.evict.filter(({ pod }) => !kept.includes(pod))
  // A job may outlast a notice. The later groups must still leave before the event.
  const wait = evict.every(({ pod }) => facts.mayWait(pod)) ? left.wait : left.wait.filter(({ pod }) => pod.terminating)
  if (evict.length + wait.length > 0) return { kind: 'evict', left: { ...left, evict, wait } }
  return { kind: kept.length > 0 && facts.isEarly ? 'keep' : 'end', kept }
}

/** Returns the pods that must be gone before the machine stops. */
export function podsToLeave({ evict, wait }: Pick<PodsLeft, 'evict' | 'wait'>): PodRecord[] {
  return [...evict, ...wait].map(({ pod }) => pod)
}

/** Before an unavoidable event, a refused pod fails the drain only after the other pods have left. */
export function whyDrainIsRefused(left: PodsLeft, isUnavoidable: boolean): string | null {
  if (left.refused.length === 0 || (isUnavoidable && podsToLeave(left).length > 0)) return null
  const why = left.refused.join('; ')
  // Only a rollout prints the remedies of its steps.
  return isUnavoidable ? `${why}. ${sayRemedies(FOR_REFUSED_PODS)}` : why
}

export const FOR_REFUSED_PODS: readonly Remedy[] = [
  { kind: 'repair', text: 'save the local data of these pods, and delete them' },
  risky('relax', { text: 'let noderoll evict them', risk: 'they lose their local data' }),
]

function keptPods({ evict, wait }: PodsLeft, { order, tiedPods, isEarly, isTied, goesLast }: PhaseFacts): PodRecord[] {
  const running = evict.map(({ pod }) => pod)
  if (tiedPods === 'stay') {
    // A pod that has left its ReplicaSet must finish its move in this drain.
    const tied = running.filter((pod) => isTied(pod) && !isDetached(pod))
    return running.filter((pod) => tied.some((user) => user === pod || mayStoreFor(pod, user)))
  }
  const mayKeep = (tiedPods === 'later' || isEarly) && order.by !== 'together' && wait.length === 0
  return mayKeep && running.every((pod) => goesLast(pod) && !isDetached(pod)) ? running : []
}
