// @ts-check
// The results of a suite, as one line of JSON for each test file or command. Each line is written as soon as its result
// is known, so that a stop loses nothing.
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs'
import { dirname } from 'node:path'

/**
 * @typedef {object} Result
 * @property {string} part
 * @property {string} name a test file, or a command
 * @property {'passed' | 'failed' | 'missing'} state
 * @property {number} seconds
 * @property {string} commit
 *
 * @typedef {{ file: string, commit: string }} ResultLog
 */

/**
 * @param {ResultLog} log
 * @param {Omit<Result, 'commit'>} result
 */
export function addResult({ file, commit }, result) {
  mkdirSync(dirname(file), { recursive: true })
  appendFileSync(file, `\n${JSON.stringify({ ...result, commit })}`)
}

/**
 * Returns the latest result of each test file and command.
 * @param {string} file
 * @returns {Result[]}
 */
export function readResults(file) {
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : []
  /** @type {Result[]} A power cut can leave half a line. */
  const all = lines.filter((line) => /^\{.*\}$/.test(line)).map((line) => JSON.parse(line))
  return [...new Map(all.map((result) => [`${result.part} ${result.name}`, result])).values()]
}
