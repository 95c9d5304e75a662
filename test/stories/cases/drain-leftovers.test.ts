import { describe, expect, it } from 'vitest'
import { drainVerdictLines, sayDrained } from '../../../src/core/remedies/of-drain.ts'
import { playDrains } from '../drain/case.ts'
import { DrainPlayer } from '../drain/player.ts'
import { type DrainStep, MOVE, newPool } from '../drain/story.ts'
import { DNS } from '../draw-test-pod.ts'
import { ALL, saying } from './words.ts'

const WEB = { name: 'web', on: ALL }
const move: DrainStep = { do: 'drain', asked: { ...MOVE, soak: '10s' } }
const moving = { network: {}, added: newPool(2) }

it('has no doubt about accepted files, also if an earlier attempt has moved their pod', async () => {
  const apps = [WEB, DNS, { name: 'uploads', on: ['w-1'], hostPath: '/srv/uploads' }, { name: 'admin', on: ['w-3'] }]
  const bad = { app: 'admin', symptom: 'crash' } as const
  const [first, again] = await playDrains({ ...moving, apps, bad, steps: [move, { do: 'repair' }, move] })

  expect(first.places.uploads).toEqual([expect.stringMatching(/^n-/)])
  expect(again).toMatchObject({ doubts: [], protected: [] })
})

it('does not keep the old nodes for the logs of a moved pod', async () => {
  const apps = [WEB, DNS, { name: 'logger', on: ['w-2'], hostPath: '/var/log' }]

  expect(await playDrains({ ...moving, apps, steps: [move] })).toMatchObject([{ doubts: [] }])
})

it('names a third pool before and after a move', async () => {
  const added = [...newPool(2), { pool: 'system' }]
  const apps = [WEB, DNS, { name: 'admin', on: ['w-1'], onlyOn: ['w-1', 'n-3'] }]
  const [end] = await playDrains({ ...moving, added, apps, steps: [move] })

  expect(end.plan?.findings).toContainEqual(expect.objectContaining({ code: 'otherNodesTakePods' }))
  expect(end.result?.drain?.elsewhere).toContain('Deployment default/admin')
})

it('names the pods that a drain leaves on its node', async () => {
  const spec = { drain: { skip: [{ matchLabels: { app: 'cache' } }] } }
  const apps = [WEB, { name: 'cache', on: ['w-1'] }]
  const { ends } = await new DrainPlayer().play({ apps, steps: [{ do: 'drain', asked: { names: ['w-1'] }, spec }] })
  const drain = ends[0]?.result?.drain

  expect(drain && [sayDrained(drain), ...drainVerdictLines(drain)]).toEqual([
    'w-1 is cordoned, but not empty',
    'Moved: default/web.',
    expect.stringMatching(/^These pods stay: default\/cache-/),
  ])
})

it('does not wait long for a second pod of a tied workload', async () => {
  const apps = [WEB, { name: 'local', pinnedTo: 'w-1' }]
  const [end] = await playDrains({ apps, steps: [{ do: 'drain', asked: { names: ['w-1'] } }], isExact: true })

  expect(end.moves.find(({ app }) => app === 'local')?.at).toBeLessThan(20)
})

it('opens the old nodes after three minutes if the new ones vanish in the soak', async () => {
  const life = ['n-1', 'n-2'].map(
    (on) => ({ what: 'node vanishes', on, after: 'the selection is empty', at: 60 }) as const,
  )
  const [end] = await playDrains({ ...moving, apps: [WEB, DNS], life, steps: [{ do: 'drain', asked: MOVE }] })

  expect(end).toMatchObject({ type: 'SoakFailed', said: expect.stringMatching(/has no node/), cordoned: [] })
  expect(end.downSeconds.web).toBeLessThan(360)
})

it.each<DrainStep>([{ do: 'drain', asked: { names: ['n-1'] } }, { do: 'resize' }])(
  'keeps the protection of a move with a doubt after a later $do',
  async (later) => {
    const cronJobs = [{ name: 'backup', pool: 'old' }]
    const ends = await playDrains({ ...moving, apps: [WEB, DNS], cronJobs, hasNoControl: true, steps: [move, later] })

    expect(ends).toMatchObject([{ doubts: ['selectsOldNodes'] }, { type: 'done', protected: ALL }])
  },
)

describe('a moved pod that fails on its new node', () => {
  const W1: DrainStep = { do: 'drain', asked: { names: ['w-1'] } }
  const play = (...later: DrainStep[]) =>
    playDrains({
      apps: [WEB, { name: 'db', on: ['w-1'], volume: 'ReadWriteOnce', onlyOn: ['w-1', 'w-2'] }],
      life: [{ what: 'broken place', app: 'db', on: 'w-2', symptom: 'crash', at: -5 }],
      hasNoControl: true,
      steps: [W1, ...later],
    })

  it('moves back, and the node of the drain returns', async () => {
    const [end] = await play()

    expect(end).toMatchObject({ type: 'WorkloadsUnhealthy', cordoned: [], places: { db: ['w-1'] } })
    expect(end.downSeconds.db).toBeLessThan(200)
    expect(end.said).not.toMatch(/kubectl delete/)
  })

  it('keeps each retry from being done', async () => {
    const [, ...retries] = await play(W1, W1)

    expect(retries).toMatchObject(Array(2).fill({ result: { outcome: 'failed' }, said: saying(/default\/db/) }))
  })

  it('leaves no mark after a release', async () => {
    expect((await play({ do: 'release' })).at(-1)).toMatchObject({ cordoned: [], marked: [] })
  })
})

describe('a drained node with local data', () => {
  const W1 = { do: 'drain', asked: { names: ['w-1'] } } as const
  const apps = [WEB, { name: 'db', on: ['w-1'], pinnedTo: 'w-1', folders: [{ at: '/data', onNode: '/srv/mysql' }] }]

  it('stays protected from scale-down after a release', async () => {
    const ends = await playDrains({ apps, steps: [W1, { do: 'release' }], hasNoControl: true })

    expect(ends.at(-1)).toMatchObject({ type: 'released', cordoned: ['w-1'], protected: ['w-1'] })
  })

  it('loses that protection in a release, once it is back in service', async () => {
    const steps = [W1, { do: 'kubectl', words: ['uncordon', 'w-1'] }, { do: 'release' }] as const

    expect((await playDrains({ apps, steps, hasNoControl: true })).at(-1)).toMatchObject({ protected: [], marked: [] })
  })
})
