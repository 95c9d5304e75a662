import { describe, expect, it } from 'vitest'
import { play } from '../case.ts'
import type { App, LifeEvent } from '../story.ts'
import { saying } from './words.ts'

const spec = { stages: [{ nodes: 1, soak: '1h' }] }
const replicas: App = { name: 'java', replicas: 6, start: 40 }
const single: App = { name: 'java', kind: 'StatefulSet', on: ['w-2'], volume: 'ReadWriteOnce' }
const daemon: App = { name: 'java', kind: 'DaemonSet' }
const every = (minutes: number) => ({ app: 'java', symptom: minutes * 60 })

describe('a change that crashes pods slowly', () => {
  it.each<[number, string, App]>([
    [12, 'a Deployment', replicas],
    [20, 'a Deployment', replicas],
    [20, 'a single replica', single],
  ])('every %i minutes fails its soak, and %s moves back', async (minutes, _, app) => {
    const [end] = await play({ apps: [app], bad: every(minutes), spec })

    expect(end).toMatchObject({ type: 'SoakFailed', changed: ['w-1'], said: saying(/java.* on w-1/) })
    expect(new Set(end?.result?.applications?.failedPods?.map(({ runsAgain }) => runsAgain))).toEqual(new Set([true]))
  })

  it.each<[string, LifeEvent[]]>([
    ['an old pod', []],
    ['a young pod', [{ what: 'restart', at: -300 }]],
  ])('fails its soak although %s has crashed once on an unchanged node', async (_, before) => {
    const life: LifeEvent[] = [...before, { what: 'one crash', on: 'w-3', at: 500 }]

    expect(await play({ apps: [replicas], bad: every(12), life, spec })).toMatchObject([{ type: 'SoakFailed' }])
  })

  it('fails its soak for a DaemonSet, and can be undone', async () => {
    const ends = await play({ apps: [daemon], bad: every(12), spec, runs: [{}, { spec: { undo: true } }] })

    expect(ends).toMatchObject([{ type: 'SoakFailed', changed: ['w-1'] }, { type: 'done' }])
  })

  it('also stops a retry without a soak, until the cause is repaired', async () => {
    const runs = [{ spec }, {}, { first: 'repair' }] as const
    const apps = [{ ...single, prefers: 'w-1' }]
    const ends = await play({ apps, bad: every(12), runs })

    expect(ends).toMatchObject([
      { type: 'SoakFailed' },
      { type: saying(/SoakFailed|WorkloadsUnhealthy/), stopped: [] },
      { type: 'done' },
    ])
  })

  it('is named in the result if its runs are too long for a loop', async () => {
    const ends = await play({ apps: [single], bad: every(35), spec: { stages: [{ nodes: 1, soak: '80m' }] } })

    expect(ends).toMatchObject([{ type: 'done', said: saying(/default\/java-0 on w-1 \(2 restarts/) }])
  })
})

describe('a good change passes its soak', () => {
  const crash = (at: number): LifeEvent => ({ what: 'one crash', on: 'w-1', after: 'w-1 returns', at })

  it.each<[string, App, LifeEvent[], boolean]>([
    ['an old leak of a single replica', single, [{ what: 'deploy', at: -2_000, symptom: 720 }], true],
    ['a leak that was deployed just before', replicas, [{ what: 'deploy', at: -900, symptom: 1_200 }], true],
    ['a leak that is deployed in the soak', replicas, [{ what: 'deploy', at: 600, symptom: 720 }], true],
    ['a crash at the start, and one later', single, [crash(60), crash(900)], false],
    ['one crash after those of a boot', { ...daemon, crashesInBoot: true }, [crash(720)], false],
  ])('beside %s', async (_, app, life, isNamed) => {
    const [end] = await play({ apps: [app], life, spec })

    expect([end?.type, end?.said.includes('restarted repeatedly')]).toEqual(['done', isNamed])
  })
})

it('only names a pod that restarts with each machine, as a controller does without its API server', async () => {
  const life = ['w-3', 'w-4'].map((node): LifeEvent => ({ what: 'one crash', after: `${node} stops`, at: 20 }))
  const ends = await play({ nodes: 4, machineSeconds: 800, apps: [{ ...single, prefers: 'w-1' }], life })

  expect(ends).toMatchObject([{ type: 'done', said: saying(/restarted repeatedly/) }])
  expect(ends[0]?.seconds).toBeLessThan(3_450)
})
