import { isOwn } from '../change/events.ts'
import { isForNamedNodes } from '../change/named-jobs.ts'
import { compareNames } from '../cluster/order.ts'
import { isLeft, reachOf } from '../cluster/reach.ts'
import type { GoalFacts } from '../goals/goal.ts'
import { withSelection } from '../goals/selection.ts'
import { goalOf } from '../goals/table.ts'
import { type Inventory, whyWithoutHost } from '../hosts/inventory.ts'
import { asWholeHosts } from '../hosts/whole-hosts.ts'
import type { Skip } from '../model/batch.ts'
import type { Change } from '../model/change.ts'
import { groupPairs } from '../model/group-by.ts'
import { keyOf, type MachineKey } from '../model/machine-key.ts'
import { isOutOfDate, type Member, type Reach } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'
import { isIncluded, isRolled, type JobSpec } from '../model/spec.ts'
import type { AccountReason, NamedNodes, NodeAccount } from './account.ts'
import { hasSmallNodeAmong } from './small-nodes.ts'
import { nodesSoFar, someNodes } from './so-far.ts'
import { type Subject, subjectsOf } from './subjects.ts'

const MOST_REASONS = 5
const MOST_NAMES = 20
const LONGEST_REASON = 200
const NOT_VERIFIED = 'the change is not verified'

export interface AccountFacts extends Pick<GoalFacts, 'members' | 'outsiders' | 'changes' | 'signals' | 'task'> {
  readonly nodes: readonly NodeRecord[]
  readonly inventory?: Inventory | undefined
}

/** The rollout whose nodes are counted. */
export interface AccountedJob extends Pick<JobSpec, 'job' | 'only'> {
  readonly skipped: readonly Skip[]
  /** The machines that a task or a reboot has looked at when it began. */
  readonly considered?: readonly MachineKey[] | undefined
  /** Set at the end of the rollout. The facts then compare only settings, and its open changes know what else is due. */
  readonly endedBy?: string
  /** Set if that end is a failure or a cancel. */
  readonly hasStopped?: boolean
}

type Standing =
  | { readonly group: 'changed' | 'current' }
  | (Pick<AccountReason, 'group' | 'why' | 'onlyWaits'> & { readonly isOfJob?: boolean })

type Counted = Standing & { readonly name: string; readonly isExempt: boolean }

/** Puts each node into one group. Without a job, it compares with the stored settings and all open changes. */
export function accountOf(facts: AccountFacts, asked: AccountedJob | null): NodeAccount {
  const all = standingsOf(facts, asked)
  const count = (group: Standing['group']): number => all.filter((one) => one.group === group).length
  const missed = all.filter((one) => 'why' in one && !one.isExempt).map(({ name }) => name)
  const left = all.filter((one) => 'why' in one && one.isOfJob && !one.isExempt).map(({ name }) => name)
  const changes = changesOfJob(facts, asked)
  const isUnfinished = changes.length > 0 && asked?.hasStopped === true
  return {
    total: all.length,
    changed: count('changed'),
    current: count('current'),
    outOfDate: count('outOfDate'),
    notChecked: count('notChecked'),
    reasons: [...reasonsOf('notChecked', all, MOST_NAMES), ...reasonsOf('outOfDate', all, MOST_NAMES)],
    ...(asked?.endedBy !== undefined && { missed: someNodes(missed) }),
    ...(asked?.endedBy !== undefined && left.length > 0 && { left: someNodes(left) }),
    ...(isUnfinished && { soFar: nodesSoFar(facts.members, changes) }),
  }
}

/** Names the nodes that `accountOf` only counts, for the report. */
export function namedNodesOf(facts: AccountFacts, asked: AccountedJob): NamedNodes[] {
  const all = standingsOf(facts, asked)
  const plain = (['changed', 'current'] as const).map((group) => ({
    group,
    names: all.filter((one) => one.group === group).map(({ name }) => name),
  }))
  const withReasons = (['outOfDate', 'notChecked'] as const).flatMap((group) => reasonsOf(group, all, all.length))
  return [...withReasons.map(({ group, why, names }) => ({ group, why, names })), ...plain].filter(
    ({ names }) => names.length > 0,
  )
}

function standingsOf(facts: AccountFacts, asked: AccountedJob | null): Counted[] {
  const selection = asked?.endedBy === undefined ? [] : withSelection(facts, asked.job ?? {})
  const subjects = subjectsOf(facts.members.map((member, index) => ({ ...member, ...selection[index] })))
  const pooled = new Set(subjects.map(({ node }) => node?.name))
  const others = facts.nodes.filter(({ name }) => !pooled.has(name))
  const [standingOf, whyOutside] = [standingIn(facts, asked), whyOutsideOf(facts, others)]
  const isExempt = exemptionsOf(facts, asked)
  return [
    ...subjects.map((one) => ({ name: one.name, isExempt: isExempt(one.node, one.roles), ...standingOf(one) })),
    ...others.map((node) => ({
      name: node.name,
      isExempt: isExempt(node, []),
      group: 'notChecked' as const,
      why: whyOutside(node),
    })),
  ].sort((a, b) => compareNames(a.name, b.name))
}

/** Tells whether a person has left a node out by its name. To select other nodes, as in a trial, is not enough. */
function exemptionsOf(
  { changes }: AccountFacts,
  asked: AccountedJob | null,
): (node: NodeRecord | null, roles: readonly Member[]) => boolean {
  const skipped = new Set(asked?.job?.skipNodes)
  const own = changes.filter((one) => asked?.endedBy !== undefined && isOwn(one, asked.endedBy))
  const accepted = new Set(own.flatMap((one) => one.accepted.machines))
  return (node, roles) =>
    (node !== null && (node.isExcluded === true || skipped.has(node.name))) ||
    roles.some(({ machine }) => skipped.has(machine.name) || accepted.has(keyOf(machine.id)))
}

function changesOfJob({ changes }: AccountFacts, asked: AccountedJob | null): readonly Change[] {
  if (asked === null) return changes
  const [kind, { endedBy }] = [goalOf(asked).kind(asked), asked]
  return changes.filter((one) => one.kind === kind && (endedBy === undefined || isOwn(one, endedBy)))
}

function standingIn(facts: AccountFacts, asked: AccountedJob | null): (subject: Subject) => Standing {
  const kind = asked === null ? 'settings' : goalOf(asked).kind(asked)
  const changes = changesOfJob(facts, asked)
  const reaches = changes.map(reachOf)
  const isPlan = asked !== null && asked.endedBy === undefined
  const isDue = (member: Member): boolean =>
    ((isPlan || kind === 'settings') && isOutOfDate(member)) || (!isPlan && changes.some((one) => isLeft(one, member)))
  const skipped = new Map(asked?.skipped.map(({ name, why }) => [name, why]))
  const accepted = new Set(isPlan ? [] : changes.flatMap((change) => change.accepted.machines))
  const considered = asked?.considered && new Set(asked.considered)
  const hasSmallNode = hasSmallNodeAmong(facts.members)

  return (subject) => {
    const { name, roles } = subject
    const { host } = roles[0].machine
    const reached = roles.flatMap(({ machine }) => reaches.flatMap((reach) => reach(machine) ?? []))
    const unfinished = whyUnfinished(subject, reached, changes)
    // An undo selects its machines itself, and leaves out those that the change has not reached.
    const hasRoleOfJob = (among: readonly Member[]): boolean =>
      among.some((one) => isRolled(asked?.only, one.pool) && !one.isUnselected) &&
      (!asked?.job?.undo || skipped.has(name))
    const isOfJob = hasRoleOfJob(roles)
    if (unfinished !== null) return { group: 'outOfDate', why: unfinished, isOfJob }
    if (host !== undefined && roles[0].machine.power === 'unknown')
      return { group: 'notChecked', why: 'the host could not be read', isOfJob }
    const due = roles.filter(isDue)
    if (due.length > 0) {
      const why = skipped.get(name) ?? whyLeftOut(due, asked)
      const reason = why ? { why } : ({ why: 'not changed yet', onlyWaits: true } as const)
      return { group: 'outOfDate', ...reason, isOfJob: hasRoleOfJob(due) }
    }
    // An autoscaler can add a machine after the last check. It has the new model, so the job owes it nothing.
    if (reached.includes('added')) return { group: 'outOfDate', why: NOT_VERIFIED }
    if (roles.some(({ machine, isAccepted }) => (isPlan && isAccepted) || accepted.has(keyOf(machine.id))))
      return { group: subject.node?.marks.failure ? 'outOfDate' : 'notChecked', why: 'its failure was accepted' }
    if (kind === 'settings' && roles.some(hasSmallNode))
      return { group: 'outOfDate', why: 'the Node is much smaller than its machine', isOfJob }
    // No job can name the machines that it creates.
    if (kind === 'replace' && reached.length > 0) return { group: 'changed' }
    const unasked = asked === null || kind === 'settings' ? null : whyUnasked(subject, facts, asked)
    if (unasked !== null) return { group: 'notChecked', why: unasked }
    // A rollout that has undone its own change leaves its nodes as they were.
    if (reached.length > 0 && asked?.job?.undo !== 'own') return { group: 'changed' }
    // A group creates its machines up to date.
    if (considered && !roles.some(({ machine }) => machine.group ?? considered.has(keyOf(machine.id))))
      return { group: 'notChecked', why: 'it was absent or excluded when the job began' }
    if (kind === 'settings' && host !== undefined && !roles.some(({ machine }) => machine.host?.release))
      return { group: 'notChecked', why: 'only a task asks a host for updates: plan --task patch' }
    return { group: 'current' }
  }
}

/** New settings alone do not make a node changed. It must also have passed its checks. */
function whyUnfinished({ name, node }: Subject, reached: readonly Reach[], changes: readonly Change[]): string | null {
  if (reached.length === 0) return null
  if (node?.marks.failure || changes.some(({ failure }) => failure?.nodes.includes(name)))
    return 'the change has failed'
  return node?.marks.acting ? NOT_VERIFIED : null
}

/** A task or a reboot learns only about the nodes that it selects. */
function whyUnasked({ roles }: Subject, { task, signals }: AccountFacts, asked: AccountedJob): string | null {
  const { job = {} } = asked
  const { name } = roles[0].machine
  const answer = task?.answers.get(name) ?? signals.get(name)
  if (answer?.kind === 'unknown' || answer?.kind === 'refused') return 'the check on the host has no result'
  if (task?.answers.has(name) || answer?.kind === 'no') return null
  // A limit chooses among the nodes that are due, so noderoll has checked the others too.
  const { isUnselected: _, ...selected } = leaderOf(roles)
  const why = whyLeftOut([isForNamedNodes(job) || job.reboot === 'replace' ? leaderOf(roles) : selected], asked)
  return why ?? (job.task !== undefined && !job.hasBegun ? 'the check on the host has not run' : null)
}

function leaderOf(roles: Subject['roles']): Member {
  const { leads } = asWholeHosts({ members: roles, outsiders: [] })
  return roles.find(({ machine }) => leads(machine)) ?? roles[0]
}

function whyLeftOut(roles: readonly Member[], asked: AccountedJob | null): string | null {
  const [first] = roles
  if (first === undefined || roles.some((one) => isIncluded(asked?.only, one))) return null
  return first.whySkipped ?? (isRolled(asked?.only, first.pool) ? 'not selected' : `pool ${first.pool} is not selected`)
}

function whyOutsideOf(facts: AccountFacts, nodes: readonly NodeRecord[]): (node: NodeRecord) => string {
  if (facts.inventory !== undefined) return whyWithoutHost(facts.inventory, nodes)
  const outsiders = new Set(facts.outsiders.map(({ name }) => name))
  return ({ name }) => (outsiders.has(name) ? 'in no pool' : 'no clear match with a machine and a pool')
}

function reasonsOf(group: AccountReason['group'], all: readonly Counted[], mostNames: number): AccountReason[] {
  const namesByReason = groupPairs(
    all.flatMap((one) => (one.group === group && 'why' in one ? [[one.why, one.name]] : [])),
  )
  const reasons = [...namesByReason].sort(([, a], [, b]) => b.length - a.length)
  if (reasons.length > MOST_REASONS) {
    const rest = reasons.splice(MOST_REASONS - 1)
    reasons.push(['other reasons', rest.flatMap(([, names]) => names)])
  }
  const waiting = new Set(all.flatMap((one) => ('why' in one && one.onlyWaits ? one.name : [])))
  return reasons.map(([why, names]) => ({
    group,
    why: why.slice(0, LONGEST_REASON),
    ...(names.every((name) => waiting.has(name)) && { onlyWaits: true }),
    count: names.length,
    names: names.slice(0, mostNames),
  }))
}
