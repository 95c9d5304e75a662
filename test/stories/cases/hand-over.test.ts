import { expect, it } from 'vitest'
import { play } from '../case.ts'
import { ALL } from './words.ts'

const apps = [{ name: 'web', on: ALL }]
const HANDED_OVER = { type: 'cancelled', cordoned: [], ready: { web: 3 } }

it.each([
  ['a rollout', {}],
  ['a rollout with a limit', { limit: 2 }],
])('an upgrade finishes the machine that %s has stopped, and begins no other', async (_, spec) => {
  const ends = await play({ apps, life: [{ what: 'upgrade', after: 'w-2 stops' }], runs: [{ spec }] })

  expect(ends).toMatchObject([{ ...HANDED_OVER, stopped: ['w-1', 'w-2'], changed: ['w-1', 'w-2'] }])
})

it('an upgrade finishes a machine that still runs, if the old worker has sent its stop', async () => {
  const ends = await play({
    apps,
    life: [
      { what: 'stop is lost', on: 'w-1' },
      { what: 'upgrade', after: 'w-1 misses its stop' },
    ],
  })

  expect(ends).toMatchObject([{ ...HANDED_OVER, stopped: ['w-1'], changed: ['w-1'] }])
})

it('an upgrade gives a failed canary its old size, if the automatic undo had begun', async () => {
  const ends = await play({
    apps: [...apps, { name: 'agent', kind: 'DaemonSet' }],
    bad: { app: 'agent', symptom: 300 },
    spec: { stages: [{ nodes: 1, soak: '1h' }], onSoakFailure: 'undo' },
    life: [{ what: 'upgrade', before: 'resizeMachine', nth: 2 }],
  })

  expect(ends).toMatchObject([{ ...HANDED_OVER, stopped: ['w-1', 'w-1'], changed: [] }])
})

it('an upgrade changes nothing for a rollout that has lost the lock', async () => {
  const ends = await play({
    apps,
    life: [
      { what: 'lock is taken', before: 'chooseNodes' },
      { what: 'upgrade', before: 'chooseNodes', at: 1 },
    ],
    runs: [{ looksAfter: true }],
  })

  expect(ends).toMatchObject([{ ...HANDED_OVER, stopped: [], statusAfter: { holder: 'another-client' } }])
})
