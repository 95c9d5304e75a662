import type { RolloutReport } from '../../core/report/report.ts'
import { KnownSpec } from '../output/known-spec.ts'
import { applicationTables } from './application-tables.ts'
import { html, type Markup, tableMarkup } from './markup.ts'
import { nodeTables, packageTables } from './node-tables.ts'
import { type ReportedStop, reportedStop } from './stop.ts'
import { STYLE } from './style.ts'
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
import { overview, timeline, toneOf } from './timeline.ts'

/** A longer table starts closed, so that the timeline stays near the top. */
const MOST_OPEN_ROWS = 10

/** Returns one page without scripts, which loads nothing. So it also works as an attachment of a ticket. */
export function reportHtml(report: RolloutReport, spec: KnownSpec = new KnownSpec()): string {
  const [title, { outcome }] = [titleOf(report, spec), report]
  return html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}: ${outcome}</title>
<style>${{ source: STYLE }}</style>
</head>
<body>
<h1>${title} <span class="${toneOf(outcome)}">${outcome}</span></h1>
${changeOf(report).map((change) => html`<p><b>${change}</b></p>`)}
${stopMarkup(reportedStop(report, spec), outcome)}
${alertsOf(report, spec).map((alert) => html`<p class="alert">${alert}</p>`)}
<dl>${factsOf(report).map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>
${asidesOf(report).map((aside) => html`<p>${aside}</p>`)}
${report.nodes.length + report.holds.length === 0 ? '' : overview(report)}
${[...applicationTables(report), ...problemTables(report), ...nodeTables(report), ...packageTables(report)].map((table) => section(table, table.rows.length <= MOST_OPEN_ROWS))}
${detailTables(report).map((table) => section(table, false))}
${report.runIds.length === 0 ? '' : timeline(report)}
<footer>${saySource(report)}</footer>
</body>
</html>
`.source
}

function stopMarkup({ now, parts, ways, otherWays, details }: ReportedStop, outcome: string): Markup {
  if (now === '' && ways.length + otherWays.length === 0) return html``
  const pre = (lines: readonly string[]): Markup[] =>
    lines.map((line) => (line.startsWith(' ') ? html`<pre>${line}</pre>` : html`<div>${line}</div>`))
  const rows = parts.map(([label, text]) => html`<tr><th>${label}</th><td>${text}</td></tr>`)
  const more = html`<details><summary>${otherWays.length > 0 ? 'Other ways' : 'Details'}</summary>${pre([...otherWays, ...details])}</details>`
  return html`<section class="stop-account" data-outcome="${outcome}"><b>${now}</b><table>${rows}</table>${pre(ways)}${otherWays.length + details.length > 0 ? more : ''}</section>`
}

function section(table: Table, isOpen: boolean): Markup {
  if (table.rows.length === 0) return html``
  return html`<details class="table" ${isOpen ? 'open' : ''}><summary>${table.title} <small>${table.count ?? table.rows.length}</small></summary>${table.about ? html`<p>${table.about}</p>` : ''}${tableMarkup(table)}</details>
`
}
