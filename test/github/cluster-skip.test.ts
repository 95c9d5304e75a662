import { spawnSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { ROOT } from '../../scripts/install.mjs'
import { CANNOT_RUN } from '../../scripts/real-cluster.mjs'

it('fails the tests of the real cluster if a program is missing, because CI passes with a skip', ({ skip }) => {
  const env = { ...process.env, TEMPORAL_CLI: '/missing/temporal' }

  const { status, stderr } = spawnSync(process.execPath, ['scripts/test-cluster.mjs'], {
    cwd: ROOT,
    env,
    encoding: 'utf8',
  })

  const isUnfitMachine = status === CANNOT_RUN && !stderr.includes(env.TEMPORAL_CLI)
  skip(isUnfitMachine, stderr)
  expect(stderr).toContain('TEMPORAL_CLI names /missing/temporal, which is not a program')
  expect(status).toBe(1)
})
