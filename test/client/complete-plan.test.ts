import { expect, it } from 'vitest'
import { completePlan } from '../../src/client/complete-plan.js'

const LISTS = { startsStopped: [], skipped: [], notes: [], warnings: [], refusals: [], pools: [] }
const COMMON = { cluster: 'prod', nodeCount: 4, ...LISTS }
const batches = [
  { pool: 'worker', recovery: true, nodes: ['w-4'] },
  { pool: 'worker', recovery: false, nodes: ['w-1', 'w-2'] },
  { pool: 'worker', recovery: false, nodes: ['w-3'] },
]
const order = [
  { pool: 'worker', recovery: true, nodes: ['w-4'], nodeCount: 1, atOnce: 1 },
  { pool: 'worker', recovery: false, nodes: ['w-1', 'w-2', 'w-3'], nodeCount: 3, atOnce: 2 },
]

it.each([
  ['batches', { batches, batchCount: 3 }],
  ['an order', { order }],
])('a plan has all fields if an older worker returns only %s', (_, fields) => {
  const expected = { ...COMMON, order, batches, batchCount: 3, expectedSeconds: null, notMeasured: [] }

  expect(completePlan({ ...COMMON, ...fields })).toEqual(expected)
})

it('a plan also counts the batches of nodes that it does not name', () => {
  const large = { pool: 'worker', recovery: false, nodes: ['w-1'], nodeCount: 201, atOnce: 10 }

  expect(completePlan({ ...COMMON, order: [large] })).toMatchObject({ batches: [{ nodes: ['w-1'] }], batchCount: 21 })
})
