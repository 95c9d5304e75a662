import type { OpenChange } from '../change/view.ts'
import { type Remedy, SAME_ROLLOUT, safestFirst } from '../findings/remedy.ts'
import type { Aftermath, Applications } from '../model/applications.ts'
import { union } from '../model/change.ts'
import type { ChangeDescription } from '../model/description.ts'
import type { DrainAccount } from '../model/node-drain.ts'
import { acceptRemedy, UNDO, UNDO_ROLLOUT } from './for-changes.ts'
import { waysAfterDrain } from './of-drain.ts'
import { waysBack } from './ways-back.ts'

/** The fields of a result that decide how the operator can go on. */
export interface Stopped {
  readonly cluster: string
  /** Null if the final cleanup has failed. */
  readonly state: string | null
  readonly failed: readonly { readonly type: string }[]
  readonly undone?: unknown
  readonly drain?: DrainAccount | undefined
  readonly applications?: Applications | undefined
  readonly change?: ChangeDescription
  readonly openChanges?: readonly OpenChange[]
}

/** These checks find damage on the changed nodes. */
const OF_CHANGED_NODES = ['VerifyFailed', 'SoakFailed', 'GateFailed']
const AGAIN = 'start the same rollout again'
const AFTER_REPAIR: Remedy = { kind: 'repair', text: `fix the cause, then ${AGAIN}`, label: 'After a repair' }

const RELEASE: Remedy = {
  kind: 'release',
  text: 'fix the cause, then clean up. Until then, the cluster can stay locked and nodes can stay cordoned',
  command: ['noderoll', 'release', '--file', 'SPEC'],
  workflow: { type: 'releaseCluster' },
}

/** Returns the remedies of a failed rollout. `ofSteps` are those that its failed steps have named. */
export function waysOut(stopped: Stopped, ofSteps: readonly Remedy[] = []): Remedy[] {
  const { cluster, state, change, drain, openChanges = [] } = stopped
  if (drain) return waysAfterDrain({ ...stopped, drain }, ofSteps)

  const others = undoOrAccept(
    cluster,
    openChanges.filter((open) => !isBeside(change, open)),
  )
  if (state === null) return [RELEASE, ...others]
  // The same spec would repeat the change that this rollout has begun to undo.
  if (ofSteps.includes(UNDO))
    return [
      { ...UNDO, text: 'fix the cause, then finish the undo', label: undefined },
      ...others.filter((one) => one !== UNDO),
    ]
  const [first, ...later] = safestFirst(ofSteps)
  if (first?.kind !== 'repair' && first?.kind !== 'wait')
    return safestFirst([{ ...usualRemedy(stopped), workflow: SAME_ROLLOUT }, ...ofSteps, ...others])
  return safestFirst([{ ...first, text: `${first.text}, then ${AGAIN}`, workflow: SAME_ROLLOUT }, ...later, ...others])
}

/** For people, what brings a broken pod back comes first. */
export function rescueFirst(applications: Aftermath | undefined, others: readonly Remedy[]): Remedy[] {
  const rescue = applications?.remedies ?? []
  const hasUndo = rescue.some(({ kind }) => kind === 'undo')
  const isSaid = ({ kind, text }: Remedy): boolean =>
    (hasUndo && kind === 'undo') || rescue.some((one) => one.text === text)
  return [...rescue, ...others.filter((one) => !isSaid(one))]
}

/** Sorts the ways out for people. After a failed check, a retry can repeat the harm, so each way back comes before it. */
export function safestWays(
  remedies: readonly Remedy[],
  {
    failed = [],
    openChanges = [],
    applications,
  }: {
    readonly failed?: readonly { readonly type?: string | undefined }[] | undefined
    readonly openChanges?: readonly OpenChange[] | undefined
    readonly applications?: Aftermath | undefined
  },
): Remedy[] {
  const failures = [...failed, ...openChanges.flatMap(({ failure }) => failure ?? [])]
  // A workload can also fail for its own reasons. An undo would then only restart the nodes again.
  const hasFailedPods = applications?.failedPods !== undefined || openChanges.some((one) => one.hasFailedPods)
  const hasHarmed = hasFailedPods || failures.some(({ type = '' }) => OF_CHANGED_NODES.includes(type))
  const back = remedies.filter(({ kind, isWayBack }) => kind === 'release' || kind === 'undo' || isWayBack)
  return rescueFirst(applications, union(hasHarmed ? back : [], remedies))
}

/** A stop shows two ways at most. Neither turns a check off, or lives with the damage, unless nothing else may help. */
export function shownWays(remedies: readonly Remedy[]): Record<'first' | 'others', Remedy[]> {
  const first = remedies.filter(({ kind, isCure }) => isCure || (kind !== 'relax' && kind !== 'accept')).slice(0, 2)
  return { first, others: remedies.filter((one) => !first.includes(one)) }
}

/** True if a rollout with this description only works beside the open change, so that their remedies differ. */
export function isBeside(change: ChangeDescription | undefined, open: OpenChange): boolean {
  return open.kind === 'settings' && change?.actions.some(({ kind }) => kind === 'reboot' || kind === 'task') === true
}

/** Returns the ways on for open changes that no rollout works on. */
export function remediesOfChanges(cluster: string, changes: readonly OpenChange[], last?: ChangeDescription): Remedy[] {
  if (changes.length === 0) return []
  // The next rollout after a trial is not the same: it has no limit.
  const own = hasFailure(changes) ? AGAIN : 'start the rollout again'
  const isOfSettings = changes.every((open) => isBeside(last, open))
  const isUndo = changes.every(({ isUndone }) => isUndone)
  const again = isUndo ? 'start the undo again' : isOfSettings ? 'start the rollout of the settings again' : own
  const next: Remedy = hasFailure(changes)
    ? { kind: 'repair', text: `fix the cause, then ${again}` }
    : { kind: 'retry', text: `${again}, to finish ${isUndo ? 'it' : 'the change'}` }
  const label = !isUndo && !isOfSettings && { label: hasFailure(changes) ? AFTER_REPAIR.label : 'Continue' }
  return [{ ...next, ...label, workflow: isUndo ? UNDO_ROLLOUT : SAME_ROLLOUT }, ...undoOrAccept(cluster, changes)]
}

export function hasFailure(changes: readonly OpenChange[]): boolean {
  return changes.some(({ failure }) => failure !== undefined)
}

function usualRemedy({ undone, failed }: Stopped): Remedy {
  if (undone !== undefined)
    return { kind: 'repair', text: 'fix the cause, then start the rollout again. The same spec repeats the change' }
  if (failed[0]?.type === 'LeaseLost') return { kind: 'retry', text: `${AGAIN}, when no other rollout runs` }
  if (failed[0]?.type === 'ApprovalTimedOut')
    return { kind: 'retry', text: `${AGAIN}, and approve the stage when it asks` }
  return AFTER_REPAIR
}

function undoOrAccept(cluster: string, changes: readonly OpenChange[]): Remedy[] {
  // An undo restores settings, so it is no way out of a reboot or a task.
  const ofSettings = changes.filter(({ kind }) => kind === 'settings')
  const mayHelp = ofSettings.length === changes.length || hasFailure(ofSettings)
  const canUndo = mayHelp && ofSettings.some((change) => change.canUndo && !change.isUndone)
  const latestFirst = changes.flatMap(({ failure }) => failure ?? []).sort((a, b) => b.at.localeCompare(a.at))
  const ids = [...new Set(latestFirst.map(({ id }) => id))]
  return [...waysBack(changes), ...(canUndo ? [UNDO] : []), ...ids.map((id) => acceptRemedy(cluster, id))]
}
