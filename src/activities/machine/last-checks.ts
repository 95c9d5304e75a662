import type { RolloutActivities } from '../../api/activities.ts'
import { failure } from '../../api/failures.ts'
import { FOR_REFUSED_PODS } from '../../core/drain/phase.ts'
import { sayFinding } from '../../core/findings/finding.ts'
import { serverName } from '../../core/model/batch.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { podName } from '../../core/model/pods.ts'
import { isUnsure, quorumHoldups } from '../../core/safety/preflight.ts'
import { isUpToDate } from '../../core/strategies/rules.ts'
import { providerIsBusy } from '../cluster/this-cluster.ts'
import { mustLoseNoData } from '../data/data-loss.ts'
import { toBeGone } from '../drain/pods-left.ts'
import { AlreadyDone, myNode } from '../node/my-node.ts'
import { preflightFacts } from '../preflight/preflight-batch.ts'
import type { LeaseStep, Step } from '../run/define-step.ts'
import { normal, warning } from '../run/node-events.ts'
import type { Seen } from '../run/wait.ts'
import { proveHost } from './prove-host.ts'

export type TakeDownInput = Parameters<RolloutActivities['stopMachine']>[0]

/** Thrown if the node is no longer drained: another client uncordoned it, or new pods run on it. */
export class NotDrained extends Error {}

/** If etcd or an API server does not respond, noderoll repeats the quorum check for up to this time. */
const UNSURE_MS = 15_000

/** Returns a function that checks whether the machine can stop safely. It returns the node, or the reasons to wait. */
export function safetyCheck(input: TakeDownInput): (step: LeaseStep) => Promise<Seen<NodeRecord | null>> {
  let unsureSince: number | null = null
  return async (step) => {
    const { type, pool, how } = input.node
    // This read can wait for the provider's rate limit, so the check of the Lease must come after it.
    if (how === 'roll') await mustBeOnlyOperation(step)
    const node = await myNode(step, input)
    if (how !== 'roll') {
      if (await isDone(step, input)) throw new AlreadyDone()
      // Do not stop this machine, because its pods have not been drained.
      throw failure(
        'NodeChanged',
        'the machine was off when the batch was planned, but another client has started it since. Start the rollout again',
      )
    }
    const { machines } = step.connections
    const host =
      node === null || machines.os === undefined ? null : await machines.get(input.node.machineId, step.attempt.signal)
    const unproven = await proveHost(step, host, node)
    if (unproven.length > 0) return { why: unproven }
    if (node !== null) await mustBeEmpty(step, input, node)
    await mustLoseNoData(step, input)
    if (type === 'worker') return { done: node }
    await handOverLeadership(step, input)
    // noderoll may stop the other nodes of the batch at the same time, so treat them as down.
    const others = (input.node.besides ?? []).map((machineName) => ({ ...input.node, node: null, machineName }))
    const batch = { pool, type, recovery: false, nodes: [input.node, ...others] }
    const facts = await preflightFacts(step, input.spec, batch)
    const why = quorumHoldups(batch.nodes, facts)
    if (why.length === 0) return { done: node }
    unsureSince ??= performance.now()
    // A retry can follow a restart of this very machine, from which etcd and the API servers must recover first.
    const mayPass = isUnsure(facts) || !step.attempt.isFirst
    if (mayPass && performance.now() - unsureSince < UNSURE_MS) return { why }
    throw failure('PreflightFailed', why.join('; '))
  }
}

/**
 * Moves the etcd leadership to another member before the leader's machine stops. Otherwise, an election would block
 * writes for a second or more. If this fails, noderoll stops the machine anyway.
 */
async function handOverLeadership(step: Step, { node, baseline }: TakeDownInput): Promise<void> {
  const { controlPlane } = step.connections
  if (!node.etcdMember || controlPlane === null) return
  const name = serverName(node)
  const handed = await controlPlane.handOverFrom(name, step.attempt.signal)
  if (handed.kind === 'notLeading') return
  const failed = `noderoll could not move the etcd leadership away from ${name}`
  const event =
    handed.kind === 'handedOver'
      ? normal('LeadershipHandedOver', `${handed.to} is now the etcd leader`)
      : warning('LeadershipNotHandedOver', `${failed}: ${handed.why}`)
  step.tell({ name: node.node, uid: baseline.uid }, event)
}

export async function mustBeEmpty(
  { connections, attempt }: Step,
  { spec, node: { keepsPods } }: TakeDownInput,
  node: NodeRecord,
): Promise<void> {
  if (keepsPods) return
  if (!node.unschedulable) throw new NotDrained(`another client uncordoned node ${node.name} after its drain`)
  const { evict, wait, refused } = await toBeGone(connections.cluster, node, spec.drain, attempt)
  if (refused.length > 0) throw failure('DrainRefused', refused.join('; '), { remedies: FOR_REFUSED_PODS })
  const pods = [...evict, ...wait].map(({ pod }) => podName(pod))
  if (pods.length > 0) throw new NotDrained(`new pods started on node ${node.name} after its drain: ${pods.join(', ')}`)
}

/** True if the machine is running with the configured settings, so there is no need to stop it. */
export async function isDone({ connections, attempt }: Step, { node }: TakeDownInput): Promise<boolean> {
  const machine = await connections.machines.get(node.machineId, attempt.signal)
  return machine !== null && isUpToDate(machine, node.wants)
}

/**
 * Throws if the provider began an operation, such as an upgrade, during the drain (CKS-02). Does not wait, because this
 * operation takes other nodes down, and their pods need the drained node.
 */
export async function mustBeOnlyOperation({ connections, attempt }: Step): Promise<void> {
  const operation = await connections.machines.clusterOperation(attempt.signal)
  if (operation !== null) throw failure('PreflightFailed', sayFinding(providerIsBusy(operation)))
}
