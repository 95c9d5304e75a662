import type { Member } from '../../model/member.ts'
import { LARGEST_BATCH } from '../../pools/budget.ts'
import type { Chosen } from '../strategy.ts'
import { isInService, type ReplacePool, roomToDrain } from './replace-pool.ts'

/** Chooses the next old machines to replace, as many as the limits of the pool allow (VMSS-02, VMSS-03). */
export function nextReplacements(pool: ReplacePool): Required<Chosen>[] {
  const { members, old, running, bounds } = pool
  const inService = members.filter(isInService)
  // Surplus nodes that already exist are spares too, even if there are more of them than `maxSurge` allows.
  // But they may be in another group, so they must not raise a surge that the zones have lowered.
  const surplus = bounds.askedSurge === undefined ? inService.length - bounds.wanted : 0
  const spares = Math.max(bounds.surge, surplus)
  const free = Math.min(spares + bounds.unavailable, LARGEST_BATCH) - running.length

  // Replace broken nodes first, because this takes no working node out of service. The limits still apply to broken
  // nodes, because all nodes can appear broken after a network failure.
  const isBroken = (member: Member) => !isInService(member)
  const broken = first(old.filter(isBroken), free)

  const healthy = old.filter(isInService)
  const freeSpares = spares - running.filter(({ surge }) => surge).length
  const surging = first(healthy, Math.min(free - broken.length, freeSpares))

  const leaving = running.filter(
    ({ surge, machineId }) => !surge && inService.some((one) => one.machine.id === machineId),
  )
  const room = roomToDrain(pool) - leaving.length
  const others = first(healthy.slice(surging.length), Math.min(free - broken.length - surging.length, room))

  return [
    ...broken.map((member) => ({ member, surge: false })),
    ...surging.map((member) => ({ member, surge: true })),
    ...others.map((member) => ({ member, surge: false })),
  ]
}

function first(members: readonly Member[], count: number): readonly Member[] {
  return members.slice(0, Math.max(0, count))
}
