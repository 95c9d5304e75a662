import { condition } from '@temporalio/workflow'
import type { VerifyJob } from '../../api/verify-activities.js'
import { takesDown } from '../../core/batch.js'
import { NO_SETTINGS } from '../../core/model.js'
import { baselineOfNewNode, type Peers } from '../../core/new-node.js'
import { smallerSurge } from '../../core/strategies/replace/surge-bounds.js'
import type { RollingNode } from '../node/rolling-node.js'
import { asStepOf, StepFailed } from '../node/step-failed.js'
import { takeDown } from '../node/take-down.js'
import { verify } from '../node/verify.js'
import { Withdrawn } from '../rollout.js'
import { SLACK_SECONDS, step } from '../steps.js'
import type { Strategy } from './strategy.js'

/**
 * Deletes the machine, and lets its group create a new one. With surge, the new node is verified before the old node is
 * cordoned (VMSS-03). Without surge, it is added and verified after the deletion (VMSS-02).
 */
export const replace: Strategy = {
  async prepare(node) {
    node.enter('addMachine')
    await node.rollout.whileAdmitted('begin', () => readPeers(node))
    await (node.job.node.surge ? addSpare(node) : untilFirstIsVerified(node))
  },
  takeDown: (node) => takeDown(node, 'removeMachine'),
  async bringUp(node) {
    if (!node.job.node.surge) await addMachine(node)
  },
  async toVerify(node) {
    if (!takesDown(node.job.node)) return [node.check()]
    return node.job.node.surge ? [] : findSpares(node)
  },
  async compensate({ job }) {
    const deleted = 'noderoll cannot restore a machine after its deletion has begun'
    return { kind: 'broken', why: takesDown(job.node) ? deleted : 'fix the node, or change the model of its group' }
  },
}

/** If the provider has no capacity for a spare, noderoll replaces the node later, with a smaller surge (VMSS-11). */
async function addSpare(node: RollingNode): Promise<void> {
  const { rollout } = node
  const { pool, group = '' } = node.job.node
  const surge = rollout.control.position.maxSurge?.[pool]
  const isSameSurge = (): boolean => rollout.control.position.maxSurge?.[pool] === surge
  try {
    await rollout.whileAdmitted('begin', () => addMachine(node), isSameSurge)
  } catch (error) {
    const isFull = error instanceof StepFailed && error.failed.type === 'CapacityUnavailable'
    throw isFull && (!isSameSurge() || reduceSurge(node, error.message)) ? new Withdrawn(error.message) : error
  }
  await rollout.whileAdmitted('begin', async () => verify(node, await findSpares(node)))
  node.spare = rollout.spares.take(group)
}

/** A bad model must cost at most one node. So only the first node is deleted before a new node has been verified. */
async function untilFirstIsVerified({ name, job, rollout }: RollingNode): Promise<void> {
  const { machineId, group = '' } = job.node
  const { control, spares } = rollout
  const mayGo = (): boolean => spares.verifiedIn(group).length > 0 || control.running[0]?.machineId === machineId
  control.nodes.hear(name, ['the first new node must pass its verification'])
  await rollout.whileAdmitted('begin', () => condition(mayGo))
}

/** Reduces the surge of a pool. Returns false if the spec does not allow a smaller one. */
function reduceSurge({ job, rollout: { spec, control } }: RollingNode, why: string): boolean {
  const { pool } = job.node
  const limits = spec.pools.find(({ name }) => name === pool) ?? { name: pool }
  const next = smallerSurge(limits, control.position, control.view.counts)
  if (next === null) return false
  control.limitSurge(pool, next)
  const how = next === 1 ? 'adds only one machine at a time' : 'deletes each old machine before it adds a new one'
  control.warn([`pool ${pool}: ${why}. So noderoll now ${how}`])
  return true
}

async function addMachine(node: RollingNode): Promise<void> {
  const { fleet } = node.rollout
  const { machineSeconds, verifySeconds } = fleet.spec.limits
  const budgetSeconds = machineSeconds + verifySeconds + SLACK_SECONDS
  const options = { summary: `replacement for ${node.name}`, budgetSeconds }
  node.counted = (await node.run('addMachine', step('addMachine', options, { ...node.job, ...fleet }))) ?? []
}

function readPeers({ name, job, rollout: { spec, spares } }: RollingNode): Promise<Peers> {
  const { group = '' } = job.node
  const options = { summary: `the old nodes of ${group}` }
  return spares.peersOf(group, () => asStepOf(name, 'preflight', step('readPeers', options, { ...job, spec })))
}

/** Returns a verification for each new node of the group that has not passed one yet. */
async function findSpares(node: RollingNode): Promise<VerifyJob[]> {
  const { job, rollout } = node
  const peers = await readPeers(node)
  const inProgress = rollout.control.running.map(({ machineId }) => machineId)
  const known = [...rollout.spares.verifiedIn(job.node.group ?? ''), ...inProgress]
  const options = { summary: `replacement for ${node.name}` }
  const input = { ...job, spec: rollout.spec, known, counted: node.counted.filter((id) => !known.includes(id)) }
  const spares = await node.run('verify', step('findSpares', options, input))
  return spares.map(({ uid, ...spare }) => ({
    // If the model has changed again since, noderoll replaces the new machine later. It still serves as a spare.
    ...node.check({ ...NO_SETTINGS, anyModel: true }),
    node: { ...job.node, ...spare, how: 'return' },
    baseline: baselineOfNewNode(uid, peers),
    peers,
  }))
}
