import { styleText } from 'node:util'
import { ANY_NODEROLL_USER, noderollCommand, type Reader } from '../../core/findings/reader.ts'
import { adviceOf, type Remedy } from '../../core/findings/remedy.ts'
import type { FailedPod } from '../../core/model/applications.ts'
import type { Stop } from '../../core/remedies/stop.ts'
import { shownWays } from '../../core/remedies/ways-out.ts'
import { logCommand } from '../../core/rescue/log-command.ts'
import { paragraphs, wrap } from './layout.ts'

const STATUS = ['noderoll', 'status', '--file', 'SPEC', '--verbose']
const PART_WIDTH = 'Changed:  '.length
const WAY_WIDTH = 'After a repair:  '.length
/** A longer reason would push the rest off the screen. */
const MOST_ROWS = 4

export interface StopView {
  readonly reader?: Reader | undefined
  readonly columns: number
  readonly verbose?: boolean | undefined
}

/** Lays out the four parts of a stop. With `verbose`, it has all ways on and all details. */
export function stopScreen(title: string, stop: Stop, view: StopView): string[] {
  const { first, others } = shownWays(stop.remedies)
  const isCut = stop.parts.some(({ lines }) =>
    lines.some((line) => wrap(line, view.columns - PART_WIDTH).length > MOST_ROWS),
  )
  const hasMore = !view.verbose && (isCut || others.length + stop.details.length > 0)
  const more = labelled(
    others.length > 0 ? 'Other ways' : 'Details',
    noderollCommand(STATUS, view.reader?.noderoll ?? {}),
    view,
  )
  return paragraphs(
    [...stopHead(title, stop, view), ...(view.verbose ? stop.details : [])],
    [...wayLines(view.verbose ? [...first, ...others] : first, view), ...(hasMore ? more : [])],
  )
}

/** All but the ways on. */
export function stopHead(title: string, { down, now, parts }: Stop, { columns, verbose }: StopView): string[] {
  const rowsOf = (text: string): string[] => {
    const rows = wrap(text, columns - PART_WIDTH)
    if (verbose || rows.length <= MOST_ROWS) return rows
    return [...rows.slice(0, MOST_ROWS - 1), rows[MOST_ROWS - 1]?.replace(/\S+$/, '…') ?? '']
  }
  return [
    styleText(down?.length === 0 ? 'yellow' : 'red', `${title}. ${now}`.trim()),
    ...parts.flatMap(({ label, lines }) =>
      lines.flatMap(rowsOf).map((line, at) => `${(at === 0 ? `${label}:` : '').padEnd(PART_WIDTH)}${line}`),
    ),
  ]
}

export function wayLines(ways: readonly Remedy[], view: StopView): string[] {
  return adviceOf(ways, view.reader ?? ANY_NODEROLL_USER).flatMap(({ text, commands }, at) => {
    const [label, [command, ...further]] = [!view.verbose && ways[at]?.label, commands]
    if (label && further.length > 0) return [`${label}:`, ...commands.map((one) => `  ${one}`)]
    return label && command ? labelled(label, command, view) : [text, ...commands.map((one) => `  ${one}`)]
  })
}

/** A command that does not fit beside its label gets a line of its own, so that a copy has no line break. */
function labelled(label: string, command: string, { columns }: StopView): string[] {
  const line = `${`${label}:`.padEnd(WAY_WIDTH)}${command}`
  return line.length <= columns ? [line] : [`${label}:`, `  ${command}`]
}

/** Returns the command for the log of the first crashed pod that still exists. */
export function logLines(failedPods: readonly FailedPod[] = []): string[] {
  const [command] = failedPods.flatMap((pod) => (pod.movedTo || pod.runsAgain ? [] : (logCommand(pod) ?? [])))
  return command === undefined ? [] : ['To read the log of the crash:', `  ${command}`]
}
