import { isLeft, reachedBy } from '../cluster/reach.ts'
import { blamesChange } from '../model/applications.ts'
import { type Acceptance, type Change, type ChangeFailure, type ChangeKind, hasWayBack } from '../model/change.ts'
import { type Member, nameOf } from '../model/member.ts'
import { brokenNodes } from '../safety/health.ts'
import { stageAt } from '../steering/stages.ts'
import { bounded, counted, sayNames } from '../text/lists.ts'
import { failedNodes } from '../workloads/changed-nodes.ts'
import { isStillAccepted } from './acceptance.ts'
import { degradedNodes } from './later-faults.ts'
import { lastWorkOf } from './progress-age.ts'
import { isEmpty } from './verdict.ts'

/** A change that no rollout has finished yet. The next rollout of its pool continues it. */
export interface OpenChange {
  readonly pool: string
  readonly kind: ChangeKind
  readonly since: string
  /** True if an undo of the change has begun. */
  readonly isUndone: boolean
  /** The nodes that it has changed or added. At most 100 names. */
  readonly changed: { readonly count: number; readonly names: readonly string[] }
  /** How many machines still need it. Missing for settings, because the pools count those machines. */
  readonly remaining?: number
  /** What it needs before it is closed, as sentences. */
  readonly lacks: readonly string[]
  /** `lacks` without its remaining nodes and their usual checks. */
  readonly otherLacks?: readonly string[]
  /** True if `noderoll undo` has settings to return to. */
  readonly canUndo: boolean
  /** `noderoll accept` needs the id. */
  readonly failure?: Pick<ChangeFailure, 'id' | 'type' | 'message' | 'at' | 'hosts' | 'unlistedHosts'>
  /** Set if pods have failed on its nodes. */
  readonly hasFailedPods?: true
  readonly accepted?: readonly Acceptance[]
  /** The command that continues it. The operator fills in `SPEC`. Missing if it is unknown. */
  readonly command?: readonly string[]
}

/** Returns the field `openChanges` of a plan, a status or a result. `members` must have the needs of their settings. */
export function showChanges(changes: readonly Change[], members: readonly Member[]): { openChanges?: OpenChange[] } {
  const open = changes.filter((change) => !isEmpty(change, members))
  return open.length === 0 ? {} : { openChanges: bounded(open).map((change) => shown(change, members)) }
}

function shown(change: Change, members: readonly Member[]): OpenChange {
  const { pool, kind, since, isUndone, failure, accepted } = change
  const names = reachedBy({ ...change, accepted: { ...accepted, machines: [] } }, members).map(nameOf)
  const otherLacks = [...otherLacksOf(change, members)]
  return {
    pool,
    kind,
    since,
    isUndone,
    changed: { count: names.length, names: bounded(names) },
    ...(kind !== 'settings' && { remaining: members.filter((member) => isLeft(change, member)).length }),
    lacks: bounded([...otherLacks, ...usualLacksOf(change, members)]),
    otherLacks: bounded(otherLacks),
    canUndo: hasWayBack(change),
    ...(failure && { failure: shownFailure(failure) }),
    ...(accepted.failures.length > 0 && { accepted: accepted.failures }),
    ...commandToContinue(change),
    ...(change.failedPods?.some(blamesChange) && { hasFailedPods: true }),
  }
}

function shownFailure({
  id,
  type,
  message,
  at,
  hosts,
  unlistedHosts,
}: ChangeFailure): NonNullable<OpenChange['failure']> {
  return { id, type, message, at, ...(hosts && { hosts }), ...(unlistedHosts && { unlistedHosts }) }
}

function commandToContinue(change: Change): Pick<OpenChange, 'command'> {
  const { again, isUndone, failure, named, provenAt } = change
  if (again === undefined || isUndone !== again.includes('--undo')) return {}
  // The named nodes may be done. To go on with all others is a new decision.
  if (failure === null && named === undefined && again.includes('--node')) return {}
  // After a successful trial, the same limit would leave most nodes again.
  const limitAt = failure === null && provenAt === lastWorkOf(change) ? again.indexOf('--limit') : -1
  const command = ['noderoll', ...again.filter((_, at) => limitAt === -1 || at < limitAt || at > limitAt + 1)]
  return { command: change.failedPods?.some(blamesChange) ? withoutStrict(command) : command }
}

/** A plan cannot see a repair. It expects the same pods to fail, and `--strict` would refuse the retry. */
export function withoutStrict(command: readonly string[]): string[] {
  return command.filter((word) => word !== '--strict')
}

function* otherLacksOf(change: Change, members: readonly Member[]): Iterable<string> {
  const { pool, rules, stage, failure, hooks } = change
  const touched = reachedBy(change, members, 'touched')
  yield* brokenNodes(touched)
  yield* degradedNodes([change], touched)
  yield* failedNodes(touched.filter(({ node }) => node?.ready === 'ready'))
  const accepted = members.filter((member) => isStillAccepted(change, member)).map(nameOf)
  if (accepted.length > 0)
    yield `the repair of ${sayNames(accepted)}, whose failure was accepted; to try a repaired node again, add --node NAME (nodes)`
  const unverified = reachedBy(change, members, 'added').map(nameOf)
  if (unverified.length > 0) yield `the verification of ${sayNames(unverified)}`
  if (hooks.length > 0) yield `the call of hooks.afterVerify for ${sayNames(hooks.map(({ data }) => data.node))}`
  const current = rules && stageAt(rules, pool, stage.index)
  const isUnsoaked = (current?.soakSeconds ?? 0) > 0 && stage.machines.length > stage.soaked
  if (isUnsoaked || (failure?.soakSeconds ?? null) !== null) yield `the soak of stage ${stage.index + 1}`
  for (const { name } of failure?.gates ?? []) yield `a passing gate ${name}`
  const hasNodesLeft = members.some((member) => isLeft(change, member))
  if (hasNodesLeft && current?.approval && !stage.isApproved) yield `the approval of stage ${stage.index + 1}`
  if (!hasNodesLeft && change.provenAt === null) yield 'a last check of the changed nodes'
}

function* usualLacksOf(change: Change, members: readonly Member[]): Iterable<string> {
  if (change.provenAt === null && change.workloads.length > 0) yield 'a check of the workloads'
  const left = members.filter((member) => isLeft(change, member))
  const reached = new Set(reachedBy({ ...change, accepted: { ...change.accepted, machines: [] } }, left))
  const [begun, others] = [[...reached].map(nameOf), left.filter((one) => !reached.has(one)).map(nameOf)]
  const state = change.isUndone ? 'the undo is not complete' : 'the change has begun but is not complete'
  if (begun.length > 0) yield `${sayNames(begun)}, where ${state}`
  if (others.length > 0) yield `${counted(others.length, 'more node')}: ${sayNames(others)}`
}
