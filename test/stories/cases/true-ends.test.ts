import { stripVTControlCharacters } from 'node:util'
import { describe, expect, it } from 'vitest'
import type { ClusterStatus } from '../../../src/api/activities.ts'
import type { RolloutResult } from '../../../src/api/results.ts'
import { failureText, resultText } from '../../../src/cli/output/result-text.ts'
import { statusText } from '../../../src/cli/output/status-text.ts'
import { play } from '../case.ts'
import { Player } from '../player.ts'
import { PATCHED } from '../sizes.ts'
import type { App, End, LifeEvent, Story } from '../story.ts'
import { lateBudget } from './words.ts'

const WEB: App = { name: 'web', replicas: 6, budget: true }
const player = new Player()
const screenOf = ({ result }: End, command?: string[]) =>
  stripVTControlCharacters(failureText(result as RolloutResult, { command }, undefined, 80)).replaceAll(/\s+/g, ' ')
const playAll = async (story: Story) => (await player.play(story)).ends as [End, End, End]

describe('a bad deploy during a good resize', () => {
  const deploy = (app: string, symptom: 'crash' | 10): LifeEvent[] => [
    { what: 'deploy', app, symptom, after: 'w-4 returns', at: 5 },
  ]

  it.each<[App, 'crash' | 10, string]>([
    [{ name: 'store', kind: 'StatefulSet', replicas: 3, budget: true }, 'crash', 'statefulset/store'],
    [{ name: 'ingress', kind: 'DaemonSet' }, 10, 'daemonset/ingress'],
  ])('is named on the first screen, and its rollback comes first: %j', async (app, symptom, name) => {
    const story = { nodes: 6, apps: [app, WEB], life: deploy(app.name, symptom) }
    const [stop, retry] = await playAll({ ...story, runs: [{}, { follows: /roll back the update/ }] })

    expect(screenOf(stop)).toContain(`The change may not be the cause: default/${app.name} has a new pod template.`)
    expect(stop.account?.advice?.command).toEqual(['kubectl', 'rollout', 'undo', name, '-n', 'default'])
    expect(retry).toMatchObject({ type: 'done', ready: { [app.name]: app.replicas ?? 6 } })
  })

  it('keeps the undo first, and casts no doubt, without a deploy', async () => {
    const [stop] = await playAll({ apps: [{ name: 'pay', on: ['w-1'] }], bad: { app: 'pay', symptom: 'crash' } })

    expect([stop.account?.advice?.kind, screenOf(stop)]).toEqual(['undo', expect.not.stringContaining('may not be')])
  })

  it('advises no rollback of a restart that fails only on changed nodes', async () => {
    const [stop] = await playAll({
      nodes: 6,
      apps: [{ name: 'agent', kind: 'DaemonSet' }, WEB],
      life: [{ what: 'restart', app: 'agent', symptom: 10, after: 'w-4 returns', at: 5 }],
    })

    expect(stop.type).not.toBe('done')
    expect(stop.remedies.filter(({ text }) => text.includes('roll back the update'))).toEqual([])
  })
})

it('puts the way back first if a failing pod on a changed node blocks the drain', async () => {
  const [, stop] = await playAll({
    apps: [
      { name: 'web', replicas: 3, start: 90, stop: 5 },
      { name: 'other', replicas: 2, start: 5, stop: 30 },
    ],
    bad: { app: 'web', symptom: 120, on: 'w-1' },
    life: [{ what: 'pod fails', app: 'web', at: -1500 }],
    runs: [{ spec: { limit: 1 } }, {}],
    hasNoControl: true,
    triesAdvice: true,
  })

  expect(stop).toMatchObject({ type: 'DrainBlocked', triedAdvice: 'undo' })
  expect(stop.harms.filter(({ kind }) => kind === 'advice_harms')).toEqual([])
})

describe('a retry after a crash', () => {
  const PAY: App = { name: 'pay', on: ['w-3'] }
  const MIXED = { nodes: 5, kept: 2, init: true, apps: [PAY, WEB], bad: { app: 'pay', symptom: 60 } } as const

  it('needs no proof from an app that no changed node can run any more', async () => {
    const life: LifeEvent[] = [{ what: 'pin', app: 'pay', on: 'w-5', after: 'run 1 ends', at: 10 }]

    expect(await play({ ...MIXED, life, runs: [{}, {}] })).toMatchObject([
      { type: 'WorkloadsUnhealthy' },
      { type: 'done', ready: { pay: 1 }, fewest: { pay: 1 } },
    ])
  })

  it('prints the move for a proof with its uncordon and its retry, and that works as printed', async () => {
    const runs = [{}, { first: 'repair' }, { follows: /to a changed node/ }] as const
    const [, stop, retry] = await playAll({ ...MIXED, runs })

    expect(screenOf(stop, ['noderoll', 'run'])).toMatch(
      /kubectl cordon w-4 w-5 kubectl delete pod pay-\S+ -n default sleep 15 kubectl uncordon w-4 w-5 noderoll run/,
    )
    expect(retry.type).toBe('done')
  })

  it('is printed without --strict, which would refuse it', async () => {
    const [crash] = await playAll(MIXED)
    const [blocked] = await playAll({
      apps: [{ name: 'db', kind: 'StatefulSet', replicas: 2, pinnedTo: 'w-1', budget: true }],
      life: [lateBudget('db', 'w-1')],
      hasNoControl: true,
    })
    const strict = ['noderoll', 'run', '--strict', '--require-all']

    expect(screenOf(crash, strict)).toContain('noderoll run --require-all')
    expect(screenOf(blocked, strict)).toContain('noderoll run --strict --require-all')
  })

  it.each([
    ['stops with the exclusion that the failed patch had', ['containerd.io'], 'WorkloadsUnhealthy'],
    ['is done with a further exclusion', ['containerd.io', 'openssl'], 'done'],
  ])('%s', async (_, exclude, type) => {
    const machines = { provider: 'ssh', nodes: ['w-1', 'w-2', 'w-3'] }
    const patch = (names: string[]) => ({ spec: { task: { name: 'patch', exclude: names }, nodes: ['w-1', 'w-2'] } })
    const ends = await playAll({
      apps: [{ name: 'db', kind: 'StatefulSet', on: ['w-2'], onlyOn: ['w-2', 'w-3'], prefers: 'w-2' }],
      bad: { app: 'db', symptom: 'crash', size: PATCHED },
      life: [{ what: 'cordon', on: 'w-3', after: 'w-2 is cordoned', lasts: 100 }],
      spec: { machines, pools: {} },
      runs: [patch(['containerd.io']), patch(exclude)],
    })

    expect(ends.map((end) => end.type)).toEqual(['WorkloadsUnhealthy', type])
  })
})

describe('the outages of a good rollout', () => {
  it('include the only pod of a DaemonSet, as its plan has said', async () => {
    const [end] = await play({ apps: [{ name: 'ingress', kind: 'DaemonSet', pinnedTo: 'w-2' }, WEB] })

    expect(resultText(end?.result as RolloutResult)).toMatch(/Down as planned: default\/ingress \(at least \d+s\)/)
  })

  it('include no DaemonSet that keeps a pod on another node', async () => {
    const [end] = await play({ apps: [{ name: 'agent', kind: 'DaemonSet' }, WEB] })

    expect(resultText(end?.result as RolloutResult)).toMatch(/the cluster is healthy.*Nothing went down/s)
    expect(end?.plan?.findings?.filter(({ code }) => code === 'workloadDown')).toEqual([])
  })
})

it('names the nodes that still have a size which the user has corrected', async () => {
  const life: LifeEvent[] = [{ what: 'cancel now', before: 'chooseNodes', nth: 4 }]
  const [, cancel] = await playAll({ nodes: 4, apps: [WEB], life, runs: [{ spec: { limit: 2 } }, { size: 'huge' }] })

  expect(cancel.account?.nodes).toMatchObject({ begun: { names: ['w-1', 'w-2'] }, notYet: { names: ['w-3', 'w-4'] } })
})

it('says "Continue" in the status after a cancel that has left an app down', async () => {
  const [cancel] = await playAll({
    apps: [{ name: 'api', on: ['w-3'] }, WEB],
    life: [
      { what: 'outage', after: 'w-1 stops' },
      { what: 'cancel', after: 'w-1 stops', at: 20 },
    ],
    runs: [{ looksAfter: true }],
  })

  expect(stripVTControlCharacters(statusText(cancel.statusAfter as ClusterStatus))).toMatch(
    /Down now: default\/api.*Continue:/s,
  )
})
