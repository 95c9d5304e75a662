import type { Undone } from '../../api/activities.ts'
import { failedOf } from '../../api/failures.ts'
import { takesDown } from '../../core/model/batch.ts'
import type { NodeStep } from '../../core/model/progress.ts'
import { noteUntouched } from '../change/write-ahead.ts'
import { Withdrawn } from '../rollout.ts'
import { SLACK_SECONDS, step } from '../steps.ts'
import type { Strategy } from '../strategies/strategy.ts'
import { explainBlockedDrain } from '../workloads/recovery.ts'
import { compensate } from './compensate.ts'
import { UpToDate } from './cordon.ts'
import { quarantine } from './quarantine.ts'
import type { NodeEnd, RollingNode } from './rolling-node.ts'
import { failureOf, StepFailed } from './step-failed.ts'

const SHOWN_AS: Readonly<Record<Undone['kind'], NodeStep>> = {
  restored: 'putBack',
  quarantined: 'quarantined',
  acted: 'restore',
  left: 'left',
}

/** Returns a node to its state before the rollout (K1). Compensates instead if its machine may have changed. */
export async function restore(node: RollingNode, strategy: Strategy, error: unknown): Promise<NodeEnd> {
  const { rollout } = node
  if (node.spare !== undefined) rollout.spares.forget(node.spare)
  if (error instanceof Withdrawn) return withdraw(node, strategy, error)
  const failed = await quarantine(node, await explainBlockedDrain(node, failureOf(error)))
  if (failed === null) return 'unchanged'
  // Record the failure first, so that noderoll stops no other machine while it restores this node.
  rollout.fail({ ...failed, outcome: node.reached === 'nothing' ? 'untouched' : 'putBack' })
  const undone = await undo(node)
  if (undone === 'acted') return compensate(node, strategy, new StepFailed(failed))
  if (undone === 'left') rollout.fail({ ...failed, outcome: 'left' })
  return 'failed'
}

async function withdraw(node: RollingNode, strategy: Strategy, reason: Withdrawn): Promise<NodeEnd> {
  const undone = await undo(node)
  if (reason instanceof UpToDate) node.enter('done')
  if (undone === 'acted') {
    const why = `the change of ${node.name} may have begun, but noderoll did not continue it, because ${reason.message}`
    return compensate(node, strategy, node.failure('stop', 'OutcomeUnknown', why))
  }
  if (node.job.baseline.uid !== null && takesDown(node.job.node)) {
    const what = undone === 'left' ? 'could not restore these nodes' : 'returned these nodes to their previous state'
    node.rollout.display.warn([`noderoll ${what}: ${node.name}; evicted pods stay on their new nodes`])
  }
  return 'unchanged'
}

/** Removes the cordon and the marks, unless the marks show that the change of the machine has begun. */
export async function undo(node: RollingNode, whenRestored: NodeStep = SHOWN_AS.restored): Promise<Undone['kind']> {
  if (node.reached === 'nothing') {
    node.enter('left')
    return 'restored'
  }
  const { job } = node
  // The machine may be off, and the API server with it. Do not wait long for Kubernetes then.
  const mayBeOff = node.reached === 'takeDown'
  const options = { summary: node.name, budgetSeconds: mayBeOff ? SLACK_SECONDS : undefined }
  const input = { target: job.target, rollout: job.rollout, token: job.token, jobs: [job] }
  const [undone] = await step('undoNodes', options, input).catch((error: unknown) => {
    // A warning is enough: if the machine is unchanged, the final cleanup of the rollout uncordons the node.
    node.rollout.display.warn([failedOf(error, `restoring ${node.name}`).message])
    return []
  })
  const kind = undone?.kind ?? (mayBeOff ? 'acted' : 'left')
  if (kind === 'restored' || kind === 'quarantined') noteUntouched(node)
  node.enter(kind === 'restored' ? whenRestored : SHOWN_AS[kind])
  return kind
}
