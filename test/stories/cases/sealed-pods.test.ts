import { expect, it } from 'vitest'
import { play } from '../case.ts'
import type { App } from '../story.ts'
import { saying } from './words.ts'

const VAULT: App = { name: 'vault', kind: 'StatefulSet', on: ['w-1', 'w-2', 'w-3'], budget: true, sealedFor: 100_000 }
const LAYOUTS: Partial<App>[] = [
  {},
  { budget: undefined },
  { on: ['w-1', 'w-1', 'w-2'] },
  { on: ['w-1', 'w-1', 'w-2'], budget: undefined },
  { on: ['w-2', 'w-2', 'w-3'] },
  { apart: true },
]

it.each(LAYOUTS)('keeps the majority of a Vault that a person must unseal: %j', async (more) => {
  const ends = await play({ apps: [{ ...VAULT, ...more }], hasNoControl: true, runs: [{}, {}] })

  expect(ends).toMatchObject(Array(2).fill({ said: saying(/is sealed.*unseal pod/s), fewest: { vault: 2 } }))
  expect(ends[0]?.said).not.toContain('workloads.skip')
})

it.each(LAYOUTS)('waits for each pod of a Vault that unseals itself: %j', async (more) => {
  const ends = await play({ apps: [{ ...VAULT, ...more, sealedFor: 100 }] })

  expect(ends).toMatchObject([{ type: 'done', said: '', fewest: { vault: 2 }, ready: { vault: 3 } }])
})

it('waits for each seal in an undo, too', async () => {
  const apps = [{ ...VAULT, budget: undefined, apart: true, sealedFor: 900 } as const]

  const ends = await play({ apps, hasNoControl: true, runs: [{}, {}, {}, { pause: 10, spec: { undo: true } }] })

  expect(ends.at(-1)?.fewest).toEqual({ vault: 2 })
})

it.each([true, undefined] as const)(
  'keeps the limit beside an accepted seal, as the plan says; PDB: %s',
  async (budget) => {
    const [, end] = await play({ apps: [{ ...VAULT, budget }], hasNoControl: true, runs: [{}, { follows: 'accept' }] })

    expect(end).toMatchObject({ said: saying(/is sealed/), fewest: { vault: 2 } })
    expect(end?.plan?.findings).toContainEqual(expect.objectContaining({ code: 'sealedPod' }))
  },
)
