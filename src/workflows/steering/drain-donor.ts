import type { BatchNode } from '../../core/model/batch.ts'
import { Cohort } from '../node/cohort.ts'
import { cordon, preflight } from '../node/cordon.ts'
import { evictPods, reattachPods } from '../node/drain.ts'
import { hookAfter, hookBeforeDrain } from '../node/hooks.ts'
import { undo } from '../node/restore.ts'
import { RollingNode } from '../node/rolling-node.ts'
import { failureOf, StepFailed } from '../node/step-failed.ts'
import { type Rollout, Withdrawn } from '../rollout.ts'
import { noteWorkloads } from '../workloads/recovery.ts'
import { checkSoak } from './soak.ts'

/** Gives an empty canary pods: drains an unchanged node, and returns it to service. No node may be in progress. */
export async function drainDonor(rollout: Rollout, donor: BatchNode): Promise<void> {
  const { steering, fleet, display } = rollout
  const batch = { pool: donor.pool, type: donor.type, recovery: false, nodes: [donor] }
  const node = new RollingNode(donor, new Cohort(batch, rollout), rollout)
  node.serveAsDonor()
  display.endHold()
  steering.beginDonor(donor.pool)
  fleet.nodes.begin(batch)

  const hadItsTurn = await movePods(node)
  await undo(node, 'left')
  await hookAfter(node, 'unchanged')

  rollout.workloads.ended(node.job)
  if (node.reached !== 'nothing') steering.nodeReturned()
  steering.endDonor(hadItsTurn ? [node.name] : [])
}

/** A drain that fails is left to the soak, which finds out whether the change is the cause. */
async function movePods(node: RollingNode): Promise<boolean> {
  const { name, rollout } = node
  try {
    await preflight(node)
    await cordon(node)
    await hookBeforeDrain(node)
    await noteWorkloads(node)
    await drainOntoCanary(node)
  } catch (error) {
    if (error instanceof Withdrawn) return rollout.admits('cordon')
    const failed = failureOf(error)
    if (failed.type === 'HookFailed') rollout.fail({ ...failed, outcome: 'putBack' })
    else rollout.display.warn([`noderoll could not move all pods of ${name} to the canary: ${failed.message}`])
  }
  return true
}

async function drainOntoCanary(node: RollingNode): Promise<void> {
  const { name, rollout } = node
  const sinceMs = Date.now()
  try {
    await evictPods(node, 'donated')
  } catch (error) {
    const { soak } = rollout.steering.state
    // Check now, because the return of a detached pod removes its failing successor from the canary.
    if (soak !== null && error instanceof StepFailed && error.failed.type === 'DrainBlocked') {
      const harmed = rollout.workloads.evictedFrom(name).map(({ id }) => ({ id, why: `${id} has moved`, sinceMs }))
      await checkSoak(rollout, { ...soak, harmed })
    }
    await reattachPods(node)
    throw error
  }
}
