import { sayChange } from '../description/say.js'
import { ANY_NODEROLL_USER, holdCommands, type Reader } from '../findings/reader.js'
import { adviceOf } from '../findings/remedy.js'
import type { Applications } from '../model/applications.js'
import type { PoolCounts, Skip } from '../model/batch.js'
import { type Progress, sayStep } from '../model/progress.js'
import { applicationLines } from '../outages/application-lines.js'
import { type Stop, sayPart } from '../remedies/stop.js'
import { bounded, sayReasons } from '../text/lists.js'
import { inWebUi, printableLine } from '../text/printable.js'
import { headline } from './headline.js'
import { sayCordoned, saySkips, withSharedWaits } from './shared-reasons.js'
import { sayWaits } from './waits.js'

/** Returns the progress as Markdown for Temporal's Web UI. A failure comes first, then the nodes that wait. */
export function progressMarkdown(
  progress: Progress,
  reader: Reader = ANY_NODEROLL_USER,
  stop: Stop | null = null,
  leftCordoned: readonly Skip[] = [],
  applications?: Applications,
): string {
  const shared = withSharedWaits(progress.nodes)
  const nodes = shared.rows.sort((a, b) => Number(b.waitsFor.length > 0) - Number(a.waitsFor.length > 0))
  const lines = [`**${inWebUi(progress.cluster)}**: ${inWebUi(headline(progress))}`, '']
  if (stop !== null) lines.push(...stopMarkdown(stop, reader))
  else if (progress.lastError !== null) lines.push(inWebUi(progress.lastError), '')
  if (stop === null) {
    const left = {
      down: null,
      now: '',
      parts: [],
      details: applicationLines(applications),
      remedies: applications?.remedies ?? [],
    }
    lines.push(...stopMarkdown(left, reader))
  }
  for (const line of sayCordoned(leftCordoned)) lines.push(inWebUi(line), '')
  if (progress.change) lines.push(`change: ${inWebUi(sayChange(progress.change))}`, '')
  const waits = sayWaits(progress)
  for (const line of waits.lines) lines.push(`- ${inWebUi(line)}`)
  if (progress.hold) lines.push(...holdCommands(progress.hold, reader).flatMap(codeLines))
  if (shared.lines.length > 0) lines.push('', ...bounded(shared.lines).map((line) => `- ${inWebUi(line)}`))
  if (nodes.length > 0) {
    lines.push('', row(['node', 'step', 'since (UTC)', 'waits for']), '| --- | --- | --- | --- |')
    for (const { node, step, since, waitsFor } of bounded(nodes)) {
      lines.push(row([node, sayStep(step), shortUtc(since), sayReasons(waitsFor, FEW_REASONS)]))
    }
  }
  lines.push('')
  for (const pool of progress.pools) lines.push(`- ${sayPool(pool)}`)
  for (const line of saySkips(progress.skipped)) lines.push(`- ${inWebUi(line)}`)
  for (const note of progress.notes) lines.push(`- note: ${inWebUi(note)}`)
  return lines.join('\n')
}

function stopMarkdown(stop: Stop, reader: Reader): string[] {
  return [
    ...[stop.now, ...stop.parts.map(sayPart)].filter(Boolean).flatMap((line) => [inWebUi(line), '']),
    ...adviceOf(stop.remedies, reader).flatMap(({ text, commands }) => [
      inWebUi(text),
      ...commands.flatMap(codeLines),
      '',
    ]),
    ...stop.details.flatMap((line) => [inWebUi(line), '']),
  ]
}

/** The Web UI wraps code in a paragraph, but cuts off a block of code. A backtick would end the code. */
function codeLines(command: string): string[] {
  return ['', command.includes('`') ? inWebUi(command) : `\`${printableLine(command)}\``]
}

/** Keeps a gap between the table columns in the Web UI. Markdown would remove a normal space at the end of a cell. */
const NO_BREAK_SPACE = '\u00a0'

function row(cells: readonly string[]): string {
  return `| ${cells.map(inWebUi).join(`${NO_BREAK_SPACE} | `)} |`
}

/** Formats an ISO time as `30 Nov 14:12`. No-break spaces keep the time on one line in a narrow column. */
function shortUtc(iso: string): string {
  // For example `Mon, 30 Nov 2026 14:12:05 GMT`.
  const utc = new Date(iso).toUTCString()
  return `${utc.slice(5, 11)} ${utc.slice(17, 22)}`.replaceAll(' ', NO_BREAK_SPACE)
}

/** Maximum number of reasons for one node. The progress must be short, because the Web UI sends it in a URL. */
const FEW_REASONS = 3

function sayPool({ pool, machines, outOfDate, unavailable, rolled }: PoolCounts): string {
  const others = unavailable === 0 ? '' : `, ${unavailable} unavailable`
  const scope = rolled === false ? ', not in this rollout' : ''
  return `pool ${inWebUi(pool)}: ${outOfDate} of ${machines} machines out of date${scope}${others}`
}
