import { checkRollout } from '../../client/check-request.js'
import { NoderollError } from '../../client/noderoll-error.js'
import { commandOf } from '../../core/remedies/again.js'
import { TaskLogs } from '../../local/task-logs.js'
import type { RolloutRequest } from '../../spec/schema.js'
import { EXIT, type ExitCode } from '../output/exit-codes.js'
import type { Output } from '../output/output.js'
import { addRunDetails, afterRefusal } from '../output/say-error.js'
import type { RecordOptions, RunRecord } from './run-record.js'
import type { RunOptions } from './run-rollout.js'

interface Run {
  readonly request: RolloutRequest
  readonly options: RunOptions & RecordOptions
  readonly record: RunRecord
  readonly output: Output
}

/** Adds to a failure what only this command knows: the end of the task's log, and how to repeat the command. */
export async function explainingFailure(run: Run, act: () => Promise<ExitCode>): Promise<ExitCode> {
  const logs = run.options.taskLog === false ? null : new TaskLogs()
  try {
    const code = await act()
    const lines = code === EXIT.refused ? await logs?.linesFor(run.record.objections()) : []
    if (lines?.length) run.output.note(`\n${afterRefusal({ log: lines, command: ownCommand(run) }).join('\n')}`)
    return code
  } catch (error) {
    if (error instanceof NoderollError)
      addRunDetails(error, { log: (await logs?.linesFor(error.message)) ?? [], command: ownCommand(run) })
    throw error
  }
}

/** Does not repeat the command line, because that can contain a key. */
function ownCommand({ request, options }: Run): string[] | undefined {
  // The continued rollout can have other options than this command.
  if (options.continue) return undefined
  const { askBecomePass, becomePasswordFile, local, taskLog } = options
  return commandOf(checkRollout(request), process.cwd())?.concat(
    local ? ['--local'] : [],
    taskLog === false ? ['--no-task-log'] : [],
    askBecomePass ? ['--ask-become-pass'] : [],
    becomePasswordFile === undefined ? [] : ['--become-password-file', becomePasswordFile],
  )
}
