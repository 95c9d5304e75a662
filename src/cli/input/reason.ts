import { createInterface } from 'node:readline'
import { NoderollError } from '../../client/noderoll-error.ts'

const PLACEHOLDER = 'TEXT'

/** People paste the printed command. Its placeholder would tell an auditor nothing, so a terminal asks for the reason. */
export async function readReason(given: string): Promise<string> {
  if (given !== PLACEHOLDER) return given
  const typed = process.stdin.isTTY ? await ask('Why do you accept this failure? ') : ''
  if (typed !== '') return typed
  const fix = "replace it with your reason, for example: --reason 'the disk is replaced on Monday'"
  throw new NoderollError('usage', `nothing was accepted, because ${PLACEHOLDER} is a placeholder; ${fix}`)
}

async function ask(question: string): Promise<string> {
  process.stderr.write(question)
  const lines = createInterface({ input: process.stdin })
  const { value = '' } = await lines[Symbol.asyncIterator]().next()
  lines.close()
  return value.trim()
}
