// Runs inside vitest. Collects the fast unit tests once, and then calls them for each mutant that runner.mjs names.
import { readdirSync } from 'node:fs'
import { resolve } from 'node:path'
import { BroadcastChannel } from 'node:worker_threads'
import * as fc from 'fast-check'
import { describe, expect, it, type RunnerTask, TestRunner } from 'vitest'

interface MutantRun {
  readonly activeMutant: { readonly id: string }
  /** The ids of the tests that execute the mutant. */
  readonly testFilter?: readonly string[]
  /** Ends an endless loop. */
  readonly hitLimit?: number
}

/** The mutated code reads and writes this object. */
interface Switches {
  activeMutant?: string | undefined
  currentTestId?: string | undefined
  hitCount?: number | undefined
  hitLimit?: number | undefined
  readonly mutantCoverage?: unknown
}

interface LoadedTest {
  readonly id: string
  readonly name: string
  readonly fileName: string
  run(): unknown
}

const FOLDERS = ['test/unit/core', 'test/unit/steering']
/** Random tests and tests of large sizes, by file or title. Each takes longer than hundreds of other tests. */
const SLOW = /(properties|parallel-drains|surge-rollouts)\.test|,000 (finished hosts|nodes)|too slow for a page/
/** Stryker's `TestStatus`. */
const [PASSED, FAILED] = [0, 1]

const switches: Switches = {}
Object.assign(globalThis, { __stryker__: switches })
fc.configureGlobal({ seed: 1 })

// This test never ends, so vitest does not run the others. Stryker ends the process.
it('answers Stryker', ({ task }) => {
  const tests = task.file.tasks.filter((one) => one !== task).flatMap((file) => testsIn(file, file.name))
  expect(tests.length).toBeGreaterThan(0)
  const channel = new BroadcastChannel('mutation')
  channel.onmessage = async (message) => {
    const { data } = message as { readonly data: MutantRun | null }
    channel.postMessage(await (data === null ? readCoverage(tests) : tryMutant(tests, data)))
  }
  channel.postMessage({ status: 'loaded' })
  return new Promise(() => undefined)
})

for (const folder of FOLDERS)
  for (const file of readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort())
    if (file.endsWith('.test.ts') && !SLOW.test(file))
      describe(`${folder}/${file}`, () => import(resolve(folder, file)))

/** Leaves out each suite with hooks, because only vitest itself runs those. */
function testsIn(task: RunnerTask, fileName: string): LoadedTest[] {
  if (SLOW.test(task.name)) return []
  if (task.type === 'test') return [{ id: task.id, name: task.fullTestName, fileName, run: TestRunner.getTestFn(task) }]
  const hasHooks = Object.values(TestRunner.getSuiteHooks(task)).flat().length > 0
  return hasHooks ? [] : task.tasks.flatMap((one) => testsIn(one, fileName))
}

async function readCoverage(tests: readonly LoadedTest[]): Promise<object> {
  const results: object[] = []
  for (const test of tests) {
    const [{ id }, startedMs] = [test, performance.now()]
    const failureMessage = await failureOf(test, { currentTestId: id })
    const [status, timeSpentMs] = [failureMessage === null ? PASSED : FAILED, performance.now() - startedMs]
    results.push({ id, name: test.name, fileName: resolve(test.fileName), status, failureMessage, timeSpentMs })
  }
  return { status: 'complete', tests: results, mutantCoverage: switches.mutantCoverage ?? { static: {}, perTest: {} } }
}

async function tryMutant(tests: LoadedTest[], { activeMutant, testFilter, hitLimit }: MutantRun): Promise<object> {
  const covering = testFilter && new Set(testFilter)
  let nrOfTests = 0
  for (const [index, test] of tests.entries()) {
    if (covering?.has(test.id) === false) continue
    nrOfTests++
    const failureMessage = await failureOf(test, { activeMutant: activeMutant.id, hitCount: 0, hitLimit })
    if (failureMessage === null) continue
    // A mutant can change data that tests share. All later mutants would then count as noticed.
    if ((await failureOf(test, {})) !== null)
      return { status: 'error', errorMessage: `${test.name} fails without a mutant` }
    // The next mutant is close to this one, so the same test often notices it.
    tests.unshift(...tests.splice(index, 1))
    return { status: 'killed', killedBy: [test.id], failureMessage, nrOfTests }
  }
  return { status: 'survived', nrOfTests }
}

async function failureOf(test: LoadedTest, set: Switches): Promise<string | null> {
  Object.assign(switches, { activeMutant: undefined, currentTestId: undefined, hitCount: undefined }, set)
  try {
    await test.run()
    return null
  } catch (error) {
    return String(error)
  }
}
