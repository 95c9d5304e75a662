import { isLeft, reachedBy } from '../cluster/reach.ts'
import type { Change } from '../model/change.ts'
import { isBeingDeleted } from '../model/machine.ts'
import { keyOf } from '../model/machine-key.ts'
import { type Member, nameOf, type PooledMachine } from '../model/member.ts'
import { sayStep } from '../model/progress.ts'
import type { RolloutSpec } from '../model/spec.ts'
import type { Changes, OpenWorkload } from './ledger.ts'

export interface ChangedNode {
  readonly member: Member
  readonly sinceMs: number
}

/** The nodes that changes have reached. */
export interface Reached {
  /** The nodes that run with the change, the latest last. */
  readonly changed: readonly ChangedNode[]
  /** The nodes that still need it, for example because they have the settings of an earlier attempt. */
  readonly waiting: readonly Member[]
}

/** `latest` has more exact times. A new machine that has never been Ready is not a changed node yet. */
export function reachedNodes(members: readonly Member[], changes: readonly Change[], latest: Changes): Reached {
  const named = new Map(latest.nodes)
  const found = new Map<Member, number>()
  const waiting: Member[] = []
  for (const change of changes) {
    const places = new Map(change.touched.map((key, place) => [key, place]))
    const placeOf = ({ machine }: Member): number => places.get(keyOf(machine.id)) ?? places.size
    const placed = reachedBy(change, members).map((member) => ({ member, place: placeOf(member) }))
    for (const { member, place } of placed.sort((a, b) => a.place - b.place)) {
      if (isLeft(change, member)) waiting.push(member)
      else if (place < places.size || member.node?.ready === 'ready') found.set(member, Date.parse(change.since))
    }
  }
  for (const member of members) {
    const sinceMs = named.get(nameOf(member))
    if (sinceMs !== undefined) found.set(member, sinceMs)
  }
  const changed = [...found].map(([member, sinceMs]) => ({ member, sinceMs })).sort((a, b) => a.sinceMs - b.sinceMs)
  return { changed, waiting }
}

export function sinceByName(changed: readonly ChangedNode[]): Map<string, number> {
  return new Map(changed.map(({ member, sinceMs }) => [nameOf(member), sinceMs]))
}

/** True if a slow start has just changed the first node of a pool without a drain. Its own pods must prove the change. */
export function isFirstInPlace(
  changed: readonly ChangedNode[],
  open: readonly OpenWorkload[],
  { slowStart }: Pick<RolloutSpec, 'slowStart'>,
): boolean {
  const pools = changed.map(({ member }) => member.pool)
  const isAlone = (pool: string): boolean => pools.indexOf(pool) === pools.lastIndexOf(pool)
  return !!slowStart && open.some(({ inPlace }) => inPlace) && pools.slice(-1).some(isAlone)
}

/** A node that another tool takes down, such as an autoscaler, proves nothing and is not broken. */
export function isStaying({ machine, node }: PooledMachine): boolean {
  return !isBeingDeleted(machine) && !node?.busyWith
}

/** Such a node stays cordoned until a rollout recovers it, so waiting does not help. */
export function failedNodes(members: readonly Member[]): string[] {
  return members.filter(isStaying).flatMap((member) => {
    const failure = member.node?.marks.failure
    return failure ? `node ${nameOf(member)} has failed in the step "${sayStep(failure.step)}", and stays cordoned` : []
  })
}
