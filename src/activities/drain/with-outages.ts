import { ApplicationFailure } from '@temporalio/common'
import { failedOf, failure } from '../../api/failures.ts'
import { sayLeftDown } from '../../core/drain/left-down.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import type { DrainContext } from './drain-context.ts'

/** Adds the workloads that are down to the failure of a drain. This attempt has seen those in `ran` on its node. */
export async function withOutages(
  { step, input, node }: DrainContext,
  ran: ReadonlySet<WorkloadId>,
  error: unknown,
): Promise<unknown> {
  if (!(error instanceof ApplicationFailure) || !error.nonRetryable) return error
  // This read only improves the message, so its failure must not hide that of the drain.
  const pods = await step.connections.cluster.allPods('recent', step.attempt.signal).catch(() => null)
  const ranEarlier = input.pace?.baselines.flatMap(({ id, ready }) => (ready > 0 ? id : [])) ?? []
  const outage = pods && sayLeftDown([...ran, ...ranEarlier], node.current.name, pods)
  if (outage === null) return error
  const { type, message, ...details } = failedOf(error, 'drain')
  return failure(type, `${message}. ${outage}`, { ...details, outage })
}
