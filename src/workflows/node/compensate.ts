import { sayCauseAfter } from '../../core/text/sentences.ts'
import type { FailedStep } from '../outcome.ts'
import type { Strategy } from '../strategies/strategy.ts'
import { markFailed } from './mark-failed.ts'
import type { NodeEnd, RollingNode } from './rolling-node.ts'
import { failureOf } from './step-failed.ts'
import { uncordon, verify } from './verify.ts'

/** How many times noderoll tries the way back if the provider did not respond, and the machine is still off. */
const MOST_ROUNDS = 3

interface NotBack {
  readonly why: string
  /** True if the provider gave no final answer, so that another try can succeed. */
  readonly isOpen?: boolean
}

/** Brings a node whose change has failed to the safest possible state (K2). */
export async function compensate(node: RollingNode, strategy: Strategy, error: unknown): Promise<NodeEnd> {
  const { rollout } = node
  const failed = { ...failureOf(error), applied: node.applied }
  // Record the failure first, so that noderoll stops no other machine while it restores this node.
  rollout.fail({ ...failed, outcome: 'failed' })
  for (let round = 1; round <= MOST_ROUNDS; round++) {
    const notBack = await returnAsBefore(node, strategy, failed)
    node.enter('failed')
    if (typeof notBack === 'string') {
      rollout.fail({ ...failed, outcome: notBack })
      break
    }
    // This step waits until the provider responds again.
    const power = await markFailed(rollout, node.job, { ...failed, message: `${failed.message}; ${notBack.why}` })
    if (!notBack.isOpen || power !== 'stopped') break
  }
  return 'failed'
}

/** Only a node that passes all checks with its old settings returns to service. Returns its outcome if it has. */
async function returnAsBefore(
  node: RollingNode,
  strategy: Strategy,
  failed: FailedStep,
): Promise<NotBack | 'asBefore' | 'healthy'> {
  const compensated = await strategy.compensate(node, failed).catch((error: unknown) => {
    const { type, message } = failureOf(error)
    const why = message === failed.message ? 'restoring the node failed for the same reason' : message
    return { kind: 'broken' as const, why, isOpen: type === 'Unreachable' || type === 'OutcomeUnknown' }
  })
  if (compensated.kind === 'broken') return compensated
  try {
    await verify(node, [compensated.check])
    await uncordon(node)
    return compensated.kind
  } catch (error) {
    const { message } = failureOf(error)
    const state = compensated.kind === 'asBefore' ? 'again with the old settings' : 'with the change'
    return {
      why: `the machine runs ${state}, but its node did not pass the checks${sayCauseAfter(failed.message, message)}`,
    }
  }
}
