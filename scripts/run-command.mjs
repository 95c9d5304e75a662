// Runs one command of a suite, and stops it with all its servers.

import { spawn } from 'node:child_process'
import { ROOT } from './install.mjs'

/** How long a command may take to stop its servers. */
const GRACE_MS = 30_000

/** @typedef {{ code: number | null, output: string, stoppedBy: string | null }} Ending */

/**
 * @param {import('./run-commands.mjs').Command} command
 * @param {number} limitMs
 * @param {(text: string) => void} write
 * @param {AbortSignal} suiteEnd
 * @returns {Promise<Ending>}
 */
export async function runCommand({ words: [program, ...args], files = [], env }, limitMs, write, suiteEnd) {
  if (limitMs <= 0) return { code: null, output: '', stoppedBy: 'the time limit' }
  // The command gets its own process group, so that a signal also reaches the servers that it has started.
  const child = spawn(program, [...args, ...files], {
    cwd: ROOT,
    env: { ...env, ...process.env },
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  })
  /** @type {Ending} */
  const ending = { code: null, output: '', stoppedBy: null }
  const print = (/** @type {string} */ text) => {
    ending.output += text
    write(text)
  }
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', print)
  child.on('error', (error) => print(`could not start ${program}: ${error.message}\n`))

  const kill = () => {
    signalGroup(child, 'SIGKILL')
    // A process that has left the group can keep the output open.
    for (const stream of [child.stdout, child.stderr]) stream.destroy()
  }
  const stop = (/** @type {string} */ cause) => {
    ending.stoppedBy ??= cause
    signalGroup(child, 'SIGTERM')
    timers.push(setTimeout(kill, GRACE_MS))
  }
  const timers = [setTimeout(stop, limitMs, 'the time limit')]
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP']
  for (const signal of signals) process.on(signal, stop)
  const stopWithSuite = () => stop(suiteEnd.reason)
  suiteEnd.addEventListener('abort', stopWithSuite)
  ending.code = await new Promise((resolve) => child.on('close', resolve))
  // Temporal's workers handle SIGTERM, so the test processes of a stopped vitest would stay.
  if (ending.stoppedBy !== null) kill()
  for (const signal of signals) process.off(signal, stop)
  suiteEnd.removeEventListener('abort', stopWithSuite)
  for (const timer of timers) clearTimeout(timer)
  return ending
}

/**
 * @param {import('node:child_process').ChildProcess} child
 * @param {NodeJS.Signals} signal
 */
function signalGroup(child, signal) {
  try {
    process.kill(-child.pid, signal)
  } catch (error) {
    if (error.code !== 'ESRCH') throw error
  }
}
