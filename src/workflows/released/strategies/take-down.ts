import type { NodeJob, RolloutActivities, Stopped } from '../../../api/activities.js'
import { type Failed, failedOf } from '../../../api/failures.js'
import { batchNodeName, sayTooLate, takesDown } from '../../../core/batch.js'
import type { Step } from '../../../core/progress.js'
import { SLACK_SECONDS, type StepOptions } from '../../steps.js'
import { StepFailed } from '../drain-job.js'
import type { ActContext, Acted } from './strategy.js'

/** How many times noderoll drains a node again because new pods have started on it. After that, the step fails. */
const MOST_DRAINS_AGAIN = 3

/** The step that stops or deletes a machine, and the words for this step in messages. */
interface Kind {
  readonly step: Step
  readonly does: string
  readonly done: string
}

type Input = Parameters<RolloutActivities['stopMachine']>[0]

/** Stops or deletes a drained machine. Drains the node again if new pods have started on it (B03). */
export async function takeDown(
  job: NodeJob,
  context: ActContext,
  { step, does, done }: Kind,
  send: (options: StepOptions, input: () => Input) => Promise<Stopped>,
): Promise<'stopped' | Acted> {
  const { spec } = context
  const name = batchNodeName(job.node)
  const options = { summary: name, budgetSeconds: spec.limits.machineSeconds + SLACK_SECONDS }
  const input = () => ({ ...job, spec, notAfterSeconds: context.secondsToBegin() })
  const notBegun = (failed: Failed): Acted => ({ kind: 'failed', begun: 'no', step, failed })
  for (let drains = 0; ; drains++) {
    if (takesDown(job.node) && !context.mayBegin()) return { kind: 'turnedAway' }
    const secondsToBegin = context.secondsToBegin()
    if (takesDown(job.node) && secondsToBegin <= 0) {
      const why = sayTooLate(secondsToBegin, spec.limits.changeReserveSeconds)
      return notBegun({ type: 'BatchTimedOut', message: `${name} was not ${done}: ${why}` })
    }
    try {
      context.enter(job, step)
      const stopped = await send(options, input)
      if (stopped.kind === 'stopped') return 'stopped'
      if (stopped.kind === 'alreadyDone') return { kind: 'done' }
      if (drains === MOST_DRAINS_AGAIN)
        return notBegun({ type: 'DrainBlocked', message: `${name} was not ${done}: ${stopped.why}` })
    } catch (error) {
      return { kind: 'failed', begun: 'unknown', step, failed: failedOf(error, `${does} of ${name}`) }
    }
    try {
      await context.drainAgain(job)
    } catch (error) {
      const failed = error instanceof StepFailed ? error.failed : failedOf(error, `drain of ${name}`)
      return context.mayBegin() ? notBegun(failed) : { kind: 'turnedAway' }
    }
  }
}
