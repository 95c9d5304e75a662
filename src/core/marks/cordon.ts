import { withWhatItOwes } from '../change/owed-offers.ts'
import type { Baseline, BatchNode } from '../model/batch.ts'
import type { Machine } from '../model/machine.ts'
import { baselineBootId, isMarked } from '../model/marks.ts'
import type { NodeChange, NodeRecord } from '../model/node.ts'
import { offerBefore, offerOf, type Running } from '../offer/offer-of-node.ts'
import { bootedSince } from '../safety/recovery.ts'
import { isUpToDate } from '../strategies/rules.ts'
import { additions, NOTHING_ADDED } from './additions.ts'
import { attemptAnnotation, MARK_KEYS, ownCordonMark } from './marks.ts'
import { NOTHING, type Refused, refuseAnotherMachine, type Transition, type Writer } from './transition.ts'

export type Cordon =
  | { readonly kind: 'change'; readonly change: NodeChange; readonly baseline: Baseline }
  /** An earlier attempt of this run has cordoned the node. */
  | { readonly kind: 'cordoned'; readonly baseline: Baseline }
  /** The node needs no change, for example because this batch runs again after a workflow reset (CKS-24). */
  | { readonly kind: 'upToDate' }
  | Refused

/** Cordons a node and adds noderoll's annotations in the same patch (CKS-15). */
export function cordon(
  node: NodeRecord,
  machine: Machine,
  job: BatchNode,
  writer: Writer & { readonly token: string },
  running: Running,
): Cordon {
  const another = refuseAnotherMachine(node, job)
  if (another !== null) return another
  const { bootId, uid, unschedulable, marks } = node
  const { attempt } = marks
  const isOurs = attempt?.token === writer.token
  const wasMarked = isMarked(marks)
  const earlier = attempt?.added ?? null
  // If noderoll only uncordons the node (`return`), the machine keeps running. So do not remove the node from
  // load balancers, and do not protect it from autoscalers.
  const goesDown = job.how !== 'return'
  const { added, values } = goesDown
    ? additions(node, earlier)
    : { added: earlier ?? NOTHING_ADDED, values: NOTHING_ADDED }
  const before = offerBefore(node, withWhatItOwes(offerOf(node, machine, running), job.owes))
  const outSince = unschedulable ? (attempt?.outSince ?? attempt?.at) : undefined
  const baseline: Baseline = {
    uid,
    added,
    before,
    ephemeralStorageKiB: node.ephemeralStorageKiB,
    bootId: goesDown ? bootId : baselineBootId(marks),
    cordonedByOthers: unschedulable && marks.bootId === null,
    foundMarked: wasMarked && !isOurs,
    expectNewBoot: goesDown || bootedSince(node),
    outSince: outSince ?? writer.at,
    ...(node.kernel && !(wasMarked && bootedSince(node)) && { kernel: node.kernel }),
  }
  if (isOurs && attempt.run === writer.run) return { kind: 'cordoned', baseline }
  if (!wasMarked && isUpToDate(machine, job.wants, node)) return { kind: 'upToDate' }
  if (job.how === 'roll' && bootId === null && job.strategy !== 'drain') {
    const why = `the boot id of node ${node.name} is missing or not unique, so noderoll could not detect a restart`
    return { kind: 'refused', why: `${why}; check status.nodeInfo.bootID of the node` }
  }
  const mark = {
    ...writer,
    uid,
    added,
    before,
    // Keep the boot id that an earlier rollout stored, so that the final cleanup can detect a restart (CKS-21).
    bootId: wasMarked ? (attempt?.bootId ?? null) : bootId,
    foundMarked: isOurs ? (attempt.foundMarked ?? false) : wasMarked,
    ...(outSince && { outSince }),
  }
  const written = { ...ownCordonMark(node, bootId), [MARK_KEYS.attempt]: attemptAnnotation(mark) }
  // A running node stays in its load balancers for now. `added` already names the label that its drain will set.
  const change = { labels: job.how === 'roll' ? {} : values.labels, annotations: { ...values.annotations, ...written } }
  return {
    kind: 'change',
    baseline,
    change: goesDown && !unschedulable ? { unschedulable: true, ...change } : change,
  }
}

/** If another client uncordoned a node of this batch, cordons it again, so that no new pods start there (B03). */
export function cordonAgain(node: NodeRecord, token: string): Transition {
  const { attempt } = node.marks
  if (node.unschedulable || attempt?.token !== token) return NOTHING
  // Also write the boot id annotation, because noderoll later uncordons only nodes that have it.
  const annotations = ownCordonMark(node, attempt.bootId)
  return { kind: 'change', change: { unschedulable: true, annotations } }
}
