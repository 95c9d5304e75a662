import { ApplicationFailure } from '@temporalio/common'
import { condition, setHandler } from '@temporalio/workflow'
import {
  cancelSignal,
  pauseSignal,
  planQuery,
  progressQuery,
  resumeSignal,
  type SetMaxUnavailable,
  setMaxUnavailableUpdate,
  waitingSignal,
} from '../api/messages.ts'
import { areFields } from '../core/findings/further-fields.ts'
import type { PoolCounts } from '../core/model/batch.ts'
import type { MaxUnavailable } from '../core/model/pool.ts'
import { unavailableClamp } from '../core/pools/budget.ts'
import { startLeftApiServer } from './after-reset.ts'
import type { RolloutState } from './state/rollout-state.ts'
import { handleApprovals } from './steering/approve.ts'

/**
 * Handles signals, queries and updates. Call it at the start of the workflow, so that early requests do not fail.
 * Signal handlers must ignore invalid content, because an error in a signal handler would block the workflow.
 */
export function handleRequests(state: RolloutState): void {
  const { requests, fleet, display } = state
  requests.resets.watch(() => startLeftApiServer(display))
  setHandler(
    cancelSignal,
    (request) => {
      if (areFields(request) && request.isHandOver === true) requests.handOver()
      const now = request?.now === true
      const by = typeof request?.by === 'string' ? request.by : null
      if (requests.askToCancel(now, by)) display.show()
    },
    {
      description:
        'Finish the nodes in progress, then end the rollout. {"now": true} restores nodes whose machines were not stopped yet',
    },
  )
  const setPaused = (paused: boolean) => {
    requests.setPaused(paused)
    display.show()
  }
  setHandler(pauseSignal, () => setPaused(true), {
    description: 'Finish the nodes in progress, then wait for the signal resume. The rollout keeps the Lease',
  })
  setHandler(resumeSignal, () => setPaused(false), { description: 'Continue a paused rollout' })
  setHandler(
    waitingSignal,
    (told) => {
      if (typeof told?.subject !== 'string' || !Array.isArray(told.why)) return
      const waitsFor = told.why.filter((one) => typeof one === 'string')
      fleet.nodes.hear(told.subject, waitsFor)
      display.show()
    },
    { description: 'Only for noderoll itself: its activities report what they wait for' },
  )
  setHandler(progressQuery, (request) => display.progressWithLog(request?.stepsAfter), {
    description: 'Show the nodes in progress, the pools, and what the rollout waits for',
  })
  setHandler(planQuery, () => display.plan, {
    description: 'Show the plan that noderoll made at the start of the rollout',
  })
  handleApprovals(state)
  setHandler(setMaxUnavailableUpdate, (request) => setMaxUnavailable(request, state), {
    description:
      'Change how many worker nodes may be unavailable at the same time, for example {"pool": "worker", "maxUnavailable": 2}',
    validator: (request) => {
      mustBeMaxUnavailable(request?.maxUnavailable)
    },
  })
}

/** Sets the new limit and describes it for each pool. Throws `InvalidSpec` if no pool matches. */
async function setMaxUnavailable(
  request: SetMaxUnavailable,
  { requests, fleet, display }: RolloutState,
): Promise<{ inForce: string }> {
  const pools = (): readonly PoolCounts[] =>
    fleet.view.counts.length > 0 ? fleet.view.counts : (display.plan?.pools ?? [])
  // Wait until the pools are known, because this update can arrive before the rollout has a plan.
  await condition(() => pools().length > 0 || display.phase === 'ended')
  const value = mustBeMaxUnavailable(request.maxUnavailable)
  const { pool: wanted } = request
  const named = pools().filter(({ pool, type }) => type === 'worker' && (wanted === undefined || wanted === pool))
  if (named.length === 0) throw invalid(`this rollout has no worker pool${wanted === undefined ? '' : ` ${wanted}`}`)
  const inForce = named.map(({ pool, machines }) => {
    const { count, clamped } = unavailableClamp(value, machines, pool)
    return `pool ${pool}: ${clamped ?? `at most ${count} of ${machines} workers may be unavailable`}`
  })
  requests.setMaxUnavailable(Object.fromEntries(named.map(({ pool }) => [pool, value])))
  return { inForce: `${inForce.join('; ')}. This applies from the next node on` }
}

/**
 * Parses a count (`2`) or a percentage (`"25%"`). Throws an `ApplicationFailure` of type `InvalidSpec` for any other
 * value.
 */
function mustBeMaxUnavailable(value: unknown): MaxUnavailable {
  if (typeof value === 'number' && Number.isInteger(value) && value >= 1) return { count: value }
  const percent = typeof value === 'string' ? Number(/^(\d{1,3})%$/.exec(value)?.[1] ?? 0) : 0
  if (percent >= 1 && percent <= 100) return { percent }
  throw invalid('maxUnavailable must be an integer of at least 1 or a percentage such as "25%"')
}

function invalid(message: string): ApplicationFailure {
  return ApplicationFailure.nonRetryable(message, 'InvalidSpec')
}
