import { ACTIVITIES } from '../../core/monitoring/steps.ts'
import {
  type Period,
  type ReportedHold,
  type ReportedNode,
  type ReportedStep,
  type RolloutReport,
  secondsOf,
} from '../../core/report/report.ts'
import { sayTimeSpan } from '../../core/time/time-span.ts'
import { html, type Markup, tableMarkup } from './markup.ts'
import { sayLength, sayTime, stepTable, workSeconds } from './tables.ts'
import { type TimeAxis, timeAxis } from './time-axis.ts'

/** The colour for each name of a step, without the grey ones. */
const COLOURS: Readonly<Record<string, string>> = Object.fromEntries(
  Object.values(ACTIVITIES).flatMap(({ name, colour }) => (colour === 'check' ? [] : [[name, colour]])),
)

const SUCCESSES: readonly string[] = ['done', 'replaced', 'stored', 'added']

export function toneOf(outcome: ReportedNode['outcome'] | RolloutReport['outcome']): string {
  if (SUCCESSES.includes(outcome)) return 'good'
  return ['failed', 'terminated', 'unfinished'].includes(outcome) ? 'bad' : 'other'
}

/** Draws the number of finished nodes over the true time, in front of the holds. */
export function overview(report: RolloutReport): Markup {
  const axis = timeAxis(report, [report])
  const nodes = report.nodes.filter(({ outcome }) => outcome !== 'added')
  const ends = nodes.flatMap(({ outcome, end }) => (SUCCESSES.includes(outcome) ? [end] : [])).sort()
  const line = ends.map((end, index) => html`H${axis.at(end)}V${99 - (94 * (index + 1)) / nodes.length}`)
  const kinds = [...new Set(report.holds.map(({ kind }) => kind))].map((kind) => {
    const seconds = report.holds.reduce((sum, hold) => sum + (hold.kind === kind ? secondsOf(hold) : 0), 0)
    return html`<span><i class="${kind}"></i>${kind}: ${sayTimeSpan(seconds)}</span>`
  })
  return html`<section><h2>Nodes done over time</h2><p class="legend">${kinds.length === 0 ? '' : 'Waited for'}${kinds}</p>
<div class="lane overview">${report.holds.map((hold) => holdBar(hold, axis))}
<svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label="${ends.length} nodes done"><path d="M0 99${line}H100"/></svg>
</div>${ticks(axis, report)}</section>`
}

/** Draws each node twice: when it was changed, and its steps on a scale that all nodes share. */
export function timeline(report: RolloutReport): Markup {
  const { nodes, holds } = report
  const steps = nodes.flatMap((node) => node.steps)
  const axis = timeAxis(report, steps)
  const lengths = nodes.map(workSeconds).sort((a, b) => b - a)
  // One very slow node must not shrink all others.
  const scaleSeconds = Math.min(lengths[0] ?? 0, 3 * (lengths[Math.floor(lengths.length / 2)] ?? 0))
  const rows = nodes.map((node, index) => {
    const heading = nodes[index - 1]?.pool === node.pool ? '' : html`<h3>pool ${node.pool}</h3>`
    return html`${heading}${nodeRow(node, axis, scaleSeconds)}`
  })
  const folds = axis.folds.map((fold) => bar('fold', fold, axis, ''))
  const longestName = Math.max(10, ...nodes.map(({ name }) => name.length))
  return html`<section style="--name:${longestName + 2}ch"><h2>Timeline</h2>
<p class="legend">${legend(steps)}${folds.length === 0 ? '' : html`<span><i class="fold"></i>wait, drawn shorter</span>`}<span>Select a row for details.</span></p>
<div class="row head"><span>node</span>${ticks(axis, report)}<span>steps from the start of the node</span><span>took</span><span>result</span></div>
<div class="rows"><div class="row behind"><span></span><span class="lane">${folds}</span></div>
<details><summary class="row"><span>(rollout)</span><span class="lane">${stepBars(report.steps, axis)}${holds.map((hold) => holdBar(hold, axis))}</span></summary>
<div>${tableMarkup(stepTable(report.steps))}</div></details>
${rows}</div></section>`
}

function nodeRow(node: ReportedNode, axis: TimeAxis, scaleSeconds: number): Markup {
  const { name, outcome, changes, steps } = node
  const seconds = workSeconds(node)
  const widthOf = (step: ReportedStep): number => (100 * secondsOf(step)) / (Math.max(scaleSeconds, seconds) || 1)
  const stacked = steps.map(
    (step) => html`<i class="${colourOf(step)}" style="width:${widthOf(step)}%" title="${sayStep(step)}"></i>`,
  )
  const took =
    seconds > scaleSeconds
      ? html`<b title="drawn shorter">${sayTimeSpan(seconds)}</b>`
      : html`<span>${sayTimeSpan(seconds)}</span>`
  return html`<details class="node"><summary class="row"><span title="${name}">${name}</span><span class="lane">${stepBars(steps, axis)}</span><span class="stack">${stacked}</span>${took}<span class="${toneOf(outcome)}">${outcome}</span></summary>
<div><p>${name}: ${changes.join('; ')}</p>${tableMarkup(stepTable(steps))}</div></details>
`
}

function legend(steps: readonly ReportedStep[]): Markup[] {
  const entries = Object.entries(COLOURS).filter(([name]) => steps.some(({ step }) => step === name))
  entries.push(['other step', 'check'], ['failed', 'failed'])
  return entries.map(([name, colour]) => html`<span><i class="${colour}"></i>${name}</span>`)
}

function ticks(axis: TimeAxis, whole: Period): Markup {
  const labels = axis.ticks.map((time) => {
    // For example `Mon, 30 Nov 2026 14:12:05 GMT`.
    const utc = new Date(time).toUTCString()
    const clock = utc.slice(17, secondsOf(whole) < 600 ? 25 : 22)
    return html`<time datetime="${time}" style="left:${axis.at(time)}%">${utc.slice(5, 11)}<br>${clock}</time>`
  })
  return html`<div class="ticks">${labels}</div>`
}

function stepBars(steps: readonly ReportedStep[], axis: TimeAxis): Markup[] {
  return steps.map((step) => bar(colourOf(step), step, axis, sayStep(step)))
}

function holdBar(hold: ReportedHold, axis: TimeAxis): Markup {
  return bar(hold.kind, hold, axis, `${hold.kind}, ${sayLength(hold)} from ${sayTime(hold.start)}: ${hold.reason}`)
}

function bar(colour: string, { start, end }: Period, axis: TimeAxis, title: string): Markup {
  const left = axis.at(start)
  return html`<i class="${colour}" style="left:${left}%;width:${axis.at(end) - left}%" title="${title}"></i>`
}

function colourOf({ step, outcome }: ReportedStep): string {
  return outcome === 'failed' ? 'failed' : (COLOURS[step] ?? 'check')
}

function sayStep(step: ReportedStep): string {
  return `${step.step}: ${sayLength(step)}`
}
