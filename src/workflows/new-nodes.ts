import { uuid4 } from '@temporalio/workflow'
import type { NodeJob } from '../api/activities.ts'
import type { NewNode, VerifyJob } from '../api/verify-activities.ts'
import { baselineOfNewNode } from '../core/groups/new-node.ts'
import { type BatchNode, batchNodeName, NO_BASELINE } from '../core/model/batch.ts'
import type { Offer } from '../core/model/offer.ts'
import { NO_SETTINGS } from '../core/model/pool.ts'
import { workloadPolicy } from '../core/workloads/workload.ts'
import { asStepOf } from './node/step-failed.ts'
import { verifyNewNode } from './node/verify.ts'
import type { Rollout } from './rollout.ts'
import { SLACK_SECONDS, step } from './steps.ts'

export function readPeers({ spec, spares }: Rollout, job: NodeJob): Promise<Offer> {
  const { group = '' } = job.node
  const read = (): Promise<Offer> => step('readPeers', { summary: `the old nodes of ${group}` }, { ...job, spec })
  return spares.peersOf(group, () => asStepOf(batchNodeName(job.node), 'preflight', read()))
}

export async function checkOfNewNode(
  rollout: Rollout,
  job: NodeJob,
  { uid, mayLose = [] }: NewNode,
): Promise<VerifyJob> {
  const peers = await readPeers(rollout, job)
  // If the model has changed again since, noderoll replaces the new machine later. It still serves as a spare.
  const settings = { ...NO_SETTINGS, anyModel: true } as const
  const asked = rollout.spec.limits
  const limits = mayLose.length === 0 ? asked : { ...asked, mayLose: [...(asked.mayLose ?? []), ...mayLose] }
  return {
    ...job,
    limits,
    workloads: workloadPolicy(rollout.spec),
    settings,
    baseline: baselineOfNewNode(uid, peers),
    peers,
  }
}

/** Waits for the new nodes that no replacement has verified, such as those of a terminated rollout, and verifies them. */
export async function completeGroups(rollout: Rollout): Promise<void> {
  const { spec, id, cluster } = rollout
  const budgetSeconds = spec.limits.machineSeconds + spec.limits.verifySeconds + SLACK_SECONDS
  const completing = step('completeGroups', { summary: cluster, budgetSeconds }, { spec, rollout: id })
  await asStepOf(cluster, 'verify', completing)
  for (;;) {
    const finding = step('findUnverified', { summary: cluster }, { spec, known: rollout.spares.verified })
    const found = await asStepOf(cluster, 'verify', finding)
    if (found.length === 0) return
    const ends = await Promise.allSettled(found.map((one) => verifyOne(rollout, one.node, one)))
    for (const end of ends) if (end.status === 'rejected') throw end.reason
  }
}

async function verifyOne(rollout: Rollout, node: BatchNode, found: NewNode): Promise<void> {
  const job = { target: rollout.spec.target, rollout: rollout.id, token: uuid4(), node, baseline: NO_BASELINE }
  await verifyNewNode(rollout, await checkOfNewNode(rollout, job, found), `${batchNodeName(node)}, a new node`)
  // The group already needs this node, so no old node may count on it.
  rollout.spares.take(node.group ?? '')
}
