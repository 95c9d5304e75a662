import { stripVTControlCharacters } from 'node:util'
import { describe, expect, it } from 'vitest'
import type { ClusterStatus } from '../../../src/api/activities.ts'
import type { RolloutResult } from '../../../src/api/results.ts'
import { resultText } from '../../../src/cli/output/result-text.ts'
import { statusText } from '../../../src/cli/output/status-text.ts'
import { play } from '../case.ts'
import { UNHEALTHY } from '../cases/words.ts'
import { DNS } from '../draw-test-pod.ts'
import { Player } from '../player.ts'
import type { App, End, LifeEvent, Run, Story } from '../story.ts'

const LOCAL_DB: App = { name: 'db', kind: 'StatefulSet', pinnedTo: 'w-1', volume: 'ReadWriteOnce' }
const BAD_AGENT: Story = {
  apps: [LOCAL_DB, { name: 'agent', kind: 'DaemonSet', isCritical: true }],
  bad: { app: 'agent', symptom: 'crash' },
}
const NO_NETWORK: Story = { apps: [LOCAL_DB, DNS], bad: { symptom: 'no network' }, network: {}, init: true }
const BAD_WEB: Story = { apps: [{ name: 'web', on: ['w-1'] }], bad: { app: 'web', symptom: 'crash' } }

const player = new Player()
const statusOf = ({ statusAfter }: End) => stripVTControlCharacters(statusText(statusAfter as ClusterStatus))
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

  const WEB: App = { name: 'web', replicas: 3 }
  const INGRESS: App = { name: 'ingress', kind: 'DaemonSet', pinnedTo: 'w-1' }
  const DIES: LifeEvent = { what: 'node dies', on: 'w-1', after: 'w-3 stops', at: 5 }
  const NEVER_RETURNS: LifeEvent = { what: 'node dies', on: 'w-1', after: 'w-1 stops', at: 56 }

  it.each<[string, Story]>([
    ['a database on a dead node', { nodes: 4, apps: [LOCAL_DB, WEB], life: [DIES] }],
    [
      'an app whose pod a quota refuses',
      { apps: [{ name: 'shop', on: ['w-2'] }, WEB], life: [{ what: 'refuse pods' }] },
    ],
    ['the only pod of a DaemonSet', { apps: [INGRESS, WEB], life: [NEVER_RETURNS] }],
    [
      'the only instance of an operator',
      {
        nodes: 4,
        apps: [{ name: 'pg', kind: 'CloudNativePG', on: ['w-1'] }, WEB],
        life: [{ ...DIES, after: 'w-2 stops' }],
        spec: { skipNodes: ['w-1'] },
      },
    ],
    [
      'an outage from before the restart of the worker',
      { nodes: 4, apps: [LOCAL_DB, WEB], life: [DIES, { what: 'worker dies', after: 'w-3 stops', at: 500 }] },
    ],
  ])('has %s, in each stop and in the status', async (_, story) => {
    const name = story.apps[0]?.name ?? ''
    const runs = [{ looksAfter: true }, { looksAfter: true, onlyAfter: 'stop' }] as const
    const { ends } = await player.play({ ...story, runs, hasNoControl: true })

    for (const end of ends) {
      expect(end.wrongs.filter(({ kind }) => kind === 'down_misreported')).toEqual([])
      expect([end.ready[name], end.result?.applications?.down]).toEqual([0, [expect.stringContaining(`/${name}`)]])
      expect(statusOf(end)).toContain(`Down now: default/${name}.`)
    }
  })

  it('keeps "healthy" out of a result and of the status, after its failure is accepted', async () => {
    const life: LifeEvent[] = [{ what: 'refuse pods' }]
    const runs: Run[] = [{}, { follows: 'accept', looksAfter: true }]
    const done = (await player.play({ apps: [{ name: 'shop', on: ['w-2'] }, WEB], life, runs })).ends[1] as End

    expect(done).toMatchObject({ type: 'done', result: { applications: { down: ['Deployment default/shop'] } } })
    expect(done.statusAfter?.applications).toMatchObject({ down: ['Deployment default/shop'] })
    expect(resultText(done.result as RolloutResult) + statusOf(done)).not.toMatch(/cluster is healthy|: healthy/)
  })

  it('names old damage apart, and calls only the nodes healthy beside it', async () => {
    const story: Story = { apps: [{ name: 'old' }, WEB], life: [{ what: 'outage', at: -1500 }] }
    const [done] = await play(story)
    const [cancelled] = await play({ ...story, life: [...(story.life ?? []), { what: 'cancel', after: 'w-1 stops' }] })

    expect(resultText(done?.result as RolloutResult)).toContain('; the nodes are healthy')
    expect(cancelled?.account).toMatchObject({ down: [], downBefore: ['old'] })
  })

  it('has an app that went down while the change rested', async () => {
    const ends = await play({
      nodes: 4,
      apps: [{ name: 'api', on: ['w-4'] }, WEB],
      life: [
        { what: 'outage', after: 'run 1 ends', at: 600 },
        { what: 'cancel', after: 'w-2 stops' },
      ],
      runs: [{ spec: { limit: 1 } }, { pause: 92_000 }],
    })

    expect(ends[1]?.account).toMatchObject({ down: ['api'], downBefore: [] })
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
