import { execFile } from 'node:child_process'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'

const run = promisify(execFile)
const ROOT = new URL('../../../', import.meta.url)
/** A fast test file that starts no other processes. */
const FILES = ['test/unit/core/pools/offerings.test.ts']

describe('npm test', () => {
  let folder: string
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'noderoll-npm-test-'))
  })
  afterAll(() => rm(folder, { recursive: true, force: true }))

  /** Returns the output of `npm test -- ARGS`. */
  async function npmTest(...args: string[]): Promise<string> {
    const env = { ...process.env, NODEROLL_TEST_PARTS: 'none' }
    const { stdout } = await run(process.execPath, ['scripts/test.mjs', ...FILES, ...args], {
      cwd: ROOT,
      env,
    })
    return stdout
  }
  const lastLine = (text: string) => text.trim().split('\n').at(-1)

  it.each([
    ['another reporter and its output file', ['--reporter=json', '--outputFile=REPORT']],
    [
      'the reporter that counts the tests, and an output file for it',
      ['--reporter', 'json', '--outputFile.json=REPORT'],
    ],
  ])('prints the correct number of passed tests when it is given %s', async (_, args) => {
    const report = join(folder, 'report.json')

    const printed = await npmTest(...args.map((arg) => arg.replace('REPORT', report)))

    const { numPassedTests } = JSON.parse(await readFile(report, 'utf8'))
    await rm(report)
    expect(numPassedTests).toBeGreaterThan(0)
    expect(lastLine(printed)).toBe(`${numPassedTests} passed, 0 failed`)
  })
})
