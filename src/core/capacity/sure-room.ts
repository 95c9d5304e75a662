import type { PodRecord, Resources } from '../model/pods.ts'
import { freeDevices, less, mayFit, ROUNDING, type Room, requestsOf } from '../workloads/room.ts'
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
  const all = requestsOf(pods)
  const largestFirst = (resource: keyof Resources): PodRecord[] =>
    [...pods].sort((a, b) => b.requests[resource] - a.requests[resource])
  const bySize = { cpu: largestFirst('cpu'), memoryMiB: largestFirst('memoryMiB') }
  return (pod) => {
    if (mayLackDevice(pod, pods, roomsFor(pod))) return false
    const own = requestsOf([pod])
    const rivals = less(all, own)
    const contested = RESOURCES.filter((resource) => pod.requests[resource] > 0 && rivals[resource] > ROUNDING)
    let [neededPods, neededShares] = [0, 0]
    let mayLackPlaces = false
    for (const room of roomsFor(pod)) {
      if (!mayFit(pod, room)) continue
      const spare = less(room.free, own)
      const shareOfPlaces = room.free.pods <= rivals.pods ? spare.pods / rivals.pods : Infinity
      mayLackPlaces ||= shareOfPlaces < Infinity
      neededPods += Math.min(room.free.pods, ...contested.map((one) => fewestAbove(spare[one], one, bySize[one], pod)))
      neededShares += Math.min(shareOfPlaces, ...contested.map((one) => spare[one] / rivals[one]))
      // The rivals have one whole share of each resource.
      if (neededPods >= pods.length || neededShares >= contested.length + Number(mayLackPlaces)) return true
    }
    return false
  }
}

function mayLackDevice(pod: PodRecord, pods: readonly PodRecord[], rooms: readonly Room[]): boolean {
  return (pod.extendedResources ?? []).some((name) => {
    const free = rooms.reduce((sum, room) => sum + (mayFit(pod, room) ? freeDevices(name, room) : 0), 0)
    return free < pods.filter(({ extendedResources }) => extendedResources?.includes(name)).length
  })
}

/** Returns how many of the other pods it takes to request more than this amount. */
function fewestAbove(
  amount: number,
  resource: keyof Resources,
  largestFirst: readonly PodRecord[],
  own: PodRecord,
): number {
  let [count, sum] = [0, 0]
  for (const pod of largestFirst) {
    if (pod === own) continue
    count++
    sum += pod.requests[resource]
    if (sum > amount + ROUNDING) return count
  }
  return Infinity
}
