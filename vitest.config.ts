import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { configDefaults, defineConfig, type TestProjectInlineConfiguration } from 'vitest/config'
import { QUICK, SLOW } from './scripts/suites.mjs'
import { LongestFirst } from './test/support/run/longest-first.ts'

/** True for `npm run test:real`, which also runs the tests in test/real. */
const isReal = process.env.NODEROLL_KUBERNETES === 'real'
/** Tests without servers do not wait. More processes than cores would only load the same modules again. */
const withoutServers = process.env.NODEROLL_TEST_PARTS === 'none'
/** Vitest does not pass `--exclude` on to its projects. */
const { exclude = [] } = parseArgs({ options: { exclude: { type: 'string', multiple: true } }, strict: false }).values
const excluded = [...configDefaults.exclude, ...exclude.map(String), ...(isReal ? [] : ['test/real/**'])]

const toPattern = (path: string): string => (path.endsWith('/') ? `${path}**/*.test.ts` : path)

function project(name: string, paths: readonly string[], except: readonly string[]): TestProjectInlineConfiguration {
  return {
    test: {
      name,
      include: paths.map(toPattern),
      exclude: [...excluded, ...except.map(toPattern)],
      // Runs for each test file. Restores the environment variables, because several test files share a process.
      setupFiles: ['test/support/run/each-file.ts'],
      pool: 'forks',
      // Compile each function at its first call, and collect garbage less often. This saves a tenth of the CPU time.
      execArgv: ['--always-sparkplug', '--max-semi-space-size=32', '--initial-old-space-size=2000'],
      // Share loaded modules between test files. Otherwise, loading them again takes a fifth of the CPU time.
      isolate: false,
      // Must equal AT_ONCE in the chaos test, so that each parallel run has its own cluster.
      maxConcurrency: 5,
      fileParallelism: true,
      // The longest tests take a minute, but much longer on a busy machine.
      testTimeout: 480_000,
      hookTimeout: 480_000,
      retry: 0,
    },
  }
}

export default defineConfig({
  test: {
    // `npm test` runs the first project, `.ci/run` the first two, and `npm run test:release` all three.
    projects: [project('quick', QUICK, SLOW), project('ci', ['test/'], [...QUICK, ...SLOW]), project('slow', SLOW, [])],
    // All projects share these servers.
    globalSetup: ['test/support/run/global-setup.ts'],
    // Must not exceed SLOTS in test/support/run/ports.ts. A real control plane needs much CPU time, so run fewer test
    // files at once.
    maxWorkers: withoutServers ? availableParallelism() : isReal ? 4 : 7,
    sequence: { sequencer: LongestFirst },
    reporters: ['default'],
  },
})
