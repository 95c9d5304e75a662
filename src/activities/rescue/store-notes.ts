import { isOwn } from '../../core/change/events.ts'
import type { NotedPod } from '../../core/model/applications.ts'
import { type Change, union } from '../../core/model/change.ts'
import { nameOf } from '../../core/model/member.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import { withNotes } from '../../core/rescue/noted-pods.ts'
import { bounded } from '../../core/text/lists.ts'
import type { Step } from '../run/define-step.ts'
import { updateRecord } from '../run/update-record.ts'
import type { ChangedFacts } from '../workloads/changed-facts.ts'

/** Adds each failed pod to the open change of its node's pool. `alongside` are the workloads that failed with them. */
export async function storeNotes(
  step: Step,
  { changed }: ChangedFacts,
  notes: readonly NotedPod[],
  alongside: readonly WorkloadId[] = [],
): Promise<void> {
  const pools = new Map(changed.map(({ member }) => [nameOf(member), member.pool]))
  const withOwnNotes = (change: Change): Change => {
    const own = notes.filter(({ node }) => pools.get(node) === change.pool)
    if (own.length === 0 || !isOwn(change, step.holder)) return change
    const others = bounded(union(change.failure?.alongside ?? [], alongside))
    const failure = change.failure && { ...change.failure, ...(others.length > 0 && { alongside: others }) }
    return { ...change, failure, failedPods: withNotes(change.failedPods, own) }
  }
  if (notes.length > 0)
    await updateRecord(step, (record) => ({ ...record, changes: (record.changes ?? []).map(withOwnNotes) }))
}
