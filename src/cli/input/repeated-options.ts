// Advice repeats the options of a call. It leaves out `--yes`, so that a person sees the plan of a retry.

import type { NoderollUser } from '../../core/findings/reader.ts'
import type { JobSpec } from '../../core/model/spec.ts'
import { commandOf, isShortCommand } from '../../core/remedies/again.ts'
import { printableLine } from '../../core/text/printable.ts'

/** For each option, its flag. */
type Flags = Readonly<Record<string, string>>

const CONNECTION: Flags = {
  env: '--env',
  envFile: '--env-file',
  address: '--address',
  namespace: '--namespace',
  taskQueue: '--task-queue',
}
const OWN_WORKER: Flags = {
  local: '--local',
  askBecomePass: '--ask-become-pass',
  becomePasswordFile: '--become-password-file',
}
const RUN: Flags = {
  strict: '--strict',
  requireAll: '--require-all',
  takeOverSilent: '--take-over-silent',
  report: '--report',
}
const START: Flags = { watch: '--watch', strict: '--strict', requireAll: '--require-all' }

/** These options belong to one computer, so a rollout does not store them. */
export function personalOptions(options: object): Omit<NoderollUser, 'file'> {
  return { connection: wordsOf(options, CONNECTION), ownWorker: wordsOf(options, OWN_WORKER) }
}

/** Returns the command that starts the same job in the same way, or undefined if it is too long to print. */
export function sameCommand(name: 'run' | 'start', spec: JobSpec, options: object): string[] | undefined {
  if ('again' in options) return options.again as string[]
  const command = commandOf(spec, name === 'run' ? process.cwd() : null)?.concat(
    wordsOf(options, name === 'run' ? RUN : START),
    wordsOf(options, { acceptDataLoss: '--accept-data-loss' }),
    'taskLog' in options ? [options.taskLog ? '--task-log' : '--no-task-log'] : [],
  )
  return command && isShortCommand(command) ? command : undefined
}

export function wordsOfRun(options: object): string[] {
  return wordsOf(options, RUN)
}

export function wordsOf(options: object, flags: Flags): string[] {
  const values: Readonly<Record<string, unknown>> = { ...options }
  return Object.entries(flags).flatMap(([name, flag]) =>
    [values[name] ?? []].flat().flatMap((value) => (value === true ? flag : [flag, printableLine(String(value))])),
  )
}
