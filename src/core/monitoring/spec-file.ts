import { inShell } from '../shell-word.js'

const PLACEHOLDER = '--file SPEC'

/** Completes the commands in a notification. A rollout that a Schedule or a program has started has no file. */
export function withSpecFile(lines: readonly string[], file: unknown): readonly string[] {
  if (typeof file === 'string') return lines.map((line) => line.split(PLACEHOLDER).join(`--file ${inShell(file)}`))
  const hasCommand = lines.some((line) => line.includes(PLACEHOLDER))
  return hasCommand ? [...lines, 'Replace SPEC with a file that contains the input of this workflow'] : lines
}
