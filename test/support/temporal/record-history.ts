import { mkdir, writeFile } from 'node:fs/promises'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { historyToJSON } from '@temporalio/common/proto-utils'
import { expect } from 'vitest'

type History = Parameters<typeof historyToJSON>[0]

const countByName = new Map<string, number>()

/**
 * Saves a workflow history in the folder NODEROLL_RECORD_HISTORIES, if this variable is set. The file is named after
 * the test, and numbered because a test can have several runs.
 */
export async function recordHistory(history: History): Promise<void> {
  const folder = process.env.NODEROLL_RECORD_HISTORIES
  if (folder === undefined) return
  const title = expect.getState().currentTestName ?? 'history'
  const name = title
    .replace(/^.* > /, '')
    .replace(/[^A-Za-z0-9]+/g, '-')
    .slice(0, 80)
    .toLowerCase()
  const count = (countByName.get(name) ?? 0) + 1
  countByName.set(name, count)
  await mkdir(folder, { recursive: true })
  await saveHistory(join(folder, `${name}-${count}.json.gz`), history)
}

export function saveHistory(file: string, history: History): Promise<void> {
  return writeFile(file, gzipSync(JSON.stringify(JSON.parse(historyToJSON(history)), withoutLocalNames)))
}

/** Removes the host name, and stack traces because they contain local folder names. A replay needs neither. */
function withoutLocalNames(key: string, value: unknown): unknown {
  if (key === 'stackTrace') return ''
  return typeof value === 'string' ? value.replace(`@${hostname()}`, '@host') : value
}
