import { inspect } from 'node:util'
import { NoderollError } from '../../client/noderoll-error.ts'
import type { Reader } from '../../core/findings/reader.ts'
import { remedyLines } from '../../core/findings/remedy.ts'
import { printable, printableIn, printableLine } from '../../core/text/printable.ts'
import { problemLines, sayProblems } from '../../spec/say-problems.ts'
import { Interrupted } from '../session/interrupts.ts'
import { EXIT, EXIT_OF_ERROR, type ExitCode } from './exit-codes.ts'
import { KnownSpec } from './known-spec.ts'
import { foldLines, terminalWidth } from './layout.ts'
import { failureText, type RunDetails } from './result-text.ts'

/** Kept beside the errors, so that no log can get into a message or a report. */
const detailsOfErrors = new WeakMap<NoderollError, RunDetails>()

export function addRunDetails(error: NoderollError, details: RunDetails): void {
  detailsOfErrors.set(error, printableIn(details))
}

/** Formats an error as one sentence. Uses several lines for failed nodes, or if a spec has several mistakes. */
export function sayError(error: unknown, spec: KnownSpec = new KnownSpec()): string {
  if (process.env.NODEROLL_DEBUG && error instanceof Error) return printable(inspect(error))
  const text =
    error instanceof NoderollError && error.result?.failed.length
      ? failureText(printableIn(error.result), detailsOfErrors.get(error), spec)
      : `noderoll: ${sentences(error, spec)}`
  return foldLines(spec.completeCommands(text), terminalWidth(process.stderr))
}

function sentences(error: unknown, reader: Reader): string {
  if (error instanceof Interrupted) return 'interrupted'
  if (!(error instanceof NoderollError)) {
    const message = error instanceof Error ? error.message : String(error)
    return `unexpected error: ${printableLine(message)}; set NODEROLL_DEBUG=1 to print the stack trace`
  }
  const { message, problems } = error
  const details = detailsOfErrors.get(error)
  if (problems.length < 2) return [printableLine(message), ...afterRefusal(details ?? {}, reader)].join('\n  ')
  return [
    message.slice(0, message.length - sayProblems(problems).length).trim(),
    ...problemLines(problems).map((line) => `  ${line}`),
  ]
    .map(printableLine)
    .join('\n')
}

/** Other refusals have their own advice. That of a task's program cannot know what will help. */
export function afterRefusal({ log = [], command }: RunDetails, reader: Reader): string[] {
  if (log.length === 0 || command === undefined) return [...log]
  return [
    ...log,
    ...remedyLines([{ kind: 'repair', text: 'fix the cause, then start the same rollout again', command }], reader),
  ]
}

export function exitCodeOf(error: unknown): ExitCode {
  if (error instanceof Interrupted) return EXIT.interrupted
  return error instanceof NoderollError ? EXIT_OF_ERROR[error.kind] : EXIT.failed
}
