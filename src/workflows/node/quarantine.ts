import { failedOf } from '../../api/failures.ts'
import { sayNames } from '../../core/text/lists.ts'
import type { FailedStep } from '../outcome.ts'
import { step } from '../steps.ts'
import type { RollingNode } from './rolling-node.ts'

/**
 * If the drain of a node is blocked and the spec allows a quarantine, puts the node in quarantine and returns null.
 * Otherwise returns the failure. If the quarantine failed, the message also contains the reason for that.
 */
export async function quarantine({ name, job, rollout }: RollingNode, failed: FailedStep): Promise<FailedStep | null> {
  const { onBlocked, quarantineLimit: limit } = rollout.spec.drain
  const isBlocked = failed.type === 'DrainBlocked' || failed.type === 'DrainRefused'
  if (onBlocked !== 'quarantine' || job.node.type !== 'worker' || !isBlocked) return failed
  // Send one request at a time, because two parallel requests could both use the last free place in quarantine.
  const answer = await rollout
    .inTurn(() => step('quarantineNode', { summary: name }, { ...job, reason: failed.message, limit }))
    .catch((error: unknown) => ({ kind: 'failed' as const, why: failedOf(error, `quarantine of ${name}`).message }))
  const also = (why: string): FailedStep => ({ ...failed, message: `${failed.message}; ${why}` })
  switch (answer.kind) {
    case 'quarantined':
      rollout.fleet.quarantine(job.node, failed.message)
      return null
    case 'full':
      return also(
        `could not put ${name} in quarantine, because drain.quarantineLimit is ${limit} and these nodes are already in quarantine: ${sayNames(answer.others)}`,
      )
    case 'notOurs':
      return also(`could not put ${name} in quarantine: ${answer.why}`)
    default:
      return also(answer.why)
  }
}
