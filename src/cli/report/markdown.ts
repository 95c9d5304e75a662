import type { RolloutReport } from '../../core/report/report.ts'
import { inMarkdown } from '../../core/text/printable.ts'
import { KnownSpec } from '../output/known-spec.ts'
import { paragraphs } from '../output/layout.ts'
import { applicationTables } from './application-tables.ts'
import { nodeTables, packageTables } from './node-tables.ts'
import { type ReportedStop, reportedStop } from './stop.ts'
import {
  alertsOf,
  asidesOf,
  changeOf,
  detailTables,
  factsOf,
  problemTables,
  saySource,
  type Table,
  titleOf,
} from './tables.ts'

export function reportMarkdown(report: RolloutReport, spec: KnownSpec = new KnownSpec()): string {
  const lines = paragraphs(
    [`# ${inMarkdown(titleOf(report, spec))}: ${report.outcome}`],
    changeOf(report).map(inMarkdown),
    ...stopParagraphs(reportedStop(report, spec)),
    ...alertsOf(report, spec).map((alert) => [`**Note:** ${inMarkdown(alert)}`]),
    factsOf(report).map(([name, value]) => `- ${name}: ${value}`),
    ...asidesOf(report).map((aside) => [inMarkdown(aside)]),
    ...[
      ...applicationTables(report),
      ...problemTables(report),
      ...nodeTables(report),
      ...packageTables(report),
      ...detailTables(report),
    ].map(section),
    [inMarkdown(saySource(report))],
  )
  return `${lines.join('\n')}\n`
}

function stopParagraphs({ now, parts, ways, otherWays, details }: ReportedStop): string[][] {
  const code = (lines: readonly string[]): string[] => lines.map((line) => `    ${line}`)
  return [
    now === '' ? [] : [`**${inMarkdown(now)}**`],
    ...parts.map(([label, text]) => [`**${label}:** ${inMarkdown(text)}`]),
    code(ways),
    otherWays.length === 0 ? [] : ['Other ways:', '', ...code(otherWays)],
    ...details.map((line) => [inMarkdown(line)]),
  ]
}

function section({ title, about, head, rows }: Table): string[] {
  const lines = [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.map(inMarkdown).join(' | ')} |`)
  return rows.length === 0 ? [] : paragraphs([`## ${inMarkdown(title)}`], about ? [inMarkdown(about)] : [], lines)
}
