import type { HistoryAndWorkflowId } from '@temporalio/client'
import { type ReplayResult, Worker } from '@temporalio/worker'
import { workflowBundle } from './bundle.ts'

// All test files of a process share one replay worker, because its start takes two seconds of CPU time. The worker
// replays one history after another, until the process ends.
let results: AsyncIterableIterator<ReplayResult> | null = null
let next: HistoryAndWorkflowId | null = null
let before: Promise<unknown> = Promise.resolve()

/** Replays a history. Throws an error if the current workflow code would behave differently. */
export function replay(given: HistoryAndWorkflowId): Promise<void> {
  const done = before.then(() => replayNow(given))
  before = done.catch(() => undefined)
  return done
}

async function replayNow(given: HistoryAndWorkflowId): Promise<void> {
  next = given
  results ??= Worker.runReplayHistories({ workflowBundle: await workflowBundle() }, histories())
  const { done, value } = await results.next()
  if (done) throw new Error('the worker that replays has ended')
  if (value.error !== undefined) throw value.error
}

/** Passes one history to the worker for each call of `replay`. Throws if the worker requests more histories. */
async function* histories(): AsyncGenerator<HistoryAndWorkflowId> {
  for (;;) {
    if (next === null) throw new Error('the worker requested a history too early')
    const given = next
    next = null
    yield given
  }
}
