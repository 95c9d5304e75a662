import { expect, it } from 'vitest'
import { problems } from '../../../scripts/checks/forbidden.mjs'

it.each([
  ['src/core/drain/a.ts', "why.includes('emptyDir')", 1],
  ['src/core/remedies/a.ts', "text.replace('rollout', 'drain')", 1],
  ['src/core/model/a.ts', '/budget/.test(one.reason)', 1],
  ['src/workflows/a.ts', "message.split(': ')", 1],
  ['src/cli/a.ts', "reason.startsWith('cancelled')", 1],
  ['src/activities/a.ts', 'job.node.why === DONOR_WHY', 1],
  ['src/core/a.ts', "reason !== 'it is off'", 1],
  ['src/providers/a.ts', "reason === 'Evicted'", 0],
  ['src/cli/a.ts', "import { errorKindIn } from '../core/remedies/stored-sentences.ts'", 1],
  ['src/core/model/a.ts', "text.split('/')", 0],
  ['src/core/remedies/stored-sentences.ts', "lastError.startsWith('cancelled')", 0],
])('finds code that reads a sentence in %s: %s', (path, text, count) => {
  expect(problems([{ path, text }])).toHaveLength(count)
})
