import { readFileSync, rmSync, statSync, utimes, writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'

export const POLL_MS = 50
const STOP_MS = 5_000
/** Its holder renews a lock. An older lock names a process id that another program has received since. */
const STALE_LOCK_MS = 180_000

/** True if this user has a running process with this id. */
export function isAlive(pid: number): boolean {
  // In a container without an init process, an ended process stays in the table as a zombie.
  return send(pid, 0) && !/\) Z /.test(textIfExists(`/proc/${pid}/stat`))
}

export async function stopProcess(pid: number): Promise<void> {
  for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
    if (isAlive(pid)) send(pid, signal)
    const until = performance.now() + STOP_MS
    while (isAlive(pid) && performance.now() < until) await sleep(POLL_MS)
  }
}

/** Runs `act` in only one process at a time. `onWait` gets the id of the other process, and may throw. */
export async function withFileLock<T>(path: string, act: () => Promise<T>, onWait?: (pid: string) => void): Promise<T> {
  while (!tryLock(path)) {
    const holder = textIfExists(path)
    if (holder !== '') onWait?.(holder)
    await sleep(POLL_MS)
  }
  const renewing = setInterval(() => utimes(path, new Date(), new Date(), () => undefined), STALE_LOCK_MS / 10)
  try {
    return await act()
  } finally {
    clearInterval(renewing)
    rmSync(path, { force: true })
  }
}

function tryLock(path: string): boolean {
  try {
    writeFileSync(path, String(process.pid), { flag: 'wx' })
    return true
  } catch (error) {
    // A full disk still creates the file. Empty, it would hold up the next command until it is stale.
    if ((error as NodeJS.ErrnoException).syscall === 'write') rmSync(path, { force: true })
    if (!hasCode(error, 'EEXIST')) throw error
  }
  const holder = textIfExists(path)
  const ageMs = Date.now() - (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Date.now())
  const isStale = ageMs > STALE_LOCK_MS || (holder !== '' && !isAlive(Number(holder)))
  if (isStale && textIfExists(path) === holder) rmSync(path, { force: true })
  return false
}

function send(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return pid > 0 && process.kill(pid, signal)
  } catch (error) {
    if (hasCode(error, 'ESRCH', 'EPERM')) return false
    throw error
  }
}

function textIfExists(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch (error) {
    if (hasCode(error, 'ENOENT', 'ESRCH')) return ''
    throw error
  }
}

export function hasCode(error: unknown, ...codes: readonly string[]): boolean {
  return codes.includes((error as NodeJS.ErrnoException).code ?? '')
}
