import { expect, it } from 'vitest'
import { withEvictions } from '../../../../src/core/workloads/evictions.ts'

const first = { id: 'Deployment shop/web', ready: 3, wanted: 3, revision: '1', atMs: 1 }

it.each([
  ['keeps', 'a lost pod', { ready: 2 }],
  ['follows', 'no change', {}],
  ['keeps', 'a scale-up with a lost pod', { ready: 2, wanted: 5 }],
  ['follows', 'a scale-up', { ready: 5, wanted: 5 }],
  ['follows', 'a scale-down', { ready: 1, wanted: 1 }],
  ['follows', 'an update', { revision: '2' }],
  ['keeps', 'an update with a lost pod', { ready: 2, revision: '2' }],
])('the note of an evicted workload: %s, after %s', (verb, _, change) => {
  const now = { ...first, ...change, atMs: 2 }

  expect(withEvictions([first], [now])).toEqual([verb === 'keeps' ? first : now])
})
