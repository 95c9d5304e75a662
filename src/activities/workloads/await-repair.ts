import { isOwn } from '../../core/change/events.js'
import { awaitingRepair } from '../../core/rescue/noted-pods.js'
import { repairTestsIn, sayUntested, withoutRepaired } from '../../core/rescue/retry.js'
import { sayTimeSpan } from '../../core/time/time-span.js'
import { isLate } from '../../core/workloads/surroundings.js'
import { updateRecord } from '../run/update-record.js'
import type { Seen } from '../run/wait.js'
import type { ChangedFacts } from './changed-facts.js'
import type { Survey } from './survey.js'

/** Waits until the workloads of an earlier failure have proven themselves, and then forgets it. Returns warnings. */
export async function lookAtRepair(
  { changes }: ChangedFacts,
  survey: Survey,
  isLast: boolean,
): Promise<Seen<string[]>> {
  const { step, pods, around } = survey
  const tests = repairTestsIn(changes, pods, around)
  const ids = tests.map(({ id }) => id)
  const ending = awaitingRepair(changes).filter(({ workload }) => isLast || ids.includes(workload))
  const done = sayUntested(ending, pods, around)
  if (tests.length === 0) return { done }
  const checked = isLate(around) ? [] : (await survey.of(ids)).map(({ id }) => id)
  const why = tests
    .filter(({ id, isProven }) => !isProven && checked.includes(id))
    .map(
      ({ id, seconds }) =>
        `${id} has failed before, so it must stay Ready on a changed node for ${sayTimeSpan(seconds)}`,
    )
  if (why.length > 0) return { why }
  await updateRecord(step, (record) => ({
    ...record,
    changes: (record.changes ?? []).map((one) => (isOwn(one, record.rollout ?? '') ? withoutRepaired(one, ids) : one)),
  }))
  return { done }
}
