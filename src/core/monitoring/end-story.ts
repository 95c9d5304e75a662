import type { NodeAccount } from '../account/account.ts'
import { sayAccount, sayAccountReason } from '../account/say.ts'
import type { TestedNodes } from '../model/test-pod.ts'
import { sayTestedNodes } from '../offer/tested-nodes.ts'
import { applicationLines, hasHarm } from '../outages/application-lines.ts'
import { waysOnOf } from '../remedies/again.ts'
import { drainVerdictLines, sayDrained, waysAfterDone, waysAfterDrain } from '../remedies/of-drain.ts'
import { type Ended, type Stop, stopOf } from '../remedies/stop.ts'
import { sayTimeSpan } from '../time/time-span.ts'

/** A cancel is told like any other stop. */
export function stopOfCancel(ended: Ended): Stop {
  const { cluster, openChanges = [], change, drain } = ended
  return stopOf({
    ...ended,
    remedies: drain ? waysAfterDrain({ ...ended, drain }) : waysOnOf(cluster, openChanges, change),
  })
}

/** Says how long a rollout that is done has taken, what was down, and where the nodes stand. */
export function goodEnd(
  {
    applications,
    account,
    testPod,
    reason,
    drain,
  }: Ended & { readonly account?: NodeAccount | undefined; readonly testPod?: TestedNodes },
  seconds: number,
): Stop {
  const now = sayCourse(seconds, applications)
  if (drain) {
    const details = [`${sayDrained(drain)}.`, ...drainVerdictLines(drain, { bullet: '', allClear: true })]
    return { down: null, now, parts: [], details, remedies: waysAfterDone(drain) }
  }

  const nodes = account ? [sayAccount(account), ...account.reasons.map(sayAccountReason)] : []
  const details = [...(reason ? [reason] : []), ...nodes, ...(testPod ? [sayTestedNodes(testPod)] : [])]
  return { down: null, now, parts: [], details, remedies: applications?.remedies ?? [] }
}

/** What is still down comes first. Empty if nothing is known. */
export function sayCourse(seconds: number | undefined, applications: Ended['applications']): string {
  const took = seconds === undefined ? [] : [`It took ${sayTimeSpan(seconds)}`]
  const lines = applicationLines(applications)
  return (hasHarm(applications) ? [...lines, ...took] : [...took, ...lines]).map((sentence) => `${sentence}.`).join(' ')
}
