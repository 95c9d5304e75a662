// @ts-check
// Compares the commands of a suite with the results so far.

/**
 * @typedef {import('./run-commands.mjs').Command} Command
 * @typedef {import('./results.mjs').Result} Result
 */

const SLOWEST_FILES = 10

/**
 * Returns what a command has a result for: each of its test files, or else the command itself.
 * @param {Command} command
 * @returns {readonly string[]}
 */
export function namesOf({ files, words }) {
  return files ?? [words.join(' ').replace(' --silent', '').replace(/ --$/, '')]
}

/**
 * @param {readonly Command[]} commands
 * @param {readonly Result[]} known
 * @returns {Result[]} one result for each test file and each other command
 */
export function resultsOf(commands, known) {
  return commands.flatMap((command) => {
    const { part } = command
    return namesOf(command).map(
      (name) =>
        known.find((one) => one.part === part && one.name === name) ?? {
          part,
          name,
          state: 'missing',
          seconds: 0,
          commit: '',
        },
    )
  })
}

/**
 * @param {readonly Command[]} commands
 * @param {readonly Result[]} known
 * @returns {Command[]} the commands for the failed and the missing results
 */
export function withoutPassed(commands, known) {
  return commands.flatMap((command) => {
    const left = resultsOf([command], known).flatMap(({ name, state }) => (state === 'passed' ? [] : name))
    return left.length === 0 ? [] : { ...command, ...(command.files && { files: left }) }
  })
}

/**
 * @param {readonly Result[]} results
 * @returns {string[]}
 */
export function progressLines(results) {
  const inState = (/** @type {Result['state']} */ state) => results.filter((one) => one.state === state)
  const [passed, failed, missing] = [inState('passed'), inState('failed'), inState('missing')]
  return [
    `Of ${results.length} test files and commands, ${passed.length} have passed, ${failed.length} have failed, and ${missing.length} are missing.`,
    ...[...new Set(passed.map(({ commit }) => commit))].map(
      (commit) => `  passed on ${commit}: ${sayParts(passed.filter((one) => one.commit === commit))}`,
    ),
    ...failed.map(({ commit, name }) => `  failed on ${commit}: ${name}`),
    ...(missing.length === 0 ? [] : [`  not run, or with skipped tests: ${sayParts(missing)}`]),
  ]
}

/**
 * @param {readonly Result[]} results
 * @returns {string[]}
 */
export function slowestLines(results) {
  const files = results.filter(({ name, seconds }) => name.endsWith('.test.ts') && seconds > 0)
  const slowest = files.sort((a, b) => b.seconds - a.seconds).slice(0, SLOWEST_FILES)
  const lines = slowest.map(({ name, seconds }) => `${String(seconds).padStart(6)} s  ${name}`)
  return lines.length === 0 ? [] : ['The slowest test files:', ...lines]
}

/**
 * @param {readonly Result[]} results
 * @returns {string}
 */
function sayParts(results) {
  if (results.length <= 3) return results.map(({ name }) => name).join(', ')
  const parts = [...new Set(results.map(({ part }) => part))]
  return parts.map((part) => `${results.filter((one) => one.part === part).length} in ${part}`).join(', ')
}
