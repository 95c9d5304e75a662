import { expect, it } from 'vitest'
import { play } from '../case.js'
import type { App } from '../story.js'
import { saying } from './words.js'

const VAULT: App = { name: 'vault', kind: 'StatefulSet', on: ['w-1', 'w-2', 'w-3'], budget: true, sealedFor: 100_000 }
const LAYOUTS: Partial<App>[] = [{}, { budget: undefined }, { on: ['w-1', 'w-1', 'w-2'] }, { apart: true }]

it.each(LAYOUTS)('keeps the majority of a Vault that a person must unseal: %j', async (more) => {
  const ends = await play({ apps: [{ ...VAULT, ...more }], hasNoControl: true, runs: [{}, {}] })

  expect(ends).toMatchObject(Array(2).fill({ said: saying(/is sealed.*unseal pod/s), fewest: { vault: 2 } }))
  expect(ends[0]?.said).not.toContain('workloads.skip')
})

it.each(LAYOUTS)('waits for each pod of a Vault that unseals itself: %j', async (more) => {
  const ends = await play({ apps: [{ ...VAULT, ...more, sealedFor: 100 }] })

  expect(ends).toMatchObject([{ type: 'done', said: '', fewest: { vault: 2 }, ready: { vault: 3 } }])
})

it('keeps the budget beside a pod whose seal a person has accepted, as the plan says', async () => {
  const [, end] = await play({ apps: [VAULT], hasNoControl: true, runs: [{}, { follows: 'accept' }] })

  expect(end).toMatchObject({ said: saying(/is sealed/), fewest: { vault: 2 } })
  expect(end?.plan?.findings).toContainEqual(expect.objectContaining({ code: 'sealedPod' }))
})
