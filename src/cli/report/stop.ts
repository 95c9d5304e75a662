import { remedyLines } from '../../core/findings/remedy.ts'
import { stopOf } from '../../core/remedies/stop.ts'
import { rescueFirst, shownWays } from '../../core/remedies/ways-out.ts'
import type { RolloutReport } from '../../core/report/report.ts'
import { printableLine } from '../../core/text/printable.ts'
import type { KnownSpec } from '../output/known-spec.ts'

/** A stop as both kinds of report show it. Its texts are not escaped. */
export interface ReportedStop {
  readonly now: string
  readonly parts: readonly (readonly [label: string, text: string])[]
  readonly ways: readonly string[]
  readonly otherWays: readonly string[]
  readonly details: readonly string[]
}

/** True if the stop says which nodes have changed. After a failed cleanup, it cannot. */
export function namesNodes({ outcome, account, drain }: RolloutReport): boolean {
  return (outcome === 'failed' || outcome === 'cancelled') && (account?.soFar ?? drain) !== undefined
}

/** Without a stop, only the ways on remain: those that bring an application back. */
export function reportedStop(report: RolloutReport, spec: KnownSpec): ReportedStop {
  const { failed, change, changedNodes, applications, remedies = [] } = report
  const stop =
    failed || namesNodes(report)
      ? stopOf({
          ...report,
          reason: failed ? undefined : sayCancel(report),
          // The line above the stop has the values of the change, and a table has the outages.
          change: undefined,
          isUndo: report.undone !== undefined || change?.isUndo === true,
          changedNodes: change === undefined || change.task ? changedNodes : undefined,
          ...(namesNodes(report) && { age: 'stored' }),
        })
      : { now: '', parts: [], details: [], remedies: rescueFirst(applications, remedies) }
  const { first, others } = shownWays(stop.remedies)
  const ways = remedyLines([...first, ...others], spec).map(printableLine)
  const shown = remedyLines(first, spec).length
  const when = `${failed ? 'Stopped' : 'Ended'} at ${report.end.slice(0, 19).replace('T', ' ')} UTC.`
  return {
    now: stop.parts.length === 0 ? '' : `${when} ${stop.now}`.trim(),
    parts: stop.parts.map(({ label, lines }) => [label, spec.completeCommands(lines.join(' '))]),
    ways: ways.slice(0, shown),
    otherWays: ways.slice(shown),
    details: stop.details.map((line) => spec.completeCommands(line)),
  }
}

function sayCancel({ commands, error }: RolloutReport): string {
  const by = commands.findLast(({ command }) => command.startsWith('cancel'))?.by
  return error ?? `cancelled${by ? ` by ${by}` : ''}`
}
