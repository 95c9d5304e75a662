import { chmodSync, existsSync, lstatSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, isAbsolute, join, resolve } from 'node:path'
import type { z } from 'zod'
import { NoderollError } from '../client/noderoll-error.ts'
import type { Variables } from '../client/setting.ts'

export const PRIVATE_FILE = 0o600
export const FOR_OTHERS = 0o077

/** What noderoll keeps in the state folder. */
const OWN_ENTRIES = [
  ...['bin', 'bin/temporal', 'keys', 'targets', 'users'],
  ...['server.json', 'temporal.db', 'temporal.log', 'worker.log', 'worker.log.old'],
]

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

/**
 * Closes noderoll's entries to other users, and refuses an entry that another user has put there. The folder itself
 * keeps its mode, because it can be a volume or a home folder with other content.
 */
export function makeStatePrivate(folder: string): void {
  for (const path of OWN_ENTRIES.map((name) => join(folder, name)).filter((one) => existsSync(one))) {
    const entry = lstatSync(path)
    // Some mounted volumes show one fixed owner for all files.
    if (entry.uid !== process.getuid?.() && entry.uid !== statSync(folder).uid) {
      const message = `could not use ${path}: it belongs to another user; delete it, or set NODEROLL_STATE_DIR to a folder of your own`
      throw new NoderollError('usage', message)
    }
    const isOpen = (entry.mode & FOR_OTHERS) !== 0 && !entry.isSymbolicLink()
    if (isOpen && entry.uid === process.getuid?.()) chmodSync(path, entry.mode & ~FOR_OTHERS)
  }
}

/** Replaces a file in one step, so that a crash cannot leave half of it. */
export function writeState(path: string, value: object): void {
  createPrivateFolder(dirname(path))
  const unfinished = `${path}.${process.pid}`
  writeFileSync(unfinished, JSON.stringify(value), { flush: true, mode: PRIVATE_FILE })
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

export const databaseIn = (folder: string): string => join(folder, 'temporal.db')

export function hasDatabase(folder: string): boolean {
  return existsSync(databaseIn(folder))
}
