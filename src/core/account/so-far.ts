import { compareNames } from '../cluster/order.js'
import { isLeft, isOutOfService, reachOf } from '../cluster/reach.js'
import type { Change } from '../model/change.js'
import { isMarked } from '../model/marks.js'
import type { Member } from '../model/member.js'
import type { NodesSoFar, SomeNodes } from '../model/nodes-so-far.js'
import { isBegun, progressOf } from '../model/task-progress.js'
import { type Subject, subjectsOf } from './subjects.js'

const MOST_NAMES = 20

/** Reads the machines, and not the steps of one rollout. So it also counts the work of earlier attempts. */
export function nodesSoFar(members: readonly Member[], changes: readonly Change[]): NodesSoFar {
  const all = subjectsOf(members).sort((a, b) => compareNames(a.name, b.name))
  const reaches = changes.map((change) => ({ change, reach: reachOf(change) }))
  const reaching = ({ machine }: Member): Change[] => reaches.flatMap((one) => (one.reach(machine) ? one.change : []))
  const isReached = ({ roles }: Subject): boolean => roles.some((role) => reaching(role).length > 0)
  const isDue = ({ roles }: Subject): boolean => roles.some((role) => changes.some((one) => isLeft(one, role)))
  const isChanged = ({ roles }: Subject): boolean =>
    roles.some((role) => reaching(role).some((one) => !isLeft(one, role)))
  // A machine that has got its old settings back, and serves again, counts as if nothing had begun.
  const isHalfDone = (change: Change, role: Member): boolean =>
    isLeft(change, role) && (isOutOfService(role) || isBegun(progressOf(change, role.machine.id)))
  const isPartly = ({ roles }: Subject): boolean =>
    roles.some((role) => reaching(role).some((one) => isHalfDone(one, role)))
  const those = (is: (one: Subject) => boolean): SomeNodes => someNodes(all.filter(is).map(({ name }) => name))
  return {
    changed: those((one) => isChanged(one) && !isPartly(one)),
    begun: those(isPartly),
    notYet: those((one) => isDue(one) && !isChanged(one) && !isPartly(one)),
    off: those((one) => isReached(one) && one.roles[0].machine.power === 'stopped'),
    cordoned: those(({ node }) => node?.unschedulable === true && isMarked(node.marks)),
  }
}

export function someNodes(names: readonly string[]): SomeNodes {
  return { count: names.length, names: names.slice(0, MOST_NAMES) }
}
