// @ts-check
import { relative } from 'node:path'
import { ROOT } from './install.mjs'
import { addResult } from './results.mjs'

/** @typedef {import('vitest/node').TestModule} TestModule */

/** Writes the result of each test file to the log in NODEROLL_RESULT_LOG, which run-commands.mjs sets. */
export default class ResultReporter {
  /** @type {import('./results.mjs').ResultLog & { part: string }} */
  #log = JSON.parse(process.env.NODEROLL_RESULT_LOG ?? '')

  /** @param {TestModule} file */
  onTestModuleEnd(file) {
    // Vitest prints the errors only at the end of its run, which can be hours later.
    for (const test of file.children.allTests('failed'))
      console.log(`${test.fullName}: ${test.result().errors?.[0]?.message}`)
    // A stop ends a file with skipped tests, and without a failure.
    const isWhole = [...file.children.allTests()].every((test) => test.result().state === 'passed')
    this.#add(file, file.state() === 'failed' ? 'failed' : isWhole ? 'passed' : 'missing')
  }

  /**
   * An error outside of a test fails its file, or all files if its origin is unknown.
   * @param {readonly TestModule[]} files
   * @param {readonly Record<string, unknown>[]} errors
   */
  onTestRunEnd(files, errors) {
    for (const { VITEST_TEST_PATH: path } of errors) {
      const suspects = files.filter((file) =>
        path ? file.moduleId === path : ['pending', 'queued'].includes(file.state()),
      )
      for (const file of suspects.length > 0 ? suspects : files) this.#add(file, 'failed')
    }
  }

  /**
   * @param {TestModule} file
   * @param {import('./results.mjs').Result['state']} state
   */
  #add(file, state) {
    const seconds = Math.round(file.diagnostic().duration / 1000)
    addResult(this.#log, { part: this.#log.part, name: relative(ROOT, file.moduleId), state, seconds })
  }
}
