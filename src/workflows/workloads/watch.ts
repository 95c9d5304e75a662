import { TemporalFailure } from '@temporalio/common'
import { CancellationScope, condition, isCancellation, setHandler } from '@temporalio/workflow'
import { failedOf } from '../../api/failures.ts'
import { watchQuery } from '../../api/messages.ts'
import type { Broken, WatchJob } from '../../api/workloads.ts'
import { saySoakFailure } from '../../core/admission/soak.ts'
import type { Hold } from '../../core/model/hold.ts'
import { MOST_NAMES, sayReasons } from '../../core/text/lists.ts'
import type { Rollout } from '../rollout.ts'
import { SLACK_SECONDS, step } from '../steps.ts'
import { brokenStep } from './recovery.ts'

const WATCH_SECONDS = 24 * 3600
/** One outage often takes further workloads with it, so the next alarm waits. */
const QUIET_SECONDS = 300

/** Runs the work beside the watch of the workloads. The watch sends `blocked` for an outage, and can fail the rollout. */
export async function withWatch<T>(rollout: Rollout, work: () => Promise<T>): Promise<T> {
  if (!rollout.workloads.isOn) return work()
  setHandler(watchQuery, () => ({ ...rollout.workloads.view, mayStop: mayStop(rollout) }), {
    description: 'Only for noderoll itself: its watch of the workloads asks which nodes are in progress',
  })
  const scope = new CancellationScope()
  void scope
    .run(() => watch(rollout))
    .catch((error: unknown) => {
      if (!(error instanceof TemporalFailure)) throw error
      // No job goes on unwatched.
      if (isDismissed(error, scope) || !rollout.admits('takeDown')) return
      const failed = failedOf(error, 'the watch of the workloads')
      rollout.fail({ ...failed, node: rollout.cluster, step: 'recovery', outcome: 'stopped' })
    })
  const result = await work()
  scope.cancel()
  return result
}

async function watch(rollout: Rollout): Promise<void> {
  const { wholeSpec: spec, fleet, change, display } = rollout
  await condition(() => fleet.batchNumber > 0 || change.isSettling || rollout.steering.state.soak !== null)
  const options = { summary: 'all workloads, beside the other steps', budgetSeconds: WATCH_SECONDS + SLACK_SECONDS }
  const reported = spec.notify?.some(({ events }) => events.includes('blocked')) ? [] : undefined
  let job: WatchJob = { spec, record: {}, reported, quietSeconds: 0, forSeconds: WATCH_SECONDS }
  const needs = (): boolean => isNeeded(rollout, job.reported !== undefined)
  for (;;) {
    const { record, down, broken } = await whileNeeded(needs, (hasRested) =>
      step('watchWorkloads', options, hasRested ? { ...job, record: {} } : job),
    )
    if (broken && rollout.admits('takeDown')) stopFor(rollout, broken)
    if (broken) return
    if (down.length > 0) display.monitor.reportOutage(sayReasons(down.map(({ why }) => why)))
    const all = job.reported && [...job.reported, ...down.map(({ id }) => id)]
    const quietSeconds = down.length > 0 ? QUIET_SECONDS : 0
    job = { ...job, record, reported: all && all.length < MOST_NAMES ? all : undefined, quietSeconds }
  }
}

/** The admission then interrupts each drain, wait and soak, as after any failure. */
function stopFor(rollout: Rollout, broken: Broken): void {
  const { failed } = brokenStep(rollout.workloads, rollout.cluster, broken)
  const { state } = rollout.steering
  const { soak } = state
  if (soak === null) {
    rollout.fail({ ...failed, outcome: 'stopped' })
    return
  }
  const harmed = (broken.harms ?? []).map((one) => ({ ...one, sinceMs: Date.now() }))
  rollout.steering.soakChecked({ ...soak, harmed, failure: broken.why })
  const message = saySoakFailure(state, soak.pool, broken.why)
  rollout.fail({ ...failed, step: 'soak', type: 'SoakFailed', message, outcome: 'stopped' })
}

/** Returns what the rollout waits for while it changes nothing. */
function idleFor({ display, fleet }: Rollout): Hold['kind'] | undefined {
  return fleet.nodes.running.length === 0 ? display.hold?.kind : undefined
}

/** An outage beside a rollout that waits for a person or for a gate is not its harm. */
function mayStop(rollout: Rollout): boolean {
  return [undefined, 'soak'].includes(idleFor(rollout))
}

/** A hold can last for days. The watch runs in it only for the alarm, or once a soak has a finding. */
function isNeeded(rollout: Rollout, hasListener: boolean): boolean {
  const hold = idleFor(rollout)
  if (hold === 'pause' || hold === 'window') return false
  return hold === undefined || hasListener || (hold === 'soak' && !!rollout.steering.state.soak?.harmed.length)
}

async function whileNeeded<T>(needs: () => boolean, watch: (hasRested: boolean) => Promise<T>): Promise<T> {
  const rests = (): boolean => !needs()
  for (let hasRested = rests(); ; hasRested = true) {
    await condition(() => !rests())
    const scope = new CancellationScope()
    void CancellationScope.nonCancellable(() => condition(rests)).then(() => scope.cancel())
    try {
      return await scope.run(() => watch(hasRested))
    } catch (error) {
      if (!isDismissed(error, scope) || CancellationScope.current().consideredCancelled) throw error
    }
  }
}

/** Temporal retries no step after a cancel. So a watch that is no longer needed can fail, as when its worker stops. */
function isDismissed(error: unknown, scope: CancellationScope): boolean {
  return isCancellation(error) || (error instanceof TemporalFailure && scope.consideredCancelled)
}
