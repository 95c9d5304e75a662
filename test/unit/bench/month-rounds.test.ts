import { afterAll, describe, expect, it } from 'vitest'
import { specOfInit } from '../../../bench/month/init-spec.ts'
import { type Outcome, type Round, roundPlayer, type Tool } from '../../../bench/month/round.ts'
import type { App } from '../../../bench/workload-mix.ts'

const NODES = [1, 2, 3, 4].map((at) => ({ name: `w-${at}`, zone: `zone-${at % 2}`, restartSeconds: 100 }))
const LOOP: Tool = { kind: 'careful loop', batchSize: 1 }
const KURED: Tool = { kind: 'kured', concurrency: 1, periodSeconds: 1 }
const KUBESPRAY: Tool = { kind: 'kubespray', serial: 2, forks: 5 }

const player = roundPlayer()
afterAll(() => player.close())

function app(name: string, replicas: number, budget: number | null = null): App {
  return { name, replicas, budget, startSeconds: 20, stopSeconds: 5 }
}

function play(tool: Tool, apps: readonly App[], change: Round['change'] = 'good'): Promise<Outcome> {
  return player.play({ tool, change, cluster: { nodes: NODES, apps } })
}

describe('the harm of a round', () => {
  it('counts single replicas apart, with the length of the outages', async () => {
    const outcome = await play({ ...KUBESPRAY, serial: 4 }, [app('single', 1), app('pair', 2), app('trio', 3)])

    expect(outcome).toMatchObject({ singlesDown: 1, replicatedDown: 2, replicatedBelowLimit: 2 })
    expect(outcome.meanOutageSeconds).toBeCloseTo(15 + 100 + 20, -1)
  })

  it('counts a workload below its limit, unless a PDB protects it', async () => {
    const outcome = await play(LOOP, [app('open', 8), app('guarded', 8, 1)])

    expect(outcome).toMatchObject({ end: { kind: 'done' }, replicatedDown: 0, replicatedBelowLimit: 1 })
  })

  it('is none for noderoll with the spec from init', async () => {
    const outcome = await play({ kind: 'noderoll', spec: specOfInit(NODES.length) }, [
      app('single', 1),
      app('web', 4, 1),
    ])

    expect(outcome).toMatchObject({ end: { kind: 'done' }, singlesDown: 0, replicatedBelowLimit: 0 })
    expect(outcome.stops).toHaveLength(4)
  })
})

describe('the model of the careful loop', () => {
  it('keeps each batch in one zone, and adds no time', async () => {
    const { stops, seconds } = await play({ ...LOOP, batchSize: 3 }, [])

    expect(stops.map(({ cordoned }) => cordoned)).toEqual([2, 2, 2, 2])
    expect(seconds).toBeCloseTo(200, 0)
  })

  it('keeps a single replica up with a restart, and waits for its new pod', async () => {
    const evicted = await play(LOOP, [app('single', 1)])
    const restarted = await play({ ...LOOP, restartsSingles: true }, [app('single', 1)])

    expect(evicted.singlesDown).toBe(1)
    expect(restarted).toMatchObject({ end: { kind: 'done' }, singlesDown: 0 })
    expect(restarted.seconds).toBeGreaterThan(evicted.seconds)
  })

  it('stops once the moved pods crash on a changed node', async () => {
    const { end, stops } = await play(LOOP, [app('web', 4), { ...app('slow', 4), startSeconds: 90 }], 'bad')

    expect(end).toEqual({ kind: 'stopped', why: 'the workloads did not recover' })
    expect(stops).toHaveLength(2)
  })
})

describe('the model of kured', () => {
  it('holds each lock until 30 to 90 s after the boot', async () => {
    const { stops, seconds, cordonedAtEnd } = await play({ ...KURED, concurrency: 2 }, [])

    expect(stops.map(({ cordoned }) => cordoned)).toEqual([1, 2, 2, 2])
    expect(seconds).toBeGreaterThan(2 * 130)
    expect(seconds).toBeLessThan(2 * 191)
    expect(cordonedAtEnd).toEqual([])
  })

  it('starts each node at its own time within one period', async () => {
    const { stops, seconds } = await play({ ...KURED, concurrency: 4, periodSeconds: 36_000 }, [])

    expect(stops.map(({ cordoned }) => cordoned)).toEqual([1, 1, 1, 1])
    expect(seconds).toBeLessThan(36_000 + 190)
  })

  it('keeps the lock and the cordon while a PDB blocks the drain', async () => {
    const outcome = await play(KURED, [app('strict', 4, 0)])

    expect(outcome).toMatchObject({ end: { kind: 'waiting' }, stops: [], cordonedAtEnd: [expect.any(String)] })
  })
})

describe('the model of Kubespray', () => {
  it('cordons the whole batch, and changes only as many machines at once as it has forks', async () => {
    const { stops, seconds } = await play({ ...KUBESPRAY, serial: 4, forks: 2 }, [])

    expect(stops.map(({ cordoned }) => cordoned)).toEqual([4, 4, 4, 4])
    expect(seconds).toBeCloseTo(200, 0)
  })

  it('tries a blocked drain four times, uncordons the node, and stops', async () => {
    const outcome = await play(KUBESPRAY, [app('strict', 4, 0)])

    expect(outcome).toMatchObject({ end: { kind: 'stopped' }, stops: [], cordonedAtEnd: [] })
    expect(outcome.seconds).toBeCloseTo(4 * 360 + 3 * 10, 0)
  })
})
