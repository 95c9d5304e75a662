import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { FROZEN_FILE, FROZEN_RELEASE, frozenCode } from '../../scripts/freeze.mjs'
import { isInHistory, ROOT } from './releases.js'

it('the frozen workflow is what scripts/freeze.mjs makes from its commit', async ({ skip }) => {
  if (!(await isInHistory(FROZEN_RELEASE))) skip(`the git history lacks ${FROZEN_RELEASE}; run git fetch --unshallow`)

  expect(await readFile(join(ROOT, FROZEN_FILE), 'utf8')).toBe(await frozenCode())
})
