import { log } from '@temporalio/activity'
import { TemporalFailure } from '@temporalio/common'
import type { RolloutActivities, Stopped } from '../../api/activities.js'
import { failure } from '../../api/failures.js'
import { batchNodeName, sayTooLate, serverName } from '../../core/batch.js'
import { removeActing, writeActing } from '../../core/marks/acting.js'
import type { NodeRecord } from '../../core/model.js'
import { podName } from '../../core/pods.js'
import { isUnsure, quorumHoldups } from '../../core/preflight.js'
import { isUpToDate } from '../../core/strategies/rules.js'
import { isNotAccepted, portErrorKind } from '../../ports/errors.js'
import { restartable } from '../../ports/machines.js'
import { preflightFacts } from '../batch/preflight-batch.js'
import { mustLoseNoData } from '../data/data-loss.js'
import { toBeGone } from '../drain/pods-left.js'
import { changeNode, unlessRefused, writerOf } from '../node/change-node.js'
import { AlreadyDone, myNode } from '../node/my-node.js'
import { normal, warning } from '../node/node-events.js'
import type { Attempt } from '../run/attempt.js'
import { defineStep, type LeaseStep, type Step } from '../run/define-step.js'
import type { Seen } from '../run/wait.js'
import { admissionCheck, NotAdmitted } from './ask-admission.js'
import { mustBeOnlyOperation } from './cluster-operation.js'
import { ensureMachine } from './machine-act.js'

type StopInput = Parameters<RolloutActivities['stopMachine']>[0]

/**
 * Stops the machine (CKS-15, CKS-17). Checks before each stop request that the stop is safe. Before the first request,
 * writes the annotation `noderoll.io/acting`, which records that noderoll may have changed the machine.
 *
 * After the stop, this activity does not use Kubernetes, because the API server may run on this machine.
 */
export const stopMachine = defineStep<'stopMachine', 'needsLease'>(
  {
    does: 'stop',
    refusedAs: 'MachineFailed',
    logAs: 'stop',
    events: {
      began: () => normal('NoderollStopping', 'Checking once more that the stop is safe, then stopping the machine'),
      ended: (stopped) => {
        if (stopped.kind === 'notDrained') return warning('NoderollNotDrained', stopped.why)
        return stopped.kind === 'stopped' ? normal('NoderollStopped', 'The machine is off') : null
      },
      failedAs: 'NoderollStopFailed',
    },
  },
  async (input, step) => {
    const { node, spec } = input
    if (node.node === null && (await isDone(step, input))) return { kind: 'alreadyDone' }
    // A machine that is already off gets no safety check, but a reimage still erases its disk.
    if (node.how === 'start' || step.attempt.isFirst) await mustLoseNoData(step, input)
    const check = safetyCheck(input)
    const askAdmission = admissionCheck(input)
    let isMarked = false
    let wasSeenOff = false
    // True while it is certain that the provider accepted no stop request. Starts as false in a retry, because an
    // earlier attempt may have sent a request.
    let isUntouched = step.attempt.isFirst
    try {
      await ensureMachine(step, node, {
        act: 'stop',
        does: `stop ${batchNodeName(node)}`,
        done: ({ power }) => power === 'stopped',
        ready: ({ power }) => power === 'running',
        send: async (signal) => {
          const wasUntouched = isUntouched
          isUntouched = false
          try {
            return await restartable(step.connections.machines).stop(node.machineId, signal)
          } catch (error) {
            isUntouched = wasUntouched && isNotAccepted(error)
            throw error
          }
        },
        // If the machine is already off or stopping, noderoll never calls `before`. So write the annotation
        // `noderoll.io/acting` here.
        seen: async ({ power }, attempt) => {
          if (isMarked || wasSeenOff || (power !== 'stopped' && power !== 'stopping')) return
          wasSeenOff = true
          isUntouched = false
          await markOffMachine({ ...step, attempt }, input)
        },
        before: async (attempt) => {
          const now = { ...step, attempt }
          const seen = await check(now)
          if ('why' in seen) return seen.why
          const unknown = await askAdmission(attempt)
          if (unknown.length > 0) return unknown
          mustHaveTime(input, attempt)
          if (!isMarked) isUntouched = await markActing(now, input, seen.done, true)
          isMarked = true
          return []
        },
        isUntouched: () => isUntouched,
        withinSeconds: spec.limits.machineSeconds,
      })
    } catch (error) {
      if (isMarked && isUntouched && !(error instanceof AlreadyDone)) await takeBackActing(step, input)
      return whyNotStopped(error)
    }
    return { kind: 'stopped' }
  },
)

/** True if the machine is running with the configured settings, so there is no need to stop it. */
async function isDone({ connections, attempt }: Step, { node }: StopInput): Promise<boolean> {
  const machine = await connections.machines.get(node.machineId, attempt.signal)
  return machine !== null && isUpToDate(machine, node.wants)
}

/** Thrown if the node is no longer drained: another client uncordoned it, or new pods run on it. */
class NotDrained extends Error {}

/** Converts the errors `AlreadyDone`, `NotDrained` and `NotAdmitted` to the result of the step. Throws all others. */
export function whyNotStopped(error: unknown): Stopped {
  if (error instanceof AlreadyDone) return { kind: 'alreadyDone' }
  if (error instanceof NotDrained) return { kind: 'notDrained', why: error.message }
  if (error instanceof NotAdmitted) return { kind: 'notAdmitted', why: error.message }
  throw error
}

/**
 * Writes the annotation `noderoll.io/acting` if the machine is already off or stopping. If Kubernetes does not respond,
 * continues without the annotation, because an error would leave the machine off.
 */
async function markOffMachine(step: LeaseStep, input: StopInput): Promise<void> {
  try {
    await markActing(step, input, await myNode(step, input), false)
  } catch (error) {
    const kind = portErrorKind(error)
    const isOurs = input.node.how === 'roll' && (kind !== null || error instanceof TemporalFailure)
    if (kind !== 'unreachable' && !isOurs) throw error
    log.warn('Could not write the annotation noderoll.io/acting, continuing without it', {
      node: batchNodeName(input.node),
      reason: String(error),
    })
  }
}

/** If etcd or an API server does not respond, noderoll repeats the quorum check for up to this time. */
const UNSURE_MS = 15_000

/** Returns a function that checks whether the machine can stop safely. It returns the node, or the reasons to wait. */
export function safetyCheck(input: StopInput): (step: LeaseStep) => Promise<Seen<NodeRecord | null>> {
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
async function handOverLeadership(step: Step, { node, baseline }: StopInput): Promise<void> {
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
  { spec, node: { keepsPods } }: StopInput,
  node: NodeRecord,
): Promise<void> {
  if (keepsPods) return
  if (!node.unschedulable) throw new NotDrained(`another client uncordoned node ${node.name} after its drain`)
  const { evict, wait, refused } = await toBeGone(connections.cluster, node, spec.drain, attempt)
  if (refused.length > 0) throw failure('DrainRefused', refused.join('; '))
  const pods = [...evict, ...wait].map(({ pod }) => podName(pod))
  if (pods.length > 0) throw new NotDrained(`new pods started on node ${node.name} after its drain: ${pods.join(', ')}`)
}

/** Throws if the batch has too little time left to change a machine (CKS-19). */
export function mustHaveTime({ notAfterSeconds, spec }: StopInput, attempt: Attempt): void {
  const secondsToBegin = notAfterSeconds - attempt.sinceScheduledMs() / 1000
  if (secondsToBegin >= 0) return
  const why = sayTooLate(secondsToBegin, spec.limits.changeReserveSeconds)
  throw failure('BatchTimedOut', `${why}, so noderoll did not stop the machine. Start the rollout again`)
}

/**
 * Writes the annotation `noderoll.io/acting`. Returns false if an earlier attempt may have stopped the machine.
 *
 * The caller must read the Node (`found`) first and the pods second. In the other order, noderoll could miss pods that
 * start between the two reads.
 */
export async function markActing(
  step: LeaseStep,
  input: StopInput,
  found: NodeRecord | null,
  isDrained: boolean,
): Promise<boolean> {
  const name = input.node.node
  if (name === null) return step.attempt.isFirst
  const decide = (node: NodeRecord) => {
    const next = writeActing(node, input, writerOf(step), isDrained)
    if (next.kind === 'notDrained') throw new NotDrained(next.why)
    return unlessRefused(next)
  }
  const marked = await changeNode(step, name, decide, found)
  return marked?.decision.kind !== 'nothing'
}

/** Removes `noderoll.io/acting` after the provider refused the stop, so that noderoll can restore the node (K1). */
export async function takeBackActing(step: LeaseStep, input: StopInput): Promise<void> {
  const { node: name } = input.node
  if (name === null || step.attempt.signal.aborted) return
  try {
    await changeNode(step, name, (node) => unlessRefused(removeActing(node, input.token)))
  } catch (error) {
    log.warn('Could not remove the annotation noderoll.io/acting', { node: name, reason: String(error) })
  }
}
