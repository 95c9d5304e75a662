import { expect, it } from 'vitest'
import { play } from '../case.ts'
import type { App, Story } from '../story.ts'
import { UNHEALTHY } from './words.ts'

/** Each node runs one application. */
function slowStartOf(nodes: number, spec: object = {}, ...more: App[]): Story {
  const apps = Array.from({ length: nodes }, (_, at) => ({ name: `app-${at + 1}`, on: [`w-${at + 1}`] }))
  return { nodes, atOnce: 4, apps: [...apps, ...more], spec: { slowStart: true, ...spec } }
}

it('CKS-32 begins with two single nodes, and then speeds up to the limit of this rollout', async () => {
  const [end] = await play(slowStartOf(9, { overrideMaxUnavailable: 3 }))

  const counts = end?.cordonedAtStops ?? []
  expect([end?.type, counts.slice(0, 3), Math.max(...counts)]).toEqual(['done', [1, 1, 3], 3])
})

it('CKS-32 lets a change that breaks one of the applications reach one machine, also in a retry', async () => {
  const onlyOn = ['w-1', 'w-2']
  const [first, retry, repaired] = await play({
    ...slowStartOf(6, {}, { name: 'good', on: ['w-1'], onlyOn }, { name: 'web', on: ['w-2'], onlyOn }),
    bad: { symptom: 'crash', app: 'web' },
    runs: [{}, {}, { first: 'repair' }],
  })

  const counts = repaired?.cordonedAtStops ?? []
  expect([first, retry]).toMatchObject([{ type: UNHEALTHY }, { type: UNHEALTHY, changed: ['w-1'] }])
  expect([repaired?.type, counts[0], Math.max(...counts) > 1]).toEqual(['done', 1, true])
})

it('stays within a stage, and keeps its speed after it', async () => {
  const [end] = await play(slowStartOf(6, { stages: [{ nodes: 3 }] }))

  expect([end?.type, end?.cordonedAtStops.slice(0, 4)]).toEqual(['done', [1, 1, 1, 3]])
})
