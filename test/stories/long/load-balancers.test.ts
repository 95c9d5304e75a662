import { describe, expect, it } from 'vitest'
import { play } from '../case.ts'
import { saying } from '../cases/words.ts'
import { playDrains } from '../drain/case.ts'
import type { App, Story } from '../story.ts'

const INGRESS: App = { name: 'ingress', on: ['w-1', 'w-2'], balancer: 'Local' }
const DAEMON: App = { name: 'ingress', kind: 'DaemonSet', balancer: 'Local' }
const SINGLE: App = { ...INGRESS, on: ['w-1'] }
const CLUSTER: App = { ...INGRESS, balancer: 'Cluster' }
const ELSEWHERE: App = { ...INGRESS, on: ['w-2', 'w-3'] }
const NO_WAIT = { loadBalancerSettle: 0 }

type Row = [situation: string, ingress: App, seconds: number, story?: Partial<Story>, drain?: object]

describe('the default time for load balancers', () => {
  it.each<Row>([
    ['a pod of an ingress', INGRESS, 60],
    // A new pod gets 60 s in place of 10 s. The drain watches it for 30 s in any case.
    ['its only pod, whose successor they must find first', SINGLE, 85],
    ['no such pod', ELSEWHERE, 0],
    ['a Service that no cloud has provisioned', { name: 'ingress', on: ['w-1', 'w-2'], isBalanced: true }, 0],
    ['a pod that stays', DAEMON, 0],
    ['a pod that they reach through each node', CLUSTER, 0],
    ['a pod of an ingress, within a short time limit', INGRESS, 10, {}, { timeout: 40 }],
    ['no such pod, if the user sets the time', ELSEWHERE, 30, {}, { loadBalancerSettle: 30 }],
  ])('in the drain of a node with %s', async (_, ingress, seconds, story, drain) => {
    const apps = [ingress, { name: 'web', on: ['w-1', 'w-2'] }]
    const drainWith = async (own: object) => {
      const step = { do: 'drain', asked: { names: ['w-1'] }, spec: { drain: { ...drain, ...own } } } as const
      const [end] = await playDrains({ ...story, apps, steps: [step] })
      expect(end).toMatchObject({ type: 'done', outOfBalancers: [] })
      return end.seconds
    }

    expect((await drainWith({})) - (await drainWith(NO_WAIT))).toBeCloseTo(seconds, -1)
  })

  it.each<Row>([
    ['a pod of a DaemonSet', DAEMON, 60],
    ['a pod that they reach through each node', CLUSTER, 60],
    ['no such pod', ELSEWHERE, 0],
    ['a pod of a DaemonSet, without the permission to list Services', DAEMON, 0, { forbidden: ['services'] }],
    ['the only pod, which cannot move', { ...SINGLE, pinnedTo: 'w-1' }, 0],
    ['a pod of a DaemonSet, if it is their last node', { ...DAEMON, balancer: 'Cluster' }, 0, { nodes: 1 }],
    [
      'a pod of a DaemonSet, if they may have just found their other node',
      { ...DAEMON, balancer: 'Cluster' },
      110,
      { nodes: 2 },
    ],
  ])('before the stop of a node with %s', async (_, ingress, seconds, story) => {
    const resizeWith = async (drain: object) => {
      const [end] = await play({ ...story, apps: [ingress], spec: { drain, limit: 1 } })
      expect(end?.stopped).toEqual(['w-1'])
      return Number(end?.seconds)
    }

    expect((await resizeWith({})) - (await resizeWith(NO_WAIT))).toBeCloseTo(seconds, -1)
  })

  it('is in the plan, and lies between the label and the eviction', async () => {
    const [end] = await playDrains({ apps: [INGRESS], steps: [{ do: 'drain', asked: { names: ['w-1'] } }] })

    expect(end.plan?.impact).toEqual([saying(/load balancers.* 60 s .*Service default\/ingress/)])
    expect(end.moves).toMatchObject([{ outOfBalancers: ['w-1'], at: expect.closeTo(60, -1) }])
  })
})
