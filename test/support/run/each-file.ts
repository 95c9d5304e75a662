import * as fc from 'fast-check'
import { afterAll } from 'vitest'
import { useOneSdk } from '../temporal/one-sdk.ts'
import { runFileChecks } from './file-checks.ts'
import { showLogsOnlyOfFailedTests } from './held-log.ts'

showLogsOnlyOfFailedTests()
useOneSdk()

// The same code must give the same verdict. So a property test without its own seed gets this one.
fc.configureGlobal({ seed: Number(process.env.NODEROLL_RANDOM_SEED ?? 1) })

// Vitest runs this file before each test file. Restore the environment variables after each test file, because the next
// one can run in the same process.
const environment = { ...process.env }

afterAll(async () => {
  try {
    await runFileChecks()
  } finally {
    for (const name of Object.keys(process.env)) if (!(name in environment)) delete process.env[name]
    Object.assign(process.env, environment)
  }
})
