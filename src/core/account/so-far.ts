import { ofMachine } from '../change/changed-nodes.ts'
import { compareNames } from '../cluster/order.ts'
import { isLeft, isOutOfService, reachOf } from '../cluster/reach.ts'
import { isSame } from '../goals/last-change.ts'
import type { Change } from '../model/change.ts'
import type { SettingDifference } from '../model/difference.ts'
import { isMarked } from '../model/marks.ts'
import type { Member } from '../model/member.ts'
import type { NodesSoFar, SomeNodes } from '../model/nodes-so-far.ts'
import { isBegun, progressOf } from '../model/task-progress.ts'
import { settingDifferences } from '../pools/differences.ts'
import { type Subject, subjectsOf } from './subjects.ts'

const MOST_NAMES = 20

/** Reads the machines, and not the steps of one rollout. So it also counts the work of earlier attempts. */
export function nodesSoFar(members: readonly Member[], changes: readonly Change[]): NodesSoFar {
  const all = subjectsOf(members.filter(isMainNode(members))).sort((a, b) => compareNames(a.name, b.name))
  const reaches = changes.map((change) => ({ change, reach: reachOf(change) }))
  const reaching = ({ machine }: Member): Change[] => reaches.flatMap((one) => (one.reach(machine) ? one.change : []))
  const isReached = ({ roles }: Subject): boolean => roles.some((role) => reaching(role).length > 0)
  const isDue = ({ roles }: Subject): boolean => roles.some((role) => changes.some((one) => lacksAim(one, role)))
  const isChanged = ({ roles }: Subject): boolean =>
    roles.some((role) => reaching(role).some((one) => !lacksAim(one, role)))
  // A machine that has got its old settings back, and serves again, counts as if nothing had begun.
  const isHalfDone = (change: Change, role: Member): boolean =>
    lacksAim(change, role) &&
    (isOutOfService(role) || isBegun(progressOf(change, role.machine.id)) || hasLeftOldSettings(change, role))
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

/** A machine that has come back under another name has two Nodes. The one with noderoll's marks counts. */
function isMainNode(members: readonly Member[]): (member: Member) => boolean {
  const hasMarks = ({ node }: Member): boolean => node !== null && isMarked(node.marks)
  const marked = new Set(members.filter(hasMarks).map(({ machine }) => machine.id))
  return (member) => hasMarks(member) || !marked.has(member.machine.id)
}

/** A pool no longer stores a setting that the provider has refused. Only the change still has it. */
function lacksAim(change: Change, member: Member): boolean {
  const { settings, isUndone, pool } = change
  if (isLeft(change, member)) return true
  if (settings === null || isUndone || pool !== member.pool) return false
  const isAsked = ({ kind }: SettingDifference): boolean =>
    !isSame(settings.to, { ...settings.to, [kind]: settings.from[kind] })
  return settingDifferences(member.machine, settings.to).some(isAsked)
}

/** True, for example, for a machine that still has the size which a person has corrected since. */
function hasLeftOldSettings(change: Change, member: Member): boolean {
  return !change.isUndone && ofMachine(change, member).changes.length > 0
}

export function someNodes(names: readonly string[]): SomeNodes {
  return { count: names.length, names: names.slice(0, MOST_NAMES) }
}
