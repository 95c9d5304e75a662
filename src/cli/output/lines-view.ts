import { isDeepStrictEqual } from 'node:util'
import { printableIn } from '../../core/printable.js'
import type { NodeProgress, Progress } from '../../core/progress.js'
import type { Output, WatchView } from './output.js'
import { headline, lastErrorLine, sayStep, shortTime } from './progress-text.js'

/**
 * The result of a rollout contains its last error. If the final cleanup takes longer than this time, print the error
 * during the cleanup.
 */
const LONG_RELEASE_MS = 10_000

/** Prints each change of the progress as a line of text, or as one JSON or YAML object. */
export function linesView(output: Output): WatchView {
  let before: Progress | null = null
  let releasingSince: number | null = null
  return {
    show: (progress) => {
      if (progress.phase === 'releasing') releasingSince ??= performance.now()
      else releasingSince = null
      const isLong = releasingSince !== null && performance.now() - releasingSince > LONG_RELEASE_MS
      const after = printableIn(isLong ? progress : { ...progress, lastError: null })
      if (isDeepStrictEqual(before, after)) return
      const lines = progressLines(before, after, new Date().toISOString()).join('\n')
      output.event({ kind: 'progress', progress }, () => lines)
      before = after
    },
    note: output.note,
    close: () => undefined,
  }
}

/** Describes the changes from `before` to `after`. Each line contains one change and its time. */
export function progressLines(before: Progress | null, after: Progress, now: string): string[] {
  const lines: string[] = []
  const say = (at: string, text: string) => lines.push(`${shortTime(at)} ${text}`)
  const hasNewHeadline = before === null || standing(before) !== standing(after)
  // The last steps of the nodes happened before the end of the rollout.
  const isOver = after.phase === 'releasing' || after.phase === 'ended'
  if (hasNewHeadline && !isOver) say(now, `${after.cluster}: ${headline(after)}`)
  for (const why of after.waitsFor) {
    if (!before?.waitsFor.includes(why)) say(now, `${after.cluster} waits for: ${why}`)
  }
  for (const node of after.nodes) {
    const was = before?.nodes.find((one) => one.node === node.node)
    if (was?.step !== node.step || was.since !== node.since) say(node.since, `${node.node} ${sayStep(node.step)}`)
    for (const why of newReasons(was, node)) say(now, `${node.node} waits for: ${why}`)
  }
  if (hasNewHeadline && isOver) say(now, `${after.cluster}: ${headline(after)}`)
  for (const skip of after.skipped) {
    if (!before?.skipped.some((one) => one.name === skip.name)) say(now, `skipped ${skip.name}: ${skip.why}`)
  }
  for (const note of after.notes) if (!before?.notes.includes(note)) say(now, `note: ${note}`)
  if (after.lastError !== null && after.lastError !== before?.lastError) {
    say(now, lastErrorLine(after.lastError))
  }
  return lines
}

function newReasons(was: NodeProgress | undefined, node: NodeProgress): readonly string[] {
  const known = was?.step === node.step ? was.waitsFor : []
  return node.waitsFor.filter((why) => !known.includes(why))
}

/**
 * Returns the headline without the nodes in progress and the expected end. These values change too often to print a
 * line for each change.
 */
function standing(progress: Progress): string {
  return headline({ ...progress, nodes: [], expectedEnd: null })
}
