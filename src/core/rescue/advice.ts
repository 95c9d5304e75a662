// The steps with which a person brings back what noderoll has left broken. No command ends a pod that it has spared.

import { unseal } from '../drain/no-comeback.ts'
import { toleratesCordon } from '../drain/returning.ts'
import { mayStopFirst } from '../drain/way-to-move.ts'
import type { Remedy } from '../findings/remedy.ts'
import { withRulesOf } from '../forecast/hidden-rules.ts'
import { type Change, hasWayBack, union } from '../model/change.ts'
import { awaitsUnseal, type PodRecord, RESTARTED_AT } from '../model/pods.ts'
import type { DrainPolicy } from '../model/spec.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { withoutKind } from '../model/workload-state.ts'
import { needsNoWayBack, UNDO } from '../remedies/for-changes.ts'
import { MOST_NAMES, sayNames } from '../text/lists.ts'
import { onlyOthersRun } from '../workloads/blame.ts'
import type { Judged } from '../workloads/judgement.ts'
import { isAtLeast, isAvailable, isServing, keepsFailing, mayBeSlow } from '../workloads/pod-health.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { isPrimary } from '../workloads/primaries.ts'
import { belongsToNode } from '../workloads/room.ts'
import type { Surroundings } from '../workloads/surroundings.ts'
import { isOnChanged } from '../workloads/surroundings.ts'
import {
  byWorkload,
  isFinished,
  isOfOperator,
  isReplacedAtOnce,
  partsOf,
  templateOf,
  workloadOf,
} from '../workloads/workload.ts'
import { failingOnUnchanged, isAlive } from './failing-pods.ts'
import { type Fate, mayEvict, type PodFate, podsWith } from './fates.ts'

const MOST_PODS = 20
/** From the end of a pod until its successor has a node. */
const SCHEDULING_SECONDS = 15
const STOP = '{"spec":{"activeDeadlineSeconds":1}}'
const FAILED_PULL = /^(ImagePullBackOff|ErrImagePull|ErrImageNeverPull)/
const WHY_IT_STAYS: Partial<Record<Fate, string>> = {
  noRefuge: 'no unchanged node can take those pods',
  budget: 'a PodDisruptionBudget keeps those pods',
  settings: 'the drain settings of the spec keep those pods',
  data: 'those pods would lose the data in an emptyDir or a hostPath on another node',
  lastCopies: 'an emptyDir may have the last copy of the data; save it before a disk is erased',
  noComeback: 'the controller would not create those pods again',
  follows: 'noderoll moves no further pod while a moved one does not work',
}

interface LeftBroken {
  readonly fates: readonly PodFate[]
  readonly judged: readonly Judged[]
  readonly moved: readonly WorkloadId[]
  readonly changes: readonly Change[]
  readonly pods: PodLookup
  readonly around: Surroundings
  readonly drain: DrainPolicy
  /** The nodes that take new pods. */
  readonly open: readonly string[]
  /** The nodes whose drain was blocked. */
  readonly blocked?: readonly string[]
}

export function rescueRemedies(left: LeftBroken): Remedy[] {
  const { judged, moved } = left
  const sealed = judged.flatMap(({ id, pods }) => (moved.includes(id) ? pods.filter(awaitsUnseal) : []))
  const fates = left.fates.map((one): PodFate => (escapesCordon(one) ? { ...one, fate: 'noRefuge' } : one))
  const movable = byWorkload(podsWith(fates, 'moves', 'returned'))
  const staying = fates.filter(({ pod, fate }) => fate in WHY_IT_STAYS && !movable.has(workloadOf(pod) ?? ''))
  return [
    ...(sealed.length > 0 ? [unseal(sealed)] : []),
    ...judged.flatMap(beforeItsUpdate).slice(0, 1),
    ...toUnchanged(
      [...movable.values()].flatMap(([first]) => first ?? []),
      left,
    ),
    ...judged.flatMap((one) => toItsImage(one, left)).slice(0, 1),
    ...whileStarting(left),
    ...takeBack(staying, left),
    ...(fates.length + sealed.length === 0 ? forClients(left) : []),
    ...forBlockedDrain(left),
  ]
}

/** The old version works on a changed node, and the new one nowhere. An undo would replace the last old pods. */
function beforeItsUpdate({ id, workload, pods, available, around }: Judged): Remedy[] {
  const oldestSeconds = Math.max(...available.map(({ ageSeconds }) => ageSeconds ?? 0))
  const isOnlyRestarted = ({ annotations }: PodRecord): boolean =>
    available.every((old) => old.annotations[RESTARTED_AT] !== annotations[RESTARTED_AT])
  const isOfNewVersion = (pod: PodRecord): boolean =>
    onlyOthersRun(available, pod) && !isOnlyRestarted(pod) && (pod.ageSeconds ?? 0) < oldestSeconds
  const failing = pods.find((pod) => isAlive(pod) && keepsFailing(pod, around) && isOfNewVersion(pod))
  const worksOnChanged = available.some((pod) => isOnChanged(pod, around) && isAtLeast('proven', pod, around))
  if (failing === undefined || !worksOnChanged || isOfOperator(id) || id.startsWith('ReplicaSet ')) return []
  const { kind, namespace, name } = partsOf(id)
  const command = ['kubectl', 'rollout', 'undo', `${kind.toLowerCase()}/${name}`, '-n', namespace]
  // A StatefulSet in order waits for its broken pod, also after the rollback.
  const further = workload.isOrdered && { further: [toEnd(failing)] }
  const text = `roll back the update of ${withoutKind(id)}, whose old version works on ${around.words.changed} nodes`
  return [{ kind: 'repair', text, command, ...further }]
}

/** A retry would wait for the same pod, and then move more pods of its workload to changed nodes. */
function forBlockedDrain(left: LeftBroken): Remedy[] {
  const { pods, around, changes, blocked = [] } = left
  const held = [...byWorkload(blocked.flatMap((node) => pods.on(node).filter((pod) => !belongsToNode(pod)))).keys()]
  const failsOnChanged = (pod: PodRecord): boolean =>
    isAlive(pod) && isOnChanged(pod, around) && keepsFailing(pod, around)
  const failing = held.flatMap((id) => pods.of(id).filter(failsOnChanged))
  const hasNoWayBack = changes.every((one) => needsNoWayBack(one) || one.kind === 'reboot')
  if (failing.length === 0 || hasNoWayBack || left.fates.length > 0) return []
  const nodes = union(failing.flatMap(({ nodeName }) => nodeName ?? []))
  return [wayBack(`if the change has broken ${sayWorkloads(failing)} on ${sayNames(nodes, 3)}`, nodes, left)]
}

/** A cordoned node still counts for a topology spread, so the new pod would be Pending. */
function escapesCordon({ pod, fate }: PodFate): boolean {
  if (fate === 'returned' && pod.spreads) return true
  return (fate === 'returned' || fate === 'moves') && toleratesCordon(pod)
}

function toUnchanged(firsts: readonly PodRecord[], { open, around, fates }: LeftBroken): Remedy[] {
  const pods = firsts.slice(0, MOST_PODS)
  const hasMore = fates.filter(({ pod }) => pods.map(workloadOf).includes(workloadOf(pod))).length > pods.length
  const next = hasMore ? '. Only if a new pod runs, move the next failing pod in the same way' : ''
  const changed = open.filter((name) => around.changed.has(name))
  return byHand(`bring ${sayWorkloads(pods)} back on ${around.words.unchanged} nodes${next}`, changed, pods)
}

/** Only a pod on a changed node can show a repair. */
export function toChanged(judged: readonly Judged[], drain: DrainPolicy, unchanged: readonly string[]): Remedy[] {
  const mayMove = (pod: PodRecord): boolean => isAlive(pod) && mayEvict(pod, drain) && !isPrimary(pod)
  const pods = judged
    .flatMap((one) => one.pods.find((pod) => mayMove(withRulesOf(pod, one.workload))) ?? [])
    .slice(0, MOST_PODS)
  const names = pods.length > 0 ? sayWorkloads(pods) : sayNames(judged.map(({ id }) => withoutKind(id)))
  const text = `fix the cause, then move one pod of ${names} to a changed node`
  if (pods.length === 0) return [{ kind: 'repair', text: `${text}, in the way that its own manual describes` }]
  return byHand(`${text}, where it fails again without a repair`, unchanged, pods)
}

/** An image can have left its registry. */
function toItsImage({ id, pods, ready, workload }: Judged, { changes, open, drain }: LeftBroken): Remedy[] {
  const { node = '', template } = changes.flatMap(({ workloads }) => workloads).find((one) => one.id === id) ?? {}
  const lacksOldImage = (pod: PodRecord): boolean =>
    FAILED_PULL.test(pod.whyNotReady ?? '') && templateOf(pod) === template && pod.nodeName !== node
  const pod = pods.find((one) => isAlive(one) && lacksOldImage(one) && mayEvict(withRulesOf(one, workload), drain))
  if (pod === undefined || ready > 0 || !open.includes(node)) return []
  const text = `bring ${withoutKind(id)} back on ${node}, which may still have its image`
  const others = open.filter((name) => name !== node)
  return byHand(text, others, [pod])
}

function byHand(text: string, closed: readonly string[], pods: readonly PodRecord[]): Remedy[] {
  if (pods.length === 0) return []
  if (closed.length > MOST_NAMES) return [{ kind: 'repair', text: `${text} (docs/failures.md#move-a-pod-by-hand)` }]
  // A deletion waits for the end of its pod, and a patch does not.
  const endSeconds = Math.max(...pods.map((pod) => (mayStopFirst(pod) ? (pod.graceSeconds ?? 0) : 0)))
  const untilScheduled = ['sleep', String(endSeconds + SCHEDULING_SECONDS)]
  const [cordon, uncordon] = [
    ['kubectl', 'cordon', ...closed],
    ['kubectl', 'uncordon', ...closed],
  ]
  const ends = pods.map(toEnd)
  const [command = [], ...further] = closed.length > 0 ? [cordon, ...ends, untilScheduled, uncordon] : ends
  return [{ kind: 'repair', text, command, ...(further.length > 0 && { further }) }]
}

/** After a deletion, a ReplicaSet would start a second writer beside the first. */
function toEnd(pod: PodRecord): string[] {
  const named = ['pod', pod.name, '-n', pod.namespace]
  return mayStopFirst(pod) ? ['kubectl', 'patch', ...named, '-p', STOP] : ['kubectl', 'delete', ...named]
}

/** noderoll cannot tell a slow pod from one that hangs. */
function whileStarting({ fates, judged, around }: LeftBroken): Remedy[] {
  const elsewhere = judged.flatMap(failingOnUnchanged).filter(({ wasReady }) => !wasReady)
  const slow = [...fates.map(({ pod }) => pod), ...elsewhere].filter((pod) => mayBeSlow(pod, around))
  if (slow.length === 0) return []
  const movable = podsWith(fates, 'slow')
  const wait = `wait for ${sayWorkloads(slow)}, if the log and the events show that it is still starting`
  const move = `move ${sayWorkloads(movable)} to ${around.words.anUnchanged} node, if it hangs (docs/failures.md#move-a-pod-by-hand)`
  return [{ kind: 'wait', text: wait }, ...(movable.length > 0 ? [{ kind: 'repair', text: move } as const] : [])]
}

function takeBack(staying: readonly PodFate[], left: LeftBroken): Remedy[] {
  const kept = podsWith(staying, 'data')
  const save = `save the files of ${sayWorkloads(kept)}, which noderoll has not moved back: ${WHY_IT_STAYS.data}`
  if (left.changes.every(needsNoWayBack)) return kept.length > 0 ? [{ kind: 'repair', text: save }] : []
  if (staying.length === 0) return []
  const pods = staying.map(({ pod }) => pod)
  const why = union(staying.flatMap(({ fate }) => WHY_IT_STAYS[fate] ?? [])).join('; ')
  const nodes = union(pods.flatMap(({ nodeName }) => nodeName ?? []))
  return [wayBack(`if the change has broken ${sayWorkloads(pods)} (${why})`, nodes, left)]
}

function wayBack(when: string, nodes: readonly string[], { changes }: LeftBroken): Remedy {
  if (changes.some((change) => hasWayBack(change) && !change.isUndone))
    return { ...UNDO, text: `${UNDO.text}, ${when}`, label: undefined }
  return { kind: 'repair', text: `take the change back on ${sayNames(nodes)} by hand, ${when}` }
}

/** noderoll moves no working server on a guess. `kubectl drain` has no pace, so it gets only one node. */
function forClients(left: LeftBroken): Remedy[] {
  const { judged, moved, around, pods, drain } = left
  const mayLackServer = (one: Judged): PodRecord[] =>
    failingOnUnchanged(one).filter((pod) => pod.hasStarted && !isServing(pod) && !onlyOthersRun(one.available, pod))
  const clients = judged.filter(({ id, verdict }) => verdict === 'harmed' && !moved.includes(id)).flatMap(mayLackServer)
  if (clients.length === 0 || left.changes.every(needsNoWayBack)) return []
  const when = `if ${sayWorkloads(clients)} needs a server that runs on a changed node`
  const back = wayBack(when, [...around.changed.keys()], left)
  const mayDrain = (name: string): boolean => {
    const own = pods.on(name).filter((pod) => !belongsToNode(pod) && !pod.terminating)
    return (
      own.length > 0 && own.every((pod) => isAvailable(pod, around) && mayEvict(pod, drain) && !needsCare(pod, left))
    )
  }
  const node = [...around.changed.keys()].findLast(mayDrain)
  if (back.kind === 'undo' || node === undefined) return [back]
  const erases = pods.on(node).some((pod) => pod.emptyDir && !belongsToNode(pod))
  const command = ['kubectl', 'drain', node, '--ignore-daemonsets', ...(erases ? ['--delete-emptydir-data'] : [])]
  return [{ kind: 'repair', text: `drain the changed node ${node}, ${when}`, command }]
}

/** True if a plain eviction would start a second writer, or leave a store short of more than one member. */
function needsCare(pod: PodRecord, { pods, around }: LeftBroken): boolean {
  const id = workloadOf(pod)
  if (id === null) return false
  const others = pods.of(id).filter((one) => one.uid !== pod.uid && !isFinished(one))
  const keepsWorking = (one: PodRecord): boolean => one.nodeName !== pod.nodeName && isAvailable(one, around)
  const isOnlyWriter = mayStopFirst(pod) && !others.some(isServing)
  const weakensStore = !isReplacedAtOnce(id) && !others.every(keepsWorking)
  return isOnlyWriter || weakensStore
}

function sayWorkloads(pods: readonly PodRecord[]): string {
  return sayNames([...byWorkload(pods).keys()].map(withoutKind))
}
