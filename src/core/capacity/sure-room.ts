import type { PodRecord } from '../model/pods.ts'
import { freeFor, less, mayFit, ROUNDING, type Room, requestOf, requestsOf } from '../workloads/room.ts'
import { candidatesAmong } from './candidates.ts'
import { RESOURCES } from './resize.ts'

/**
 * Returns a test of whether one of these pods finds room, wherever the scheduler puts the others first. To keep it out,
 * they must fill each node that suits it. They can be too few for that, or too small.
 */
export function sureOfRoom(
  pods: readonly PodRecord[],
  rooms: readonly Room[],
  roomsFor = candidatesAmong(rooms, ({ node }) => node),
): (pod: PodRecord) => boolean {
  const ofSize = sureOf(RESOURCES, pods, roomsFor)
  // Few pods compete for another resource, so each has a test of its own.
  const tests = new Map<string, (pod: PodRecord) => boolean>(RESOURCES.map((name) => [name, () => true]))
  const testOf = (name: string): ((pod: PodRecord) => boolean) =>
    sureOf(
      [name],
      pods.filter(({ requests }) => name in requests),
      roomsFor,
    )
  return (pod) => ofSize(pod) && Object.keys(pod.requests).every((name) => tests.getOrInsertComputed(name, testOf)(pod))
}

function sureOf(
  names: readonly string[],
  pods: readonly PodRecord[],
  roomsFor: (pod: PodRecord) => readonly Room[],
): (pod: PodRecord) => boolean {
  const all = requestsOf(pods)
  const bySize = names.map((name) => ({
    name,
    order: pods.toSorted((a, b) => requestOf(b, name) - requestOf(a, name)),
  }))
  return (pod) => {
    const rivals = less(all, requestsOf([pod]))
    const contested = bySize.filter(({ name }) => requestOf(pod, name) > 0 && (rivals[name] ?? 0) > ROUNDING)
    let [neededPods, neededShares] = [0, 0]
    let mayLackPlaces = false
    for (const room of roomsFor(pod)) {
      if (!mayFit(pod, room)) continue
      let [fewest, share] = [
        room.free.pods,
        room.free.pods <= rivals.pods ? (room.free.pods - 1) / rivals.pods : Infinity,
      ]
      mayLackPlaces ||= share < Infinity
      for (const { name, order } of contested) {
        const spare = freeFor(pod, name, room) - requestOf(pod, name)
        fewest = Math.min(fewest, fewestAbove(spare, name, order, pod))
        share = Math.min(share, spare / (rivals[name] ?? 0))
      }
      neededPods += fewest
      neededShares += share
      // The rivals have one whole share of each resource.
      if (neededPods >= pods.length || neededShares >= contested.length + Number(mayLackPlaces)) return true
    }
    return false
  }
}

/** Returns how many of the other pods it takes to request more than this amount. */
function fewestAbove(amount: number, name: string, largestFirst: readonly PodRecord[], own: PodRecord): number {
  let [count, sum] = [0, 0]
  for (const pod of largestFirst) {
    if (pod === own) continue
    count++
    sum += requestOf(pod, name)
    if (sum > amount + ROUNDING) return count
  }
  return Infinity
}
