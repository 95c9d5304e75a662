import type { PodRecord } from '../model/pods.ts'
import { freeFor, lacks, type Room, requestOf } from '../workloads/room.ts'

/** Names what these nodes lack for the pod, such as `nvidia.com/gpu: needs 4, at most 2 free`. Empty if they lack nothing. */
export function sayShort(pod: PodRecord, rooms: readonly Room[]): string {
  const short = [...Object.keys(pod.requests), 'pods'].filter((name) => rooms.some((room) => lacks(pod, name, room)))
  const onAll = short.filter((name) => rooms.every((room) => lacks(pod, name, room)))
  const sayNeed = (name: string): string =>
    `${name === 'memoryMiB' ? 'memory' : name}: needs ${sayAmount(name, requestOf(pod, name))}`
  const sayFree = (name: string): string => sayAmount(name, Math.max(...rooms.map((room) => freeFor(pod, name, room))))
  const parts = onAll.map((name) => `${sayNeed(name)}, at most ${sayFree(name)} free`)
  return (parts.length > 0 ? parts : short.map(sayNeed)).join('; ')
}

function sayAmount(name: string, amount: number): string {
  if (!/^(memoryMiB|ephemeral-storage|hugepages-.*)$/.test(name)) return String(Number(amount.toFixed(3)))
  const mib = name === 'memoryMiB' ? amount : amount / 2 ** 20
  return mib < 10_240 ? `${Math.round(mib)} MiB` : `${Number((mib / 1024).toFixed(1))} GiB`
}
