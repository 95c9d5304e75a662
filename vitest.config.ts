import { availableParallelism } from 'node:os'
import { configDefaults, defineConfig } from 'vitest/config'
import { LongestFirst } from './test/support/run/longest-first.js'

/** True for `npm run test:real`, which also runs the tests in test/real. */
const isReal = process.env.NODEROLL_KUBERNETES === 'real'
/** Tests without servers do not wait. More processes than cores would only load the same modules again. */
const withoutServers = process.env.NODEROLL_TEST_PARTS === 'none'

export default defineConfig({
  test: {
    include: ['test/**/*.test.ts'],
    exclude: [...configDefaults.exclude, ...(isReal ? [] : ['test/real/**'])],
    globalSetup: ['test/support/run/global-setup.ts'],
    // Runs for each test file. Restores the environment variables, because several test files share a process.
    setupFiles: ['test/support/run/each-file.ts'],
    pool: 'forks',
    // Compile each function at its first call, and collect garbage less often. This saves a tenth of the CPU time.
    execArgv: ['--always-sparkplug', '--max-semi-space-size=32', '--initial-old-space-size=2000'],
    // Share loaded modules between test files. Otherwise, loading them again takes a fifth of the CPU time.
    isolate: false,
    // Must not exceed SLOTS in test/support/run/ports.ts. A real control plane needs much CPU time, so run fewer test
    // files at once.
    maxWorkers: withoutServers ? availableParallelism() : isReal ? 4 : 7,
    // Must equal AT_ONCE in the chaos test, so that each parallel run has its own cluster.
    maxConcurrency: 5,
    fileParallelism: true,
    sequence: { sequencer: LongestFirst },
    // The longest tests take a minute, but much longer on a busy machine.
    testTimeout: 480_000,
    hookTimeout: 480_000,
    retry: 0,
    reporters: ['default'],
  },
})
