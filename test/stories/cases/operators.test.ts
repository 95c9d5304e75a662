import { expect, it } from 'vitest'
import { play } from '../case.ts'
import { lateBudget } from './words.ts'

it.each([
  ['CloudNativePG', undefined],
  ['an operator with unknown labels', 'example.com/duty'],
])('drains a node with a primary and its replica: %s', async (_, roleLabel) => {
  const ends = await play({
    apps: [{ name: 'pg', kind: 'CloudNativePG', on: ['w-1', 'w-1', 'w-2'], primary: 2, roleLabel }],
  })

  expect(ends).toMatchObject([{ type: 'done', fewest: { pg: 2 } }])
})

it('drains a node whose Longhorn waits for a pod that needs this node', async () => {
  const ends = await play({
    apps: [{ name: 'db', kind: 'StatefulSet', pinnedTo: 'w-1', volume: 'ReadWriteOnce' }],
    hasLonghorn: true,
  })

  expect(ends).toMatchObject([{ type: 'done', ready: { db: 1 } }])
})

it.each([undefined, 'example.com/duty'])(
  'gives the last room to the replica, with the role label %s',
  async (roleLabel) => {
    const ends = await play({
      room: 2,
      apps: [
        { name: 'pg', kind: 'CloudNativePG', on: ['w-1', 'w-1', 'w-2'], primary: 2, roleLabel },
        { name: 'web', on: ['w-2', 'w-3'] },
      ],
      spec: { nodes: ['w-1'] },
    })

    expect(ends).toMatchObject([{ type: 'done', fewest: { pg: 2 } }])
  },
)

it('takes no database down for Longhorn while the budget of another pod blocks the drain', async () => {
  const ends = await play({
    apps: [
      { name: 'db', kind: 'StatefulSet', pinnedTo: 'w-1', volume: 'ReadWriteOnce' },
      { name: 'queue', kind: 'StatefulSet', pinnedTo: 'w-1', replicas: 2, budget: true },
    ],
    life: [lateBudget('queue', 'w-1')],
    hasLonghorn: true,
  })

  expect(ends).toMatchObject([{ type: 'DrainBlocked', fewest: { db: 1 } }])
})

it('does not wait for Longhorn on a node that only gives pods to a canary', async () => {
  const [end] = await play({
    nodes: 2,
    apps: [
      { name: 'db', kind: 'StatefulSet', pinnedTo: 'w-2', volume: 'ReadWriteOnce' },
      { name: 'web', replicas: 2 },
    ],
    hasLonghorn: true,
    spec: { stages: [{ nodes: 1, soak: '1m' }] },
  })

  expect(end).toMatchObject({ type: 'done', said: '' })
  expect(end?.seconds).toBeLessThan(900)
})
