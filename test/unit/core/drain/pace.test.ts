import { describe, expect, it } from 'vitest'
import { risen, sharedVolumes, turnOf } from '../../../../src/core/drain/pace.js'
import { keyOf } from '../../../../src/core/model/machine-key.js'
import { DEFAULT_POLICY } from '../../../../src/core/workloads/workload.js'
import { aNode } from '../../../support/builders.js'
import {
  AROUND,
  DB,
  EVICTED,
  fails,
  LOOPS,
  OPERATED,
  on,
  PENDING,
  type Pod,
  podsOf,
  starts,
  V2,
  WEB,
  WORKLOAD,
} from '../workloads/situations.js'

interface Drain {
  readonly id?: string
  readonly wanted?: number
  /** The Ready pods before the rollout. Default: all. */
  readonly ready?: number
  readonly minReadySeconds?: number
  /** By node, the UIDs of the claimed pods. */
  readonly claims?: Record<string, string[]>
}

const DUE = on('old-1')
const OWN = { claims: { 'old-1': ['gone'] } }
const OTHERS = { claims: { busy: ['uid-1'] } }
const NEVER = undefined

function turn(
  some: Pod[],
  { id = WEB, wanted = 2, ready = wanted, minReadySeconds = 0, claims = {} }: Drain,
  waited = 0,
) {
  const pods = podsOf(some)
  const nodes = [...AROUND.living].map((name) =>
    aNode(name, claims[name] ? { unschedulable: true, claims: { [keyOf(id)]: claims[name] } } : {}),
  )
  return turnOf({
    policy: DEFAULT_POLICY,
    limitSeconds: 900,
    before: risen({ ...EVICTED.evicted, id, ready, wanted }, wanted, pods, DEFAULT_POLICY),
    workload: { ...WORKLOAD, wanted, minReadySeconds, ...(id === DB && { isOrdered: true }) },
    pods,
    nodes,
    due: pods.filter(({ nodeName, terminating }) => nodeName === 'old-1' && !terminating),
    waitedSeconds: () => waited,
    nowMs: AROUND.nowMs,
  })
}

describe('the pace of evictions', () => {
  it.each<[string, Pod[], Drain, number | undefined]>([
    ['the other pod is available', [{}], {}, 0],
    ['it is as broken as before', [fails('old-2')], { ready: 1 }, 0],
    ['the other pod starts', [starts('new-1')], {}, NEVER],
    ['the successor is in a crash loop', [on('new-1', { ...LOOPS, ageSeconds: 90 })], OWN, NEVER],
    ['the successor is only Ready', [{ readySeconds: 40 }], { minReadySeconds: 60 }, NEVER],
    ['an update has just finished a pod', [{ ...V2, readySeconds: 1 }], {}, NEVER],
    ['the scheduler has not decided', [{ ...PENDING, whyNotReady: null }], OWN, NEVER],
    ['a Deployment creates no successor', [], OWN, NEVER],
    [
      'a pod of a StatefulSet does not terminate',
      [{ ...DUE, terminating: true, overdueSeconds: 9 }],
      { id: DB },
      NEVER,
    ],
    ['the successor fits nowhere', [PENDING], OWN, 2],
    ['a StatefulSet waits for a pod without room', [PENDING], { ...OWN, id: DB, wanted: 3 }, 2],
    ['only one of two successors fits', [PENDING, starts('new-1')], { ...OWN, wanted: 3 }, NEVER],
    ['an operator creates no successor', [], { ...OWN, id: OPERATED }, 30],
    ['an old pod has failed', [fails('old-2')], {}, 300],
    ['old damage may be healing', [starts('old-2')], { ready: 1 }, 300],
    ['another drain has claimed a pod', [on('busy')], OTHERS, NEVER],
    ['that pod was broken at the choice', [on('busy')], { ...OTHERS, ready: 1 }, NEVER],
    ['that pod is already gone', [], { ...OTHERS, ready: 1 }, NEVER],
    ['its successor needs the node of that drain', [PENDING], OTHERS, NEVER],
    ['its operator is slow', [], { ...OTHERS, id: OPERATED }, NEVER],
    ['a node claims the pod of another node', [{}], OTHERS, 0],
  ])('lets a pod wait for the right time if %s', (_, others, drain, seconds) => {
    expect([0, 2, 30, 300, 9_000].find((waited) => turn([DUE, ...others], drain, waited).next.length > 0)).toBe(seconds)
  })

  it.each<[string, Pod[], Drain, number[]]>([
    ['at least one pod', [DUE, DUE], {}, [1]],
    ['a quarter, the highest numbers first', Array(12).fill(DUE), { wanted: 12 }, [11, 10, 9]],
    ['less what is lost', Array(10).fill(DUE), { wanted: 12 }, [9]],
    ['a quarter of the pods that were Ready', Array(4).fill(DUE), { wanted: 12, ready: 4 }, [3]],
    ['the pod that it has claimed', [DUE, DUE], { claims: { 'old-1': ['uid-0'] } }, [0]],
    ['no pod that its StatefulSet would not create again', [fails('old-2'), DUE], { id: DB, ready: 1 }, []],
    ['one that comes before the broken pod', [DUE, fails('old-2')], { id: DB, ready: 1 }, [0]],
    ['a pod that is not Ready first', [starts('old-1'), DUE], {}, [0]],
  ])('takes %s', (_, pods, drain, numbers) => {
    expect(turn(pods, drain).next.map(({ name }) => name)).toEqual(numbers.map((at) => `web-${at}`))
  })

  it('says what a pod waits for', () => {
    expect(turn([DUE, starts('new-1')], {}).why).toMatch(/has 1 of 2 pods available.*web-1 on new-1 is not Ready/)
  })

  it('finds the volumes that several pods use', () => {
    const pods = podsOf([{ claims: ['data', 'own'] }, { claims: ['data'] }])

    expect(sharedVolumes({ pods, due: pods.slice(0, 1) })).toEqual(['data'])
  })
})
