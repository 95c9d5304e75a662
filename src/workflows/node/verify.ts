import { NODE_MONITOR_SECONDS } from '../../api/timing.ts'
import type { Healthy, VerifyJob } from '../../api/verify-activities.ts'
import { batchNodeName } from '../../core/model/batch.ts'
import type { Rollout } from '../rollout.ts'
import { SLACK_SECONDS, step } from '../steps.ts'
import { markFailed } from './mark-failed.ts'
import type { RollingNode } from './rolling-node.ts'
import { asStepOf, failureOf, StepFailed } from './step-failed.ts'

/** How many times a node may change between its verification and its uncordon. */
const MOST_VERIFICATIONS = 3

/** Verifies the node itself, or the new nodes that replace it (CKS-18). */
export async function verify(node: RollingNode, checks: readonly VerifyJob[]): Promise<void> {
  if (checks.length > 0) node.enter('verify')
  const ends = await Promise.allSettled(
    checks.map((check) => (check.peers === undefined ? verifyOwn(node, check) : verifySpare(node, check))),
  )
  for (const end of ends) if (end.status === 'rejected') throw end.reason
}

/** Returns the node to service, but only in the state that has passed the verification (K3). */
export async function uncordon(node: RollingNode): Promise<void> {
  const { startupTaints } = node.rollout.spec.limits
  for (let verifications = 1; node.passed !== null; verifications++) {
    const input = { ...node.job, verified: node.passed.node, startupTaints }
    const { kind, staysCordoned } = await node.run('uncordon', step('uncordonNode', { summary: node.name }, input))
    if (staysCordoned) node.rollout.display.warn([staysCordoned])
    if (kind === 'done') return
    if (verifications === MOST_VERIFICATIONS) {
      const why = `${node.name} passed all checks ${verifications} times, but failed again each time; set a longer verify.settle`
      throw node.failure('verify', 'VerifyFailed', why)
    }
    await verify(node, [node.passed.check])
  }
}

async function verifyOwn(node: RollingNode, check: VerifyJob): Promise<void> {
  const healthy = await verifyHealth(node.rollout, check, node.name)
  node.rollout.change.keepOffer(check, healthy)
  node.pass(check, healthy.node)
}

async function verifySpare(node: RollingNode, spare: VerifyJob): Promise<void> {
  const summary = `${batchNodeName(spare.node)}, the replacement for ${node.name}`
  await verifyNewNode(node.rollout, spare, summary).catch((error: unknown) => {
    if (!(error instanceof StepFailed)) throw error
    throw node.failure('verify', 'VerifyFailed', `the new node for ${node.name} did not pass the checks`)
  })
}

/** A new node that fails is cordoned and marked, so that it gets no more pods and no later rollout counts on it. */
export function verifyNewNode(rollout: Rollout, check: VerifyJob, summary: string): Promise<void> {
  return rollout.spares.verifyOnce(check, () =>
    verifyHealth(rollout, check, summary).catch(async (error: unknown) => {
      await markFailed(rollout, check, failureOf(error))
      throw error
    }),
  )
}

async function verifyHealth(rollout: Rollout, check: VerifyJob, summary: string): Promise<Healthy> {
  const { verifySeconds, settleSeconds } = check.limits
  const reportSeconds = check.needsKubeletReport ? NODE_MONITOR_SECONDS : 0
  const options = { summary, budgetSeconds: verifySeconds + reportSeconds + settleSeconds + SLACK_SECONDS }
  const input: VerifyJob = rollout.spec.job?.undo ? { ...check, isUndo: true } : check
  const healthy = await asStepOf(batchNodeName(check.node), 'verify', step('verifyHealth', options, input))
  rollout.display.warn(healthy.warnings)
  if (healthy.test) rollout.display.tests.verified(batchNodeName(check.node), healthy.test)
  return healthy
}
