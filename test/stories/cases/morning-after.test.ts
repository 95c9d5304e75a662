import { describe, expect, it } from 'vitest'
import { resultText } from '../../../src/cli/output/result-text.ts'
import { statusText } from '../../../src/cli/output/status-text.ts'
import { play } from '../case.ts'
import { Player } from '../player.ts'
import type { End } from '../story.ts'

const DB = { name: 'db', kind: 'StatefulSet', on: ['w-2'], volume: 'ReadWriteOnce' } as const
const WEB = { name: 'web', on: ['w-1', 'w-2', 'w-3', 'w-3'] }
const BAD = { app: 'db', symptom: 'crash' } as const
const COMES_BACK = { apps: [DB, WEB], bad: BAD }
const STAYS_DOWN = { apps: [{ ...DB, prefers: 'w-1', ignoresTaints: true }, WEB], bad: BAD } as const

const nowOf = (end: End | undefined) => end?.planBefore?.lastStop?.applications

describe('the account of a stop', () => {
  it('says what runs, what has crashed where, and what had changed there', async () => {
    const [end] = await play(COMES_BACK)

    expect(end?.result).toMatchObject({
      applications: { others: 'up', failedPods: [{ node: 'w-1', exitCode: 1, runsAgain: true }] },
      account: { soFar: { changed: { names: ['w-1'] }, notYet: { names: ['w-2', 'w-3'] } } },
    })
    expect(end?.result?.applications?.down).toBeUndefined()
    expect(end?.result?.lastError).toContain('default/db crashed on w-1')
  })

  it('begins with what is still down, also in a retry', async () => {
    const ends = await play({ ...STAYS_DOWN, runs: [{}, { plansFirst: true }] })

    const down = { down: ['StatefulSet default/db'] }
    expect([...ends.map(({ result }) => result?.applications), nowOf(ends[1])]).toMatchObject([down, down, down])
  })

  it('is up to date in the plan after a repair, and ends with the next success', async () => {
    const runs = [{}, { first: 'repair', pause: 900, plansFirst: true }, { plansFirst: true }] as const

    const [, retry, later] = await play({ ...STAYS_DOWN, runs })

    expect([nowOf(retry)?.down, nowOf(retry)?.failedPods?.every(({ runsAgain }) => runsAgain)]).toEqual([
      undefined,
      true,
    ])
    expect([retry?.type, later?.planBefore?.lastStop]).toEqual(['done', undefined])
  })

  it('takes no pause between two crashes for a repair', async () => {
    const apps = [{ ...DB, on: undefined, pinnedTo: 'w-1' }, WEB]
    const spec = { stages: [{ nodes: 1, soak: '2h' }] }

    const [, retry] = await play({ apps, bad: { ...BAD, symptom: 600 }, spec, runs: [{}, { plansFirst: true }] })

    expect(nowOf(retry)?.failedPods).toMatchObject([{ runsAgain: false, since: 'betweenCrashes' }])
  })

  it('names only the change of the node on which the pod has failed', async () => {
    const apps = [{ ...DB, on: undefined, pinnedTo: 'w-3' }, WEB]

    const [end] = await play({ apps, bad: BAD, pools: [2, 1] })

    expect(end?.result?.changedNodes).toEqual([
      { name: 'w-3', changes: [{ what: 'offering', from: 'small', to: 'large' }] },
    ])
    expect(end?.result?.account?.soFar?.changed.names).toEqual(['w-1', 'w-2', 'w-3'])
  })

  it('is not passed by new pools with the nodes of the failed one', async () => {
    const others = { a: { type: 'worker', select: { machines: ['w-2', 'w-3'] }, offering: 'large' } }
    const runs = [{ spec: { pools: { worker: { offering: 'large' } } } }, { spec: { pools: others } }]

    const [, second] = await play({ ...STAYS_DOWN, runs })

    expect(second).toMatchObject({ type: 'SettingsRefused', changed: ['w-1'] })
  })

  it.each(['crash', 'unready'] as const)('takes no accident for a planned outage: %s', async (symptom) => {
    const [end] = await play({ ...COMES_BACK, bad: { ...BAD, symptom } })

    expect(end?.result?.applications?.outages).toMatchObject({ unplanned: 1, workloads: [{ isPlanned: false }] })
  })

  it('doubts the Ready pods of a node that has failed its checks', async () => {
    const apps = [WEB, { name: 'agent', kind: 'DaemonSet' }, { name: 'ingress', kind: 'DaemonSet' }] as const

    const [end] = await play({ apps, bad: { ...BAD, app: 'agent' } })

    expect(end?.result?.applications?.doubtedNodes).toEqual(['w-1'])
  })

  it('names the outages of earlier attempts when the change is done', async () => {
    const [, retry] = await play({ ...COMES_BACK, runs: [{}, { first: 'repair' }] })

    expect(retry?.result).toMatchObject({
      outcome: 'done',
      applications: { earlierOutages: ['StatefulSet default/db'] },
    })
  })

  it('says that an accepted workload is still down when a retry is done', async () => {
    const apps = [{ ...DB, pinnedTo: 'w-2' }, WEB]

    const [, retry] = await play({ apps, bad: BAD, runs: [{}, { follows: 'accept' }] })

    expect(retry?.result).toMatchObject({ outcome: 'done', applications: { down: ['StatefulSet default/db'] } })
    expect(retry?.result && resultText(retry.result)).not.toContain('healthy')
  })

  it.each([
    ['a crash', BAD, ['StatefulSet default/db']],
    ['a good change', undefined, undefined],
  ])('is kept for the status after the cancel of %s, if something is down', async (_, bad, down) => {
    const apps = [{ ...DB, on: undefined, pinnedTo: 'w-1' }, WEB]
    const life = [{ what: 'cancel', after: 'w-1 returns', at: 40 }] as const

    const [end] = await play({ apps, bad, life, runs: [{ looksAfter: true }] })

    expect([end?.type, end?.statusAfter?.lastStop?.applications?.down]).toEqual(['cancelled', down])
  })

  it('names the same nodes in the status, beside the open change of another pool', async () => {
    const apps = [{ ...DB, on: undefined, pinnedTo: 'w-3' }, WEB]
    const runs = [{ spec: { only: ['pool-1'], limit: 1 } }, { spec: { only: ['pool-2'] }, looksAfter: true }] as const

    // The judge takes all pools for one change.
    const end = (await new Player().play({ apps, bad: BAD, pools: [2, 1], runs })).ends.at(-1)

    expect(end?.statusAfter?.account?.soFar).toEqual(end?.result?.account?.soFar)
    expect(end?.statusAfter && statusText(end.statusAfter)).toContain('pool pool-1')
  })

  it('tells old damage from its own', async () => {
    const life = [{ what: 'outage', app: 'old', at: -600 }] as const

    const [end] = await play({ ...COMES_BACK, apps: [DB, WEB, { name: 'old', on: ['w-3'] }], life })

    expect([end?.result?.applications?.others, end?.result?.applications?.down]).toEqual(['downBefore', undefined])
  })
})

it.each([
  ['moves back', COMES_BACK],
  [
    'has started first',
    { apps: [{ name: 'db', on: ['w-2'] }, WEB], bad: BAD, spec: { drain: { startFirst: 'auto' } } },
  ],
])('offers the log of a crashed pod that %s, while it exists', async (_, story) => {
  const [end] = await play(story)

  expect(end?.readableLogs).toContainEqual(expect.stringContaining('default/db-'))
})
