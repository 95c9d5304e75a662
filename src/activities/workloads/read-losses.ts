import { laterCrashes, laterFaults, watchedNodes } from '../../core/change/later-faults.ts'
import { owedByHost } from '../../core/change/owed-offers.ts'
import { reachedBy } from '../../core/cluster/reach.ts'
import { type Change, union } from '../../core/model/change.ts'
import type { Machine } from '../../core/model/machine.ts'
import type { Member } from '../../core/model/member.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import type { HostOffer, Offer } from '../../core/model/offer.ts'
import type { WorkloadPolicy } from '../../core/model/spec.ts'
import type { Fault } from '../../core/offer/faults.ts'
import { lossesOfHost, servicesOf } from '../../core/offer/host-offer.ts'
import { isLostOnPurpose, type Loss, lossesOf, type NodeNow, workloadOfLoss } from '../../core/offer/losses.ts'
import { timingOf } from '../../core/workloads/pod-health.ts'
import { DEFAULT_POLICY } from '../../core/workloads/workload.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { capabilityOf } from '../../ports/machines.ts'
import type { Step } from '../run/define-step.ts'
import { READS_AT_ONCE, WorkloadReader } from './workload-reader.ts'

/** A node that is Ready, but offers less than before. */
export interface Diminished {
  readonly member: Member
  readonly node: NodeRecord
  readonly losses: readonly Loss[]
}

interface Degraded {
  readonly member: Member
  /** The Node, or a host that has none. */
  readonly node: { readonly name: string }
  readonly losses: readonly Fault[]
}

/** Finds the nodes that have become unhealthy, or have lost a part of their offer, since their verification. */
export async function lossesSinceVerification(
  reader: WorkloadReader,
  changes: readonly Change[],
  members: readonly Member[],
  policy: WorkloadPolicy = DEFAULT_POLICY,
): Promise<Degraded[]> {
  const found = await inParallel(watchedNodes(changes, members), READS_AT_ONCE, async (watched) => {
    const { member, node, offer } = watched
    const pods = offer.staticPods?.length ? await reader.podsOn(node.name) : []
    const crashes = laterCrashes(changes, watched, pods, { ...timingOf(policy), nowMs: reader.nowMs })
    const others = laterFaults(changes, watched, pods).filter(({ name }) => !crashes.some((one) => one.name === name))
    const losses = [...others, ...crashes]
    return losses.length === 0 ? [] : [{ member, node, losses }]
  })
  const touched = union(changes.flatMap((change) => reachedBy(change, members, 'touched')))
  const ofHosts = await inParallel(touched, READS_AT_ONCE, async (member) => {
    const losses = await readHostLosses(reader.step, member.machine, owedByHost(changes, member.machine.id))
    return losses.length === 0 ? [] : [{ member, node: member.machine, losses }]
  })
  return [...found.flat(), ...ofHosts.flat()]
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

/** Compares a node with the offer in its annotation `noderoll.io/attempt`. */
export async function lossesSinceMark(step: Step, node: NodeRecord, machine: Machine | null): Promise<Loss[]> {
  const offer = node.marks.attempt?.before
  if (offer === undefined) return []
  const reader = new WorkloadReader(step)
  const now = { node, machine, pods: await reader.podsOn(node.name) }
  const losses = [...lossesOf(offer, now), ...(await readHostLosses(step, machine, offer.host))]
  return realLosses(reader, losses, offer, now)
}

/** Returns the services and mounts that a host lacks. Other checks report a host that does not answer. */
export async function readHostLosses(step: Step, machine: Machine | null, offer?: HostOffer): Promise<Loss[]> {
  if (offer === undefined || machine?.host === undefined || machine.power !== 'running') return []
  const os = capabilityOf(step.connections.machines, 'os')
  return lossesOfHost(offer, await os.hostState(machine.id, servicesOf(offer), step.attempt.signal))
}
