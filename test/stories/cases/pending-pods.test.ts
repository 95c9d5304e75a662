import { expect, it } from 'vitest'
import { play } from '../case.ts'
import type { App, End } from '../story.ts'

const WEB: App = { name: 'web', replicas: 4, apart: true, budget: true }
const codesOf = (end?: End) => end?.plan?.findings?.map(({ code }) => code)

it('expects the failure at a PDB that a Pending replica has used up, and names a way out', async () => {
  const [blocked, retry] = await play({
    apps: [WEB],
    hasNoControl: true,
    runs: [{ plansFirst: true }, { follows: 'relax' }],
  })

  expect(blocked?.planBefore?.findings).toContainEqual(
    expect.objectContaining({ code: 'budgetNeedsNode', fails: 'budget' }),
  )
  expect([blocked?.type, retry?.type]).toEqual(['DrainBlocked', 'done'])
})

it('expects no failure for a replica that has only just become Pending', async () => {
  const [end] = await play({
    apps: [{ ...WEB, replicas: 3 }],
    life: [
      { what: 'scale', by: 1, at: -30 },
      { what: 'scale', by: -1, at: 60 },
    ],
  })

  expect([end?.type, codesOf(end)]).toEqual(['done', expect.not.arrayContaining(['budgetNeedsNode'])])
})

it('warns that a Pending pod of a StatefulSet can take the node of an earlier one', async () => {
  const [end] = await play({ apps: [{ ...WEB, kind: 'StatefulSet', budget: undefined }] })

  expect([end?.type, codesOf(end)]).toEqual(['DrainBlocked', expect.arrayContaining(['pendingPodsFirst'])])
})

it('expects no failure for the Pending extra pod of an update, which the PDB does not need', async () => {
  const [end] = await play({ apps: [{ ...WEB, replicas: 3 }], life: [{ what: 'deploy', at: -1_500 }] })

  expect([end?.type, end?.plan?.findings?.filter(({ fails }) => fails)]).toEqual(['done', []])
})
