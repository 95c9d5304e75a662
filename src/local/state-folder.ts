import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, isAbsolute, join, resolve } from 'node:path'
import type { z } from 'zod'
import { NoderollError } from '../client/noderoll-error.js'
import type { Variables } from '../client/setting.js'

/** The folder in which `noderoll run` keeps its database and its logs. */
export function stateFolder({ NODEROLL_STATE_DIR, XDG_STATE_HOME = '' }: Variables): string {
  if (NODEROLL_STATE_DIR) return resolve(NODEROLL_STATE_DIR)
  return join(isAbsolute(XDG_STATE_HOME) ? XDG_STATE_HOME : join(homedir(), '.local', 'state'), 'noderoll')
}

export function createPrivateFolder(folder: string): void {
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 })
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException
    const message = `could not create ${folder} (${code}); set NODEROLL_STATE_DIR to a folder that you can write to`
    throw new NoderollError('usage', message, { cause })
  }
}

/** Replaces a file in one step, so that a crash cannot leave half of it. */
export function writeState(path: string, value: object): void {
  createPrivateFolder(dirname(path))
  const unfinished = `${path}.${process.pid}`
  writeFileSync(unfinished, JSON.stringify(value), { flush: true })
  renameSync(unfinished, path)
}

/** Returns null if the file does not exist. */
export function readState<T>(path: string, schema: z.ZodType<T>): T | null {
  if (!existsSync(path)) return null
  try {
    return schema.parse(JSON.parse(readFileSync(path, 'utf8')))
  } catch (cause) {
    const message = `could not read ${path}: it is damaged, or belongs to another user; delete this file`
    throw new NoderollError('usage', message, { cause })
  }
}
