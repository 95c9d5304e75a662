import { inMarkdown } from '../../core/printable.js'
import type { RolloutReport } from '../../core/report/report.js'
import { paragraphs } from '../output/layout.js'
import { alertsOf, detailTables, factsOf, problemTables, sayLength, saySource, sayTime, type Table } from './tables.js'

export function reportMarkdown(report: RolloutReport): string {
  const nodes: Table = {
    title: 'Nodes',
    head: ['node', 'pool', 'change', 'result', 'start', 'duration'],
    rows: report.nodes.map((one) => [
      one.name,
      one.pool,
      one.changes.join('; '),
      one.outcome,
      sayTime(one.start),
      sayLength(one),
    ]),
  }
  const lines = paragraphs(
    [`# Rollout of ${inMarkdown(report.cluster)}: ${report.outcome}`],
    ...alertsOf(report).map((alert) => [`**Note:** ${inMarkdown(alert)}`]),
    factsOf(report).map(([name, value]) => `- ${name}: ${value}`),
    ...[...problemTables(report), ...detailTables(report), nodes].map(section),
    [inMarkdown(saySource(report))],
  )
  return `${lines.join('\n')}\n`
}

function section({ title, head, rows }: Table): string[] {
  const lines = [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.map(inMarkdown).join(' | ')} |`)
  return rows.length === 0 ? [] : [`## ${title}`, '', ...lines]
}
