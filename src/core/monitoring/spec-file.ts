import { SPEC_OPTION, withSpec } from '../findings/reader.ts'
import { mentions } from '../text/sentences.ts'

/** Completes the commands in a notification. A rollout that a Schedule or a program has started has no file. */
export function withSpecFile(lines: readonly string[], file: unknown): readonly string[] {
  if (typeof file === 'string') return lines.map((line) => withSpec(line, { file: ['--file', file] }))
  const hasCommand = lines.some((line) => mentions(line, SPEC_OPTION))
  return hasCommand ? [...lines, 'Replace SPEC with a file that contains the input of this workflow'] : lines
}
