import { Context } from '@temporalio/activity'

/** noderoll does not report waits that are shorter than this time, to keep the workflow history small. */
const QUIET_MS = 5_000
const REPORT_AGAIN_MS = 30_000

/** Maximum number of reasons in one signal. The limit keeps the workflow history small. */
const MOST_REASONS = 10

/** The last report of a step. `atMs` is the time that the step had worked until then. */
export interface WaitReport {
  readonly text: string
  readonly atMs: number
}

/**
 * True if a step should report new reasons now. The pauses grow with the wait, because Temporal limits the signals of a
 * workflow, and would then also refuse `cancel`. A wait of one day sends at most 20 reports.
 */
export function isReportDue(now: WaitReport, last: WaitReport | undefined): boolean {
  if (last === undefined) return now.text !== '' && now.atMs >= QUIET_MS
  return now.text !== last.text && now.atMs - last.atMs >= Math.max(REPORT_AGAIN_MS, last.atMs / 2)
}

export function mostOf(why: readonly string[]): readonly string[] {
  const left = why.length - MOST_REASONS
  return left <= 0 ? why : [...why.slice(0, MOST_REASONS), `and ${left} more`]
}

/** Logs an error instead of throwing it, because a lost report must not fail the activity. */
export async function reportWait(subject: string, why: readonly string[]): Promise<void> {
  const context = Context.current()
  const execution = context.info.workflowExecution
  if (execution === undefined) return
  try {
    const handle = context.client.workflow.getHandle(execution.workflowId, execution.runId)
    await handle.signal('waiting', { subject, why })
  } catch (error) {
    context.log.debug('Could not report to the workflow what this activity waits for', { error: String(error) })
  }
}
