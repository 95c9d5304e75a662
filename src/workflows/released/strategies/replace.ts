import { uuid4 } from '@temporalio/workflow'
import type { InFleet, NodeJob } from '../../../api/activities.js'
import { failedOf } from '../../../api/failures.js'
import { type BatchNode, batchNodeName, NO_BASELINE } from '../../../core/batch.js'
import { smallerSurge } from '../../../core/strategies/replace/surge-bounds.js'
import type { Ending } from '../../outcome.js'
import { SLACK_SECONDS, step } from '../../steps.js'
import { type BatchContext, isStopping } from '../batch-context.js'
import { interruptible } from '../together.js'
import type { ActContext, Acted, Strategy } from './strategy.js'
import { takeDown } from './take-down.js'

const DELETE = { step: 'removeMachine', does: 'deletion', done: 'deleted' } as const

/**
 * Deletes the drained machine (VMSS-03). If noderoll did not add a replacement before the drain, adds one after the
 * deletion and waits until its node is Ready (VMSS-02).
 */
export const replace: Strategy = {
  prepare,
  act,
  settle: async () => ({ kind: 'broken', why: 'noderoll cannot restore a machine after its deletion has begun' }),
}

/**
 * Adds a machine, so that its node can run the pods of the old node (VMSS-03). If the provider has no capacity,
 * noderoll replaces the old node later, with a smaller surge (VMSS-11).
 */
async function prepare(node: BatchNode, context: BatchContext): Promise<Ending | null> {
  if (!node.surge) return null
  const { spec, rollout, control, failing } = context
  const job: NodeJob = { target: spec.target, rollout, token: uuid4(), node, baseline: NO_BASELINE }
  control.step(job, 'addMachine')
  const surge = () => control.position.maxSurge?.[node.pool]
  const before = surge()
  const fleet = { spec, position: control.position, running: control.running }
  const added = await interruptible(() => addMachineFor(job, fleet), {
    milliseconds: null,
    summary: '',
    cancelNow: () => isStopping(context) || surge() !== before,
  })
  if (added.kind === 'ended') return null
  control.step(job, 'left')
  if (added.kind === 'interrupted')
    return added.why === 'cancelled' ? { kind: 'cancelled', natively: true } : { kind: 'done' }
  const name = batchNodeName(node)
  const failed = failedOf(added.error, `adding a machine for ${name}`)
  const isFull = failed.type === 'CapacityUnavailable'
  // Reduce the surge only if it has not changed since noderoll began to add this machine.
  if (isFull && (surge() !== before || limitSurge(node.pool, context, failed.message))) return { kind: 'done' }
  failing.push(name)
  return {
    kind: 'failed',
    failures: [{ ...failed, node: name, step: 'addMachine', outcome: 'untouched', machine: null }],
  }
}

/** Reduces the surge of a pool. Returns false if the spec does not allow a smaller one. */
function limitSurge(pool: string, { spec, control }: BatchContext, why: string): boolean {
  const limits = spec.pools.find(({ name }) => name === pool) ?? { name: pool }
  const next = smallerSurge(limits, control.position, control.view.counts)
  if (next === null) return false
  control.limitSurge(pool, next)
  const how = next === 1 ? 'adds only one machine at a time' : 'deletes each old machine before it adds a new one'
  control.warn([`pool ${pool}: ${why}. So noderoll now ${how}`])
  return true
}

async function act(job: NodeJob, context: ActContext): Promise<Acted> {
  const removed = await takeDown(job, context, DELETE, (options, input) => step('removeMachine', options, input))
  if (removed !== 'stopped') return removed
  if (job.node.surge) return { kind: 'replaced' }
  context.enter(job, 'addMachine')
  try {
    await addMachineFor(job, context.fleet())
    return { kind: 'replaced' }
  } catch (error) {
    const failed = failedOf(error, `adding a machine for ${batchNodeName(job.node)}`)
    return { kind: 'failed', begun: 'yes', step: 'addMachine', failed }
  }
}

async function addMachineFor(job: NodeJob, fleet: InFleet): Promise<void> {
  const { machineSeconds, verifySeconds } = fleet.spec.limits
  const options = {
    summary: `replacement for ${batchNodeName(job.node)}`,
    budgetSeconds: machineSeconds + verifySeconds + SLACK_SECONDS,
  }
  await step('addMachine', options, { ...job, ...fleet })
}
