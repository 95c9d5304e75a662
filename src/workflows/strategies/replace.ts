import { condition } from '@temporalio/workflow'
import type { VerifyJob } from '../../api/verify-activities.ts'
import { takesDown } from '../../core/model/batch.ts'
import { overLimits } from '../../core/pools/worker-limit.ts'
import { smallerSurge } from '../../core/strategies/replace/surge-bounds.ts'
import { checkOfNewNode, readPeers } from '../new-nodes.ts'
import type { RollingNode } from '../node/rolling-node.ts'
import { StepFailed } from '../node/step-failed.ts'
import { takeDown } from '../node/take-down.ts'
import { takeTurnAfter } from '../node/take-turn.ts'
import { verify } from '../node/verify.ts'
import { Withdrawn } from '../rollout.ts'
import { SLACK_SECONDS, step } from '../steps.ts'
import type { Strategy } from './strategy.ts'

/**
 * Deletes the machine, and lets its group create a new one. With surge, the new node is verified before the old node is
 * cordoned (VMSS-03). Without surge, it is added and verified after the deletion (VMSS-02).
 */
export const replace: Strategy = {
  prepare: (node) =>
    takeTurnAfter(node, async () => {
      node.enter('addMachine')
      await node.rollout.whileAdmitted('begin', () => readPeers(node.rollout, node.job))
      await (node.job.node.surge ? addSpare(node) : untilFirstIsVerified(node))
    }),
  takeDown: (node) => takeDown(node, 'removeMachine'),
  async bringUp(node) {
    if (!node.job.node.surge) node.countOn(await addVerifiedNode(node))
  },
  async toVerify(node) {
    if (takesDown(node.job.node)) return []
    return [{ ...node.check(), formerPeers: await readPeers(node.rollout, node.job) }]
  },
  async compensate({ job }) {
    const deleted = 'noderoll cannot restore a machine after its deletion has begun'
    return { kind: 'broken', why: takesDown(job.node) ? deleted : 'fix the node, or change the model of its group' }
  },
}

/** If the provider has no capacity for a spare, noderoll replaces the node later, with a smaller surge (VMSS-11). */
async function addSpare(node: RollingNode): Promise<void> {
  const { rollout } = node
  const { pool } = node.job.node
  const surge = rollout.fleet.position.maxSurge?.[pool]
  const isSameSurge = (): boolean => rollout.fleet.position.maxSurge?.[pool] === surge
  try {
    node.countOn(await rollout.whileAdmitted('begin', () => addVerifiedNode(node), isSameSurge))
  } catch (error) {
    const isFull = error instanceof StepFailed && error.failed.type === 'CapacityUnavailable'
    throw isFull && (!isSameSurge() || reduceSurge(node, error.message)) ? new Withdrawn(error.message) : error
  }
}

/** A bad model must cost at most one node. So only the first node is deleted before a new node has been verified. */
async function untilFirstIsVerified({ name, job, rollout }: RollingNode): Promise<void> {
  const { machineId, group = '' } = job.node
  const { fleet, spares } = rollout
  const mayGo = (): boolean => spares.verifiedIn(group).length > 0 || fleet.nodes.running[0]?.machineId === machineId
  fleet.nodes.hear(name, ['the first new node must pass its verification'])
  await rollout.whileAdmitted('begin', () => condition(mayGo))
}

/** Reduces the surge of a pool. Returns false if the spec does not allow a smaller one. */
function reduceSurge({ job, rollout: { spec, fleet, display } }: RollingNode, why: string): boolean {
  const { pool } = job.node
  const written = spec.pools.find(({ name }) => name === pool)?.limits
  const limits = spec.workerLimit ? overLimits(written, spec.workerLimit) : written
  const next = smallerSurge({ name: pool, ...(limits && { limits }) }, fleet.position, fleet.view.counts)
  if (next === null) return false
  fleet.limitSurge(pool, next)
  const how = next === 1 ? 'adds only one machine at a time' : 'deletes each old machine before it adds a new one'
  display.warn([`pool ${pool}: ${why}. So noderoll now ${how}`])
  return true
}

/** Waits for a new node that no other old node has taken, and verifies it. There is none if the group needs none. */
function addVerifiedNode(node: RollingNode): Promise<VerifyJob | undefined> {
  const { spares } = node.rollout
  return spares.inQueue(node.job.node, async () => {
    for (;;) {
      const counted = (await addMachine(node)) ?? []
      await verify(node, await findSpares(node, counted))
      const spare = spares.take(node.job.node.group ?? '')
      if (spare !== undefined || counted.length === 0) return spare
    }
  })
}

function addMachine(node: RollingNode): Promise<readonly string[] | undefined> {
  const { inFleet: fleet, spares } = node.rollout
  const { machineSeconds, verifySeconds } = fleet.spec.limits
  const budgetSeconds = machineSeconds + verifySeconds + SLACK_SECONDS
  const options = { summary: `replacement for ${node.name}`, budgetSeconds }
  const input = { ...node.job, ...fleet, turn: spares.turnOf(node.job.node) }
  return node.run('addMachine', step('addMachine', options, input))
}

/** Returns a verification for each new node of the group that has not passed one yet. */
async function findSpares(node: RollingNode, counted: readonly string[]): Promise<VerifyJob[]> {
  const { job, rollout } = node
  const inProgress = rollout.fleet.nodes.running.map(({ machineId }) => machineId)
  const known = [...rollout.spares.verifiedIn(job.node.group ?? ''), ...inProgress]
  const options = { summary: `replacement for ${node.name}` }
  const spares = await node.run('verify', step('findSpares', options, { ...job, spec: rollout.spec, known, counted }))
  return Promise.all(
    spares.map(({ uid, mayLose, ...spare }) =>
      checkOfNewNode(rollout, { ...job, node: { ...job.node, ...spare, how: 'return' } }, { uid, mayLose }),
    ),
  )
}
