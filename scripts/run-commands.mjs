// Runs the commands of `.ci/run` and `npm run test:release`, and adds up their results.

import { CANNOT_RUN } from './real-cluster.mjs'
import { addResult } from './results.mjs'
import { runCommand } from './run-command.mjs'
import { namesOf } from './suite-progress.mjs'

const REQUIRED_FAILED = 'the failure of a required part'

/**
 * @typedef {object} Command
 * @property {string} part
 * @property {readonly string[]} words
 * @property {readonly string[]} [files] test files, which follow the words
 * @property {Readonly<Record<string, string>> | undefined} [env] defaults for variables that the user has not set
 * @property {boolean} [printsCount] true if it prints `N passed, N failed`. Any other command counts as one test
 * @property {string} [failsWith] for a command that must fail: the text that it must print
 * @property {boolean} [isRequired] true if its failure ends the suite
 * @property {'computing' | 'waiting' | undefined} [lane] the two lanes run first, side by side. Other commands run alone
 *
 * @typedef {{ eachMinutes: number, totalMinutes: number }} TimeLimits
 * @typedef {import('./run-command.mjs').Ending} Ending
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
  const suiteEnd = new AbortController()

  /** @type {(command: Command, print: typeof write) => Promise<void>} */
  const runAndCount = async (command, print) => {
    const title = titleOf(command)
    const beganMs = performance.now()
    print(`== ${title}\n`)
    const { part, files } = command
    const env = { ...command.env, ...(log && { NODEROLL_RESULT_LOG: JSON.stringify({ ...log, part }) }) }
    const limitMs = Math.min(eachMinutes * 60_000, endMs - beganMs)
    const ending = await runCommand({ ...command, env }, limitMs, print, suiteEnd.signal)
    if (ending.stoppedBy === REQUIRED_FAILED) return print(`== ${title}: stopped by ${REQUIRED_FAILED}\n\n`)
    const { passed, failed, verdict } = judge(command, ending)
    total.passed += passed
    total.failed += failed
    const seconds = Math.round((performance.now() - beganMs) / 1000)
    const isStopped = ending.stoppedBy?.startsWith('SIG')
    if (log && !files && !isStopped && passed + failed > 0)
      addResult(log, { part, name: namesOf(command)[0], state: failed > 0 ? 'failed' : 'passed', seconds })
    results.push(`== ${title}: ${verdict} after ${seconds} s`)
    print(`${results.at(-1)}\n\n`)
    if (failed > 0) failures.push(...(ending.output.match(/^FAILED .*/gm) ?? [`FAILED ${title}`]))
    if (isStopped) suiteEnd.abort(ending.stoppedBy)
    else if (failed > 0 && command.isRequired) suiteEnd.abort(REQUIRED_FAILED)
  }
  /** @type {(lane: Command['lane'], print: typeof write) => Promise<void>} */
  const runLane = async (lane, print) => {
    for (const command of commands)
      if (command.lane === lane && !suiteEnd.signal.aborted) await runAndCount(command, print)
  }

  const computing = runLane('computing', write)
  // The other lane prints only after the end of this one, so that their lines do not mix.
  await Promise.all([computing, runLane('waiting', (text) => void computing.then(() => write(text)))])
  await runLane(undefined, write)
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
