import type { Cordoned, RolloutActivities } from '../../api/activities.ts'
import { failure } from '../../api/failures.ts'
import { type Cordon, cordon } from '../../core/marks/cordon.ts'
import type { Refused } from '../../core/marks/transition.ts'
import { type BatchNode, NO_BASELINE, takesDown } from '../../core/model/batch.ts'
import { isBeingDeleted } from '../../core/model/machine.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { boundedOffer, type Running } from '../../core/offer/offer-of-node.ts'
import type { TooMany } from '../../core/pools/budget.ts'
import { ownSystemUuid } from '../../core/safety/verify.ts'
import { doesNotReturn, isUpToDate, rulesOf } from '../../core/strategies/rules.ts'
import { readFacts } from '../cluster/facts.ts'
import { proveHost } from '../machine/prove-host.ts'
import { allEnded, changeNode, nodeDeleted, unlessRefused, writerOf } from '../node/change-node.ts'
import { hasJoined } from '../node/my-node.ts'
import { defineStep, type LeaseStep, type Step } from '../run/define-step.ts'
import { normal } from '../run/node-events.ts'
import { readRunning } from '../verify/read-running.ts'
import { WorkloadReader } from '../workloads/workload-reader.ts'
import { readHostOffer } from './read-host-offer.ts'

type CordonInput = Parameters<RolloutActivities['cordonNodes']>[0]

/** Cordons the nodes of the batch and writes noderoll's annotations on them. Returns the earlier state of each node. */
export const cordonNodes = defineStep<'cordonNodes', 'needsLease'>(
  { does: 'cordon', refusedAs: 'NodeChanged', logAs: 'cordon' },
  async (input, step) => {
    // Read all nodes and check the Lease before the first write, because another rollout may hold the Lease now.
    const reader = new WorkloadReader(step)
    const [looks] = await Promise.all([
      Promise.all(input.batch.nodes.map((job) => look(step, job, readRunning(reader, input.spec ?? {}, job.node)))),
      step.mustHoldLease(),
    ])
    const tooMany = await countAgain(step, input, looks)
    return allEnded(
      looks.map(async (seen): Promise<Cordoned> => {
        const { machineId } = seen.job
        return tooMany?.machineIds.includes(machineId)
          ? { kind: 'later', machineId, why: tooMany.why }
          : cordonOne(step, input, seen)
      }),
    )
  },
)

type Look = Awaited<ReturnType<typeof look>>

async function look(step: Step, job: BatchNode, reading: Promise<Running>) {
  const [{ machines, cluster }, { signal }] = [step.connections, step.attempt]
  const [machine, node, nodes, pods] = await Promise.all([
    machines.get(job.machineId, signal),
    job.node === null ? null : cluster.node(job.node, signal),
    job.node === null ? [] : cluster.recentNodes(signal),
    reading,
  ])
  const running: Running = { ...pods, host: machine ? await readHostOffer(step, job, node) : undefined }
  return { job, machine, node, running, systemUuid: node === null ? null : ownSystemUuid(node, nodes) }
}

/** Checks the limits of the pool again right before the cordon. Returns the nodes that must wait, or null if none. */
async function countAgain(
  step: Step,
  { batch, token, spec, position, running }: CordonInput,
  looks: readonly Look[],
): Promise<TooMany | null> {
  const leaving = batch.nodes.filter(takesDown)
  const [first] = leaving
  if (first === undefined || batch.type !== 'worker' || spec === undefined || position === undefined) return null
  const { countsExactly, limitOf, tooMany } = rulesOf(first)
  if (!countsExactly && leaving.length + running.length === 1) return null
  const begun = looks.filter(({ node }) => node?.marks.attempt?.token === token).map(({ job }) => job.machineId)
  // Cordons take turns. With a list of its own, each of them would wait for the provider's rate limit.
  const facts = await readFacts(step, spec.pools, countsExactly ? 'now' : 'recent', 'seconds')
  const fleet = { ...facts, groups: facts.record.value.groups, running }
  return tooMany(batch, fleet, position, new Set(begun), limitOf(fleet, position, batch.pool).count)
}

async function cordonOne(step: LeaseStep, input: CordonInput, seen: Look): Promise<Cordoned> {
  const { job, machine } = seen
  const { machineId } = job
  // Another client has deleted the machine. The next steps replace it if necessary.
  const isDeleted = machine === null || (seen.node === null && isBeingDeleted(machine))
  if (doesNotReturn(job) && isDeleted) return { kind: 'cordoned', machineId, baseline: NO_BASELINE }
  if (machine === null)
    throw failure('NodeChanged', `machine ${job.machineName} no longer exists; start the rollout again`)
  // If the proof is only missing, the last check before the change waits for it.
  await proveHost(step, machine, seen.node)
  const upToDate = isUpToDate(machine, job.wants, seen.node)
  const isOurs = seen.node?.marks.attempt?.token === input.token
  // Another client started this machine after the batch was planned. Do not stop it, because its pods were not drained.
  if (job.how === 'start' && machine.power !== 'stopped' && !upToDate && !isOurs)
    return { kind: 'startedMeanwhile', machineId }
  if (takesDown(job) && (await hasJoined(step, job))) return { kind: 'startedMeanwhile', machineId }
  if (job.node === null) {
    const { host } = seen.running
    const baseline = { ...NO_BASELINE, ...(host && { before: boundedOffer({ taints: [], host }) }) }
    return upToDate ? { kind: 'upToDate', machineId } : { kind: 'cordoned', machineId, baseline }
  }
  const writer = { ...writerOf(step), token: input.token }
  const decided: Exclude<Cordon, Refused>[] = []
  const decide = (now: NodeRecord) => {
    const next = unlessRefused(cordon(now, machine, job, writer, seen.running))
    decided.push(next)
    return next
  }
  const changed = await changeNode(step, job.node, decide, seen.node)
  // If the response to the write was lost, `decide` runs again, and the node is already cordoned. Use the last decision
  // before that, because it contains the node's earlier state.
  const found = decided.findLast(({ kind }) => kind !== 'cordoned') ?? decided[0]
  if (changed === null || found === undefined) throw nodeDeleted(job.node)
  if (found.kind === 'upToDate') return { kind: 'upToDate', machineId }
  step.tell(changed.node, normal('NoderollMarked', `Cordoned for a rollout. Reason: ${job.why}`))
  return { kind: 'cordoned', machineId, baseline: { ...found.baseline, systemUuid: seen.systemUuid } }
}
