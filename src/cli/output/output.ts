import type { PlanReport } from '../../api/activities.ts'
import { sayFinding } from '../../core/findings/finding.ts'
import { sentencesOf } from '../../core/findings/lists.ts'
import type { Progress, ProgressRequest } from '../../core/model/progress.ts'
import { printable, printableIn, printableJson } from '../../core/text/printable.ts'
import type { Format } from '../input/options.ts'
import { KnownSpec } from './known-spec.ts'
import { foldLines, terminalWidth } from './layout.ts'
import { printableYaml } from './printable-yaml.ts'

/**
 * Writes results to stdout in the chosen format, and everything else to stderr.
 *
 * Each `text` function gets a copy of the value without control characters. It must use only this copy, because
 * control characters could change the user's terminal.
 */
export interface Output {
  /** True if stdout is a terminal that can update its last lines in place. */
  readonly live: boolean
  readonly knownSpec: KnownSpec
  /** Prints the result of a command, as text or as JSON. */
  answer<T>(value: T, text: (value: T, reader: KnownSpec) => string): void
  /**
   * Writes one result of a command with several results: as text, one line of JSON, or one YAML document. Does not
   * write empty text.
   */
  event<T extends object>(value: T, text: (value: T) => string): void
  note(text: string): void
  /** Returns the warnings that this command has not printed yet, and counts them as printed. */
  unsaid(warnings: readonly string[]): string[]
  /** Call this after printing a plan. The progress and the result then do not repeat its warnings. */
  hasShownPlan(plan: Pick<PlanReport, 'findings'>, shown?: 'onlyFaults'): void
  /** The warnings of that plan that ask for an edit of the spec. The result repeats them. */
  readonly edits: ReadonlySet<string>
  notInPlan(warnings: readonly string[]): string[]
}

/** Shows the progress of a rollout to a user or a program. */
export interface WatchView {
  /** What the view needs with the next progress. */
  request(): ProgressRequest
  show(progress: Progress): void
  note(text: string): void
  /** Shows a line that vanishes with the view. Missing if the view cannot take a line back. */
  whileOpen?(line: string): void
  /** After Ctrl-C (`interrupted`), the last progress stays on the screen, because no result follows. */
  close(why: 'ended' | 'interrupted'): void
}

/** Returns whether stdout is a terminal that can replace its last lines. The log of a CI build cannot do this. */
function isLiveTerminal(): boolean {
  const { CI, TERM } = process.env
  const isBuild = CI !== undefined && !['', '0', 'false'].includes(CI)
  return process.stdout.isTTY === true && TERM !== 'dumb' && !isBuild
}

export function createOutput(format: Format, knownSpec: KnownSpec = new KnownSpec()): Output {
  const write = (text: string) => process.stdout.write(`${text}\n`)
  const writeText = (text: string) => write(foldLines(knownSpec.completeCommands(text), terminalWidth()))
  const [said, planned, edits] = [new Set<string>(), new Set<string>(), new Set<string>()]
  const notInPlan = (warnings: readonly string[]): string[] => warnings.filter((one) => !planned.has(one))
  return {
    live: format === 'text' && isLiveTerminal(),
    knownSpec,
    notInPlan,
    edits,
    hasShownPlan: ({ findings }, shown) => {
      for (const one of findings) if (one.code === 'specHoldsUndone') edits.add(sayFinding(printableIn(one)))
      if (shown !== 'onlyFaults') for (const one of printableIn(sentencesOf({ findings }, 'warning'))) planned.add(one)
    },
    unsaid: (warnings) => notInPlan(warnings).filter((one) => !said.has(one) && said.add(one)),
    answer: (value, text) => {
      if (format === 'json') write(printableJson(value, 2))
      else if (format === 'yaml') write(printableYaml(value))
      else writeText(text(printableIn(value), knownSpec))
    },
    event: (value, text) => {
      const lines = format === 'text' ? text(printableIn(value)) : ''
      if (format === 'json') write(printableJson(value))
      else if (format === 'yaml') write(`---\n${printableYaml(value)}`)
      else if (lines !== '') writeText(lines)
    },
    note: (text) => {
      process.stderr.write(`${foldLines(knownSpec.completeCommands(printable(text)), terminalWidth(process.stderr))}\n`)
    },
  }
}
