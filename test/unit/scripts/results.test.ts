import { appendFile, writeFile } from 'node:fs/promises'
import { basename, join, relative } from 'node:path'
import { expect, it } from 'vitest'
import { ROOT } from '../../../scripts/install.mjs'
import { readResults } from '../../../scripts/results.mjs'
import { runCommands } from '../../../scripts/run-commands.mjs'
import { progressLines, resultsOf, slowestLines, withoutPassed } from '../../../scripts/suite-progress.mjs'
import { folderWith } from '../../support/ssh/folder-with.ts'

const PASSES = "it('passes', () => {})"

it('a suite continues with the files that have not passed whole, and names the commit of each pass', async () => {
  delete process.env.NODEROLL_RESULT_LOG
  const tests = {
    'good.test.ts': PASSES,
    'bad.test.ts': "it('fails', () => expect(1).toBe(2))",
    'skips.test.ts': `${PASSES}\nit('skips', ({ skip }) => skip())`,
    'throws.test.ts':
      "it('throws later', () => new Promise((end) => { Promise.reject(new Error()); setTimeout(end, 20) }))",
  }
  const folder = await folderWith(tests)
  const reporter = `--reporter=${join(ROOT, 'scripts/result-reporter.mjs')}`
  const vitest = `'${process.execPath}' node_modules/vitest/vitest.mjs run --globals --root '${folder}' '${reporter}'`
  const files = Object.keys(tests).map((name) => relative(ROOT, join(folder, name)))
  const all = [
    { part: 'check', words: ['true'] },
    { part: 'tests', words: ['sh', '-c', `${vitest} $(basename -a "$@")`, 'sh'], files },
  ]
  const file = join(folder, 'results.jsonl')
  const left = () => withoutPassed(all, readResults(file))
  const runOn = (commit: string) =>
    runCommands(left(), { eachMinutes: 5, totalMinutes: 5 }, String, { log: { file, commit } })

  await runOn('first')
  await appendFile(file, '\n{"part":"te')
  expect(left().map((command) => command.files?.map((path) => basename(path)))).toEqual([Object.keys(tests).slice(1)])
  for (const name of Object.keys(tests)) await writeFile(join(folder, name), PASSES)
  await runOn('second')

  expect(progressLines(resultsOf(all, readResults(file)))).toEqual([
    'Of 5 test files and commands, 5 have passed, 0 have failed, and 0 are missing.',
    `  passed on first: true, ${files[0]}`,
    `  passed on second: ${files.slice(1).join(', ')}`,
  ])
})

it('the end of a suite lists its slowest files first', () => {
  const took = (name: string, seconds: number) => ({ part: 'a', name, seconds, state: 'passed' as const, commit: 'c' })

  expect(slowestLines([took('a.test.ts', 3), took('npm run demo', 90), took('b.test.ts', 40)])).toEqual([
    'The slowest test files:',
    '    40 s  b.test.ts',
    '     3 s  a.test.ts',
  ])
})
