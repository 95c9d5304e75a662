import { afterEach, beforeEach } from 'vitest'

/**
 * Holds back what a test writes to stderr, and prints it only if the test fails. Workers and activities log there, and
 * many tests cause errors on purpose. Vitest's option `silent` covers only `console`.
 */
export function showLogsOnlyOfFailedTests(): void {
  beforeEach(({ task, onTestFailed }) => {
    running++
    onTestFailed(() => {
      if (held.length > 0) write(`\nLog of the failed test "${task.name}":\n${held.join('')}\n`)
    })
    if (running === 1) held.length = 0
  })
  afterEach(() => {
    running--
  })
}

/** Concurrent tests share the log. */
let running = 0
const held: string[] = []
const write = process.stderr.write.bind(process.stderr)

process.stderr.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
  held.push(Buffer.from(chunk).toString())
  const written = rest.at(-1)
  if (typeof written === 'function') process.nextTick(written)
  return true
}
