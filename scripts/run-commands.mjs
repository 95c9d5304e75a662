// Runs the commands of `.ci/run` and `npm run test:release`, and adds up their results.

import { spawn } from 'node:child_process'
import { ROOT } from './install.mjs'
import { CANNOT_RUN } from './real-cluster.mjs'
import { addResult } from './results.mjs'
import { namesOf } from './suite-progress.mjs'

/** How long a command may take to stop its servers. */
const GRACE_MS = 30_000

/**
 * @typedef {object} Command
 * @property {string} part
 * @property {readonly string[]} words
 * @property {readonly string[]} [files] test files, which follow the words
 * @property {Readonly<Record<string, string>> | undefined} [env] defaults for variables that the user has not set
 * @property {boolean} [printsCount] true if it prints `N passed, N failed`. Any other command counts as one test
 * @property {string} [failsWith] for a command that must fail: the text that it must print
 * @property {boolean} [isRequired] true if its failure ends the suite
 *
 * @typedef {{ eachMinutes: number, totalMinutes: number }} TimeLimits
 * @typedef {{ code: number | null, output: string, stoppedBy: string | null }} Ending
 */

/**
 * If a command fails or hangs, the next one still runs, unless it is required. The last line is `N passed, N failed`.
 * @param {readonly Command[]} commands
 * @param {TimeLimits} limits
 * @param {(text: string) => void} write
 * @param {{ log?: import('./results.mjs').ResultLog, summary?: () => string[] }} [options]
 * @returns {Promise<boolean>} true if a test passed and none failed
 */
export async function runCommands(commands, { eachMinutes, totalMinutes }, write, { log, summary = () => [] } = {}) {
  const endMs = performance.now() + totalMinutes * 60_000
  const total = { passed: 0, failed: 0 }
  const results = []
  const failures = []
  for (const command of commands) {
    const title = titleOf(command)
    const beganMs = performance.now()
    write(`== ${title}\n`)
    const { part, files } = command
    const env = { ...command.env, ...(log && { NODEROLL_RESULT_LOG: JSON.stringify({ ...log, part }) }) }
    const ending = await run({ ...command, env }, Math.min(eachMinutes * 60_000, endMs - beganMs), write)
    const { passed, failed, verdict } = judge(command, ending)
    total.passed += passed
    total.failed += failed
    const seconds = Math.round((performance.now() - beganMs) / 1000)
    const isStopped = ending.stoppedBy?.startsWith('SIG')
    if (log && !files && !isStopped && passed + failed > 0)
      addResult(log, { part, name: namesOf(command)[0], state: failed > 0 ? 'failed' : 'passed', seconds })
    results.push(`== ${title}: ${verdict} after ${seconds} s`)
    write(`${results.at(-1)}\n\n`)
    if (failed > 0) failures.push(...(ending.output.match(/^FAILED .*/gm) ?? [`FAILED ${title}`]))
    if (isStopped || (failed > 0 && command.isRequired)) break
  }
  // Repeat the results at the end, because CI logs often keep only the last lines.
  write(`${[...summary(), ...results, ...failures, `${total.passed} passed, ${total.failed} failed`].join('\n')}\n`)
  return total.passed > 0 && total.failed === 0
}

/**
 * @param {Command} command
 * @returns {string}
 */
function titleOf({ part, words, files }) {
  const line = words.join(' ').replace(' --silent', '')
  return `${part}: ${files ? `${line} (${files.length} of the test files)` : line.replace(/ --$/, '')}`
}

/**
 * @param {Command} command
 * @param {Ending} ending
 * @returns {{ passed: number, failed: number, verdict: string }}
 */
function judge({ printsCount, failsWith }, { code, output, stoppedBy }) {
  if (code === CANNOT_RUN) return { passed: 0, failed: 0, verdict: 'skipped, because this machine cannot run it,' }
  const hasEndedWell = stoppedBy === null && (failsWith ? code === 1 && output.includes(failsWith) : code === 0)
  const count = printsCount ? [...output.matchAll(/^(\d+) passed, (\d+) failed/gm)].at(-1) : undefined
  // A command can be stopped after it has printed a count without failures.
  const isOk = hasEndedWell && (!printsCount || count?.[2] === '0')
  return {
    passed: printsCount ? Number(count?.[1] ?? 0) : Number(isOk),
    failed: isOk ? 0 : Math.max(1, Number(count?.[2] ?? 0)),
    verdict: isOk ? 'ok' : stoppedBy ? `stopped by ${stoppedBy}` : `failed with exit code ${code}`,
  }
}

/**
 * @param {Command} command
 * @param {number} limitMs
 * @param {(text: string) => void} write
 * @returns {Promise<Ending>}
 */
async function run({ words: [program, ...args], files = [], env }, limitMs, write) {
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
    ending.stoppedBy = cause
    signalGroup(child, 'SIGTERM')
    timers.push(setTimeout(kill, GRACE_MS))
  }
  const timers = [setTimeout(stop, limitMs, 'the time limit')]
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP']
  for (const signal of signals) process.on(signal, stop)
  ending.code = await new Promise((resolve) => child.on('close', resolve))
  // Temporal's workers handle SIGTERM, so the test processes of a stopped vitest would stay.
  if (ending.stoppedBy !== null) kill()
  for (const signal of signals) process.off(signal, stop)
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
