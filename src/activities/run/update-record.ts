import type { ClusterRecord } from '../../core/model/record.ts'
import { portErrorKind } from '../../ports/errors.ts'
import { mayStillWrite, type Step } from './define-step.ts'

const MOST_CONFLICTS = 5

/** Changes the data in the ConfigMap `noderoll`. Repeats the change if another client writes at the same time. */
export async function updateRecord(
  step: Step,
  decide: (record: ClusterRecord) => ClusterRecord,
): Promise<ClusterRecord> {
  const { attempt } = step
  const { records } = step.connections
  for (let conflicts = 0; ; conflicts++) {
    const found = await records.read(attempt.signal)
    const wanted = decide(found.value)
    if (JSON.stringify(wanted) === JSON.stringify(found.value)) return found.value
    await mayStillWrite(step)
    try {
      return (await records.write(wanted, found.version, attempt.signal)).value
    } catch (error) {
      if (portErrorKind(error) !== 'conflict' || conflicts === MOST_CONFLICTS) throw error
    }
  }
}
