import { isOwn } from '../../core/change/events.ts'
import { newsAfter, type OutageCursor, type OutageNews, spansAfter } from '../../core/outages/outage-sums.ts'
import { baselineOf } from '../../core/workloads/baseline.ts'
import { PortError } from '../../ports/errors.ts'
import type { Step } from '../run/define-step.ts'
import type { ChangedFacts } from './changed-facts.ts'

/** Without a cursor, the count begins now. Returns nothing after an error, because these figures decide nothing. */
export async function readOutages(step: Step, cursor: OutageCursor | undefined): Promise<OutageNews | undefined> {
  const [{ cluster }, { signal }] = [step.connections, step.attempt]
  try {
    const watched = (await cluster.allPods('recent', signal)).outages()
    const since = cursor ?? { firstMs: watched.nowMs, lastMs: watched.nowMs }
    const hasNews = spansAfter(watched, since).length > 0
    return newsAfter(watched, since, hasNews ? (await readOwnChanges(step)).baseline : null)
  } catch (error) {
    if (!(error instanceof PortError)) throw error
    return undefined
  }
}

/** Reads only the ConfigMap. */
export async function readOwnChanges({
  connections,
  attempt,
}: Step): Promise<Pick<ChangedFacts, 'changes' | 'baseline'>> {
  const { value: record } = await connections.records.read(attempt.signal)
  const changes = record.changes?.filter((change) => isOwn(change, record.rollout ?? '')) ?? []
  return { changes, baseline: baselineOf(record, changes) }
}
