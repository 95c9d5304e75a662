import { describe, expect, it } from 'vitest'
import { play } from '../case.js'
import { DNS } from '../draw-test-pod.js'
import type { App, End, Story } from '../story.js'
import { UNHEALTHY } from './words.js'

const LOCAL_DB: App = { name: 'db', kind: 'StatefulSet', pinnedTo: 'w-1', volume: 'ReadWriteOnce' }
const BAD_AGENT: Story = {
  apps: [LOCAL_DB, { name: 'agent', kind: 'DaemonSet', isCritical: true }],
  bad: { app: 'agent', symptom: 'crash' },
}
const NO_NETWORK: Story = { apps: [LOCAL_DB, DNS], bad: { symptom: 'no network' }, network: {}, init: true }
const BAD_WEB: Story = { apps: [{ name: 'web', on: ['w-1'] }], bad: { app: 'web', symptom: 'crash' } }

const namesIn = ({ account }: End, list: 'changed' | 'notYet') => account?.nodes[list]?.names.toSorted()
const adviceHarms = (ends: readonly End[]) =>
  ends.flatMap(({ harms }) => harms).filter(({ kind }) => kind === 'advice_harms')

describe('what is down', () => {
  it.each<[string, Story]>([
    ['a DaemonSet that crashes', BAD_AGENT],
    ['a node without a network', NO_NETWORK],
  ])('has a database that waits for its node, also after a retry: %s', async (_, story) => {
    const stop = { type: 'VerifyFailed', cordoned: ['w-1'], ready: { db: 0 }, account: { down: ['db'] } }

    expect(await play({ ...story, runs: [{}, {}] })).toMatchObject([stop, stop])
  })

  it('is empty when the crashed app runs again', async () => {
    expect(await play(BAD_WEB)).toMatchObject([{ type: UNHEALTHY, ready: { web: 1 }, account: { down: [] } }])
  })
})

describe('the changed nodes', () => {
  it('include those of a cancelled rollout', async () => {
    const ends = await play({
      nodes: 6,
      apps: [{ name: 'agent', kind: 'DaemonSet' }],
      bad: { app: 'agent', symptom: 'crash', on: 'w-5' },
      life: [{ what: 'cancel', after: 'w-2 stops' }],
      runs: [{}, {}],
    })

    expect(ends.map((end) => [end.type, namesIn(end, 'changed'), namesIn(end, 'notYet')])).toEqual([
      ['cancelled', ['w-1', 'w-2'], ['w-3', 'w-4', 'w-5', 'w-6']],
      ['VerifyFailed', ['w-1', 'w-2', 'w-3', 'w-4', 'w-5'], ['w-6']],
    ])
  })

  it('include those of a trial, although this rollout has changed none', async () => {
    const ends = await play({
      apps: [{ name: 'pg', kind: 'CloudNativePG', on: ['w-2'] }],
      runs: [{ spec: { limit: 1 } }, {}, {}],
      hasNoControl: true,
    })
    const stop = ends.at(-1)

    expect(stop).toMatchObject({ type: 'DrainBlocked', stopped: [] })
    expect(stop && namesIn(stop, 'changed')).toEqual(stop?.changed)
    expect(stop?.changed).toContain('w-1')
  })
})

describe('the first advice', () => {
  it.each<[string, Story]>([
    ['an app that crashes', BAD_WEB],
    ['a DaemonSet that crashes', BAD_AGENT],
    ['a node without a network', NO_NETWORK],
  ])('harms no app after %s', async (_, story) => {
    const ends = await play({ ...story, triesAdvice: true })

    expect(adviceHarms(ends)).toEqual([])
    expect(ends[0]?.triedAdvice).toBeDefined()
  })
})
