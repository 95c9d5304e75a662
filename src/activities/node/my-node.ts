import type { NodeJob } from '../../api/activities.ts'
import { failure, notYet } from '../../api/failures.ts'
import { TAKEOVER_SECONDS } from '../../api/timing.ts'
import { adopt, mayBeDone } from '../../core/marks/acting.ts'
import { ownMark } from '../../core/marks/transition.ts'
import type { BatchNode } from '../../core/model/batch.ts'
import type { AttemptMark } from '../../core/model/marks.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { nodeOf } from '../../core/safety/verify.ts'
import { isUpToDate, rulesOf } from '../../core/strategies/rules.ts'
import type { LeaseStep, Step } from '../run/define-step.ts'
import { waitFor } from '../run/wait.ts'
import { changeNode, nodeDeleted, unlessRefused } from './change-node.ts'

/**
 * Reads a node. Returns null for a machine without a Node. Throws if another rollout holds the Lease, if the node does
 * not belong to this batch, or if the machine already has its new settings.
 */
export async function myNode(step: LeaseStep, job: NodeJob): Promise<NodeRecord | null> {
  const { connections, attempt } = step
  const name = job.node.node
  const [node] = await Promise.all([
    name === null ? null : connections.cluster.node(name, attempt.signal),
    step.mustHoldLease(),
  ])
  if (name === null) return null
  if (node === null) throw nodeDeleted(name)
  if (mayBeDone(node, job)) {
    const machine = await connections.machines.get(job.node.machineId, attempt.signal)
    if (machine !== null && isUpToDate(machine, job.node.wants, node)) throw new AlreadyDone()
  }
  return takeOver(step, job, node)
}

/** Returns the name of the machine's Node, or null. Also finds a Node that joined after the batch was planned. */
export async function joinedNode({ connections, attempt }: Step, { node: job }: NodeJob): Promise<string | null> {
  if (job.node !== null || !rulesOf(job).hasNode(job.type)) return job.node
  return nodeOf(await connections.cluster.recentNodes(attempt.signal), job)?.name ?? null
}

/** True if the machine had no Node when the batch was planned, but has one now. This Node is not drained yet. */
export async function hasJoined({ connections, attempt }: Step, job: BatchNode): Promise<boolean> {
  if (job.node !== null || !rulesOf(job).hasNode(job.type)) return false
  return nodeOf(await connections.cluster.nodes(attempt.signal), job) !== null
}

/** Thrown to prevent a restart if the machine already has its new settings, for example after a workflow reset. */
export class AlreadyDone extends Error {}

function mustBeMine(node: NodeRecord, job: NodeJob): AttemptMark {
  const mark = ownMark(node, job)
  if ('kind' in mark) throw failure('NodeChanged', mark.why)
  return mark
}

/**
 * After a workflow reset, writes the new run id into the annotation `noderoll.io/attempt`. Then waits until no activity
 * of the earlier run can still be running (CKS-24).
 */
async function takeOver(step: LeaseStep, job: NodeJob, node: NodeRecord): Promise<NodeRecord> {
  const { connections, attempt } = step
  const { name } = node
  let takenOverAtMs = attempt.before.takenOverAtMs ?? 0
  if (mustBeMine(node, job).run !== attempt.runId) {
    // If this worker dies, the next attempt finds the annotation already written. The heartbeat details tell that
    // attempt how long it must still wait.
    attempt.note({ takenOverAtMs: Date.now() })
    await changeNode(step, name, (now) => unlessRefused(adopt(now, job, attempt.runId)))
    takenOverAtMs = Date.now()
  }
  const leftMs = takenOverAtMs + TAKEOVER_SECONDS * 1000 - Date.now()
  if (leftMs <= 0) return node
  const until = performance.now() + Math.min(leftMs, TAKEOVER_SECONDS * 1000)
  const why = [`the workflow was reset, and its earlier activities may still change ${name} for ${TAKEOVER_SECONDS} s`]
  await waitFor<true>(attempt, {
    slowestSeconds: 1,
    limit: null,
    look: async () => (performance.now() >= until ? { done: true } : { why }),
  })
  const found = await connections.cluster.node(name, attempt.signal)
  if (found === null) throw notYet('NodeChanged', `node ${name} no longer exists`, 1)
  mustBeMine(found, job)
  return found
}
