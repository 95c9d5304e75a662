// Any client can write the memo, so each of its values is checked.

import { workflowInfo } from '@temporalio/workflow'
import { areFields, type Fields } from '../core/findings/further-fields.ts'
import type { Reader } from '../core/findings/reader.ts'
import { isShortCommand } from '../core/remedies/again.ts'

/** Returns the command of noderoll that has started this rollout, with `SPEC` for its file. */
export function startingCommand(): readonly string[] | undefined {
  const command = workflowInfo().memo?.command
  const areWords = Array.isArray(command) && command.every((word) => typeof word === 'string')
  return areWords && command[0] === 'noderoll' && isShortCommand(command) ? command : undefined
}

/** Advice is for the tool that has started the rollout. */
export function starter(cluster: string, job: Fields | undefined): Reader {
  const { memo, namespace, taskQueue, workflowId } = workflowInfo()
  if (typeof memo?.specFile === 'string') return { noderoll: { file: ['--file', memo.specFile] } }
  const fields = areFields(memo?.fields) ? memo.fields : {}
  return startingCommand() ? { noderoll: {} } : { temporal: { cluster, namespace, taskQueue, workflowId, fields, job } }
}

/** A notification reaches a whole team, which may use noderoll although a Schedule has started the rollout. */
export function team(ofStarter: Reader): Reader {
  return { noderoll: {}, ...ofStarter }
}
