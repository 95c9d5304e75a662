import type { Size } from '../model/machine.ts'
import { type PodRecord, selectsLabels } from '../model/pods.ts'
import { isEnough, less, mayFit, type Room, requestsOf } from '../workloads/room.ts'

/** What a ResourceQuota still allows in its namespace. An amount without a limit is infinite. */
export interface QuotaRoom extends Record<keyof Size | 'pods', number> {
  readonly name: string
}

/** Returns why this pod keeps a second one from each node that would accept it. A spare is like the pod's node, but empty. */
export function whyRepelled(pod: PodRecord, rooms: readonly Room[], hasSpare: boolean): string | null {
  if (pod.avoidsNearby === undefined) return null
  const fits = (room: Room): boolean => (room.node.name === pod.nodeName ? hasSpare : mayFit(pod, room))
  const closed = pod.avoidsNearby.map(({ topologyKey, selector }) => {
    const isAvoided = (other: PodRecord) => other.namespace === pod.namespace && selectsLabels(selector, other.labels)
    const values = rooms
      .filter(({ pods }) => pods().some(isAvoided))
      .flatMap(({ node }) => node.labels[topologyKey] ?? [])
    return { topologyKey, values: new Set<string | undefined>(values) }
  })
  const closedBy = ({ node }: Room) => closed.find(({ topologyKey, values }) => values.has(node.labels[topologyKey]))
  if (rooms.some((room) => fits(room) && closedBy(room) === undefined)) return null
  const fitting = rooms.find(fits)
  if (fitting === undefined) return null
  return `its required anti-affinity (${closedBy(fitting)?.topologyKey}) leaves no node for a second pod`
}

/** The successors of `others` need the quota first. */
export function whyOverQuota(
  pod: PodRecord,
  quotas: readonly QuotaRoom[],
  others: readonly PodRecord[] = [],
): string | null {
  const isRival = ({ namespace, uid }: PodRecord): boolean => namespace === pod.namespace && uid !== pod.uid
  const full = quotas.find(({ name: _, ...free }) => !isEnough(less(free, requestsOf(others.filter(isRival))), pod))
  return full === undefined ? null : `ResourceQuota ${pod.namespace}/${full.name} allows no second pod`
}
