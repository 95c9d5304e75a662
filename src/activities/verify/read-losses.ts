import type { Change } from '../../core/change/change.js'
import type { Machine } from '../../core/model/machine.js'
import type { Member } from '../../core/model/member.js'
import type { NodeRecord } from '../../core/model/node.js'
import type { Offer } from '../../core/model/offer.js'
import { laterLosses, watchedNodes } from '../../core/offer/later-losses.js'
import { isLostOnPurpose, type Loss, lossesOf, type NodeNow, workloadOfLoss } from '../../core/offer/losses.js'
import { otherCause } from '../../core/offer/other-causes.js'
import { inParallel } from '../../ports/in-parallel.js'
import type { Step } from '../run/define-step.js'
import { READS_AT_ONCE, WorkloadReader } from '../workloads/workload-reader.js'

/** A search for the pods on this node finds those that have no node. */
const NO_NODE = ''

/** A node that is healthy, but offers less than before. */
export interface Diminished {
  readonly member: Member
  readonly node: NodeRecord
  readonly losses: readonly Loss[]
}

/** Finds the nodes that have lost extended resources or static pods since their verification. */
export async function lossesSinceVerification(
  reader: WorkloadReader,
  changes: readonly Change[],
  members: readonly Member[],
): Promise<Diminished[]> {
  const found = await inParallel(watchedNodes(changes, members), READS_AT_ONCE, async (watched) => {
    const { member, node, offer } = watched
    const losses = laterLosses(changes, watched, offer.staticPods?.length ? await reader.podsOn(node.name) : [])
    return losses.length === 0 ? [] : [{ member, node, losses }]
  })
  return found.flat()
}

/** Returns the losses that nobody has caused on purpose. */
export async function realLosses(
  reader: WorkloadReader,
  losses: readonly Loss[],
  offer: Offer,
  now: NodeNow,
): Promise<Loss[]> {
  const real = await inParallel(losses, READS_AT_ONCE, async (loss) => {
    const id = workloadOfLoss(loss)
    return id !== null && isLostOnPurpose(loss, await reader.workload(id), offer, now) ? [] : [loss]
  })
  return real.flat()
}

/** Returns a warning if something other than the change may keep this DaemonSet away, or null. */
export async function excuseOf(
  { connections: { cluster }, attempt: { signal } }: Step,
  reader: WorkloadReader,
  loss: Loss,
  { offer, node }: { readonly offer: Offer; readonly node: NodeRecord },
): Promise<string | null> {
  const workload = loss.kind === 'DaemonSet' ? await reader.workload(`DaemonSet ${loss.name}`) : null
  if (loss.kind !== 'DaemonSet' || workload === null) return null
  const [nodes, unscheduled] = await Promise.all([cluster.recentNodes(signal), reader.podsOn(NO_NODE)])
  const cause = otherCause(loss.daemonSet, workload, offer, { node, nodes, unscheduled })
  return cause && `noderoll did not wait for the pod of DaemonSet ${loss.name} on ${node.name}, because ${cause}`
}

/** Compares a node with the offer in its annotation `noderoll.io/attempt`. */
export async function lossesSinceMark(step: Step, node: NodeRecord, machine: Machine | null): Promise<Loss[]> {
  const offer = node.marks.attempt?.before
  if (offer === undefined) return []
  const reader = new WorkloadReader(step)
  const now = { node, machine, pods: await reader.podsOn(node.name) }
  return realLosses(reader, lossesOf(offer, now), offer, now)
}
