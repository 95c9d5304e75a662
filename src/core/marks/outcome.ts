import type { Baseline, BatchJob } from '../model/batch.ts'
import { type Added, type FailureMark, isMarked } from '../model/marks.ts'
import type { NodeRecord } from '../model/node.ts'
import { whyUnfitForPods } from '../safety/fit-for-pods.ts'
import { additions, NOTHING_ADDED } from './additions.ts'
import { cordonAgain } from './cordon.ts'
import { attemptAnnotation, clearMarksChange, failureAnnotation, MARK_KEYS, ownCordonMark } from './marks.ts'
import { LONGEST_REASON, NOTHING, refuseAnotherMachine, type Transition, type Writer } from './transition.ts'

/** Keeps a node cordoned until it is verified, even if a client uncordons it or its Node is created again (B11). */
export function keepCordoned(node: NodeRecord, job: BatchJob, writer: Writer): Transition {
  if (job.node.how === 'return') return NOTHING
  if (node.marks.attempt !== null) return cordonAgain(node, job.token)
  const isNew = node.uid !== job.baseline.uid
  // After a workflow reset, this step runs again. The node may then already be back in service.
  if (!isNew && !isMarked(node.marks)) return NOTHING
  const { added, values } = additions(node, isNew ? null : (job.baseline.added ?? null))
  const annotations = { ...values.annotations, ...marksAgain(node, job, writer, added) }
  return { kind: 'change', change: { unschedulable: true, labels: values.labels, annotations } }
}

/** Removes noderoll's annotations from a verified node. Uncordons it, unless another client cordoned it (K3). */
export function returnToService(
  node: NodeRecord,
  { token, baseline }: BatchJob,
  verifiedBootId: string | null,
  startupTaints: readonly string[] | undefined,
  labels?: NodeRecord['labels'],
): Transition | { readonly kind: 'notReady' } {
  const { attempt } = node.marks
  if (attempt !== null && attempt.token !== token) {
    const why = `another rollout is changing node ${node.name}, so this rollout did not uncordon it`
    return { kind: 'refused', why }
  }
  // Check again: since its verification, the node may have restarted, become not Ready or received a taint.
  const isFit = whyUnfitForPods(node, null, baseline.before, startupTaints).length === 0
  if (node.ready !== 'ready' || node.bootId !== verifiedBootId || !isFit) return { kind: 'notReady' }
  if (!isMarked(node.marks)) return NOTHING
  const change = clearMarksChange(node)
  return { kind: 'change', change: labels ? { ...change, labels: { ...change.labels, ...labels } } : change }
}

/** Cordons a node whose change has failed, and records the step, the reason and the state of the machine (K2). */
export function markFailed(
  node: NodeRecord,
  job: BatchJob,
  failed: Pick<FailureMark, 'step' | 'reason' | 'machine'>,
  writer: Writer,
): Transition {
  const { attempt, failure } = node.marks
  const another = refuseAnotherMachine(node, job.node)
  if (another !== null) return another
  if (attempt !== null && attempt.token !== job.token) return NOTHING
  const reason = failed.reason.slice(0, LONGEST_REASON)
  const isWritten = failure?.step === failed.step && failure.reason === reason && failure.machine === failed.machine
  if (isWritten && node.unschedulable) return NOTHING
  // Store which labels noderoll added, to remove them later. One of them excludes the node from load balancers.
  const added = (!isRecreated(node, job.baseline) && job.baseline.added) || NOTHING_ADDED
  const marks = attempt === null ? marksAgain(node, job, writer, added) : ownCordonMark(node, attempt.bootId)
  const annotations = { ...marks, [MARK_KEYS.failure]: failureAnnotation({ ...failed, ...writer, reason }) }
  return { kind: 'change', change: { unschedulable: true, annotations } }
}

/** True if the Node object was deleted and created again since noderoll cordoned it. */
export function isRecreated(node: NodeRecord, { uid }: Baseline): boolean {
  return uid !== null && node.uid !== uid
}

/** Returns noderoll's annotations for a node that has lost them, for example because its Node was created again. */
function marksAgain(
  node: NodeRecord,
  { token, baseline }: BatchJob,
  writer: Writer,
  added: Added,
): Readonly<Record<string, string>> {
  const { bootId, before, uid } = baseline
  // If `uid` is null, the machine had no Node when the batch began, so noderoll did not cordon its current Node.
  const cordonedByOthers = baseline.cordonedByOthers || uid === null
  const isForeign = cordonedByOthers && (node.unschedulable || isRecreated(node, baseline))
  return {
    [MARK_KEYS.attempt]: attemptAnnotation({ ...writer, token, bootId, uid: node.uid, added, before }),
    ...ownCordonMark({ marks: node.marks, unschedulable: isForeign }, bootId),
  }
}
