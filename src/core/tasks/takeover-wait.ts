import { type Finding, isRefusal } from '../findings/finding.ts'
import type { RolloutSpec } from '../model/spec.ts'

/** Says what a takeover waits for, if each refusal of its plan can still end by itself. Otherwise, returns nothing. */
export function takeoverWaits(
  findings: readonly Finding[],
  { job, limits }: RolloutSpec,
  waitedSeconds: number,
): string[] {
  const refusals = findings.filter(isRefusal)
  const waits = refusals.flatMap(({ subject, passesAfter }) => {
    if (passesAfter === 'task' && waitedSeconds < (job?.task?.timeoutSeconds ?? 0))
      return 'the task of the silent rollout still runs on a host; waiting for its end'
    if (passesAfter === 'boot' && waitedSeconds < limits.machineSeconds)
      return `waiting for ${subject} to answer over SSH, because the silent rollout may have begun a reboot`
    return []
  })
  return waits.length === refusals.length ? [...new Set(waits)] : []
}
