import { describe, expect, it } from 'vitest'
import {
  type Cause,
  lossOf,
  nextPods,
  type Pace,
  type PaceFacts,
  patienceSeconds,
  sharedClaims,
} from '../../../../src/core/drain/pace.js'
import type { MaxUnavailable } from '../../../../src/core/model/pool.js'
import type { PodRecord } from '../../../../src/core/pods.js'
import { DEFAULT_POLICY, workloadOf } from '../../../../src/core/workloads/workload.js'
import { aPod } from '../../../support/builders.js'

type Pod = Partial<PodRecord>

interface Situation {
  readonly owner?: NonNullable<PodRecord['controller']>
  /** The Ready pods before the rollout. Default: all. */
  readonly ready?: number
  readonly wanted: number
  readonly scaledTo?: number
  readonly minReadySeconds?: number
  /** The number of Ready pods that the drain must still evict. */
  readonly held: number
  readonly others?: readonly Pod[]
}

const REPLICA_SET = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web-5d8' }
const STATEFUL_SET = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'web' }
const OPERATOR = { apiVersion: 'example.com/v1', kind: 'Database', name: 'web' }
const AVAILABLE: Pod = { ageSeconds: 50, readySeconds: 40 }
const STARTING: Pod = { ready: false, ageSeconds: 5, nodeName: 'w-2', whyNotReady: 'ContainerCreating' }
const UNSCHEDULABLE: Pod = { ...STARTING, nodeName: null, whyNotReady: 'Unschedulable' }
const OLD: Pod = { ageSeconds: 9_000 }
const UPDATED: Pod = { controller: { ...REPLICA_SET, name: 'web-9f1' }, labels: { 'pod-template-hash': '9f1' } }

function factsOf(situation: Situation): PaceFacts {
  const { owner = REPLICA_SET, wanted, ready = wanted, scaledTo = wanted, minReadySeconds = 0, others = [] } = situation
  const base = { ...OLD, controller: owner, labels: { 'pod-template-hash': '5d8' }, readySeconds: 9_000 }
  const pods = [...Array<Pod>(situation.held).fill({}), ...others].map((pod, index) =>
    aPod({ ...base, name: `web-${index}`, uid: `uid-${index}`, ...pod }),
  )
  const revision = owner === OPERATOR ? '' : 'a'
  const selector = { matchLabels: {}, matchExpressions: [] }
  return {
    before: { id: workloadOf(aPod(base)) ?? '', ready, wanted, revision, atMs: 0 },
    workload: { ready, available: ready, wanted: scaledTo, minReadySeconds, revision, selector, whyNoPods: null },
    pods,
    released: new Set(['released']),
    held: pods.slice(0, situation.held),
    nowMs: 60_000,
  }
}

describe('the pods that a workload has lost during a drain', () => {
  const two = { wanted: 2, held: 1 }
  const three = { wanted: 3, held: 1 }

  it.each<[string, Situation]>([
    ['the successor is available', { ...two, minReadySeconds: 30, others: [AVAILABLE] }],
    ['it is as broken as before', { ...two, ready: 1, others: [{ ...STARTING, ...OLD }] }],
    ['it was scaled down', { ...three, scaledTo: 2, others: [AVAILABLE] }],
    ['it was scaled up', { ...two, scaledTo: 4, others: [AVAILABLE, STARTING, STARTING] }],
  ])('none if %s', (_, situation) => {
    expect(lossOf(factsOf(situation)).pods).toBe(0)
  })

  it.each<[string, Situation, Cause, string]>([
    ['the watch does not show the eviction yet', { ...two, others: [{ uid: 'released' }] }, 'starting', '1 of 2'],
    ['the successor starts', { ...two, others: [STARTING] }, 'starting', 'web-1 on w-2 is not Ready'],
    [
      'the successor is only Ready',
      { ...two, minReadySeconds: 60, others: [AVAILABLE] },
      'starting',
      'minReadySeconds',
    ],
    [
      'the scheduler has not decided',
      { ...two, others: [{ ...UNSCHEDULABLE, whyNotReady: null }] },
      'starting',
      'no node',
    ],
    ['a Deployment creates no successor', two, 'starting', 'has not created a new pod'],
    ['the successor fits nowhere', { ...two, others: [UNSCHEDULABLE] }, 'noRoom', 'Unschedulable'],
    ['only one of two successors fits', { ...three, others: [UNSCHEDULABLE, STARTING] }, 'starting', '1 of 3'],
    [
      'another pod never had room',
      { ...three, ready: 2, others: [{ ...UNSCHEDULABLE, ...OLD }, STARTING] },
      'starting',
      '1 of 3',
    ],
    [
      'another pod always crashed',
      { ...three, ready: 2, others: [{ ...STARTING, ...OLD }, UNSCHEDULABLE] },
      'noRoom',
      '1 of 3',
    ],
    ['an old pod has failed', { ...two, others: [{ ...STARTING, ...OLD }] }, 'foreign', 'web-1'],
    ['an update fails', { ...two, others: [{ ...STARTING, ...UPDATED }] }, 'foreign', 'web-1'],
    [
      'a pod of a StatefulSet terminates',
      { ...two, owner: STATEFUL_SET, others: [{ terminating: true }] },
      'starting',
      'terminating',
    ],
    ['a StatefulSet is about to create the pod', { ...two, owner: STATEFUL_SET }, 'starting', 'not created'],
    [
      'a StatefulSet waits for a pod without room',
      { ...three, owner: STATEFUL_SET, others: [UNSCHEDULABLE] },
      'notCreated',
      'no node',
    ],
    [
      'a StatefulSet waits for a broken pod',
      { ...three, ready: 2, owner: STATEFUL_SET, others: [{ ...STARTING, ...OLD }] },
      'starting',
      'web-1',
    ],
    [
      'the pod of an operator terminates',
      { ...two, owner: OPERATOR, others: [{ terminating: true }] },
      'starting',
      'terminating',
    ],
    ['an operator creates no successor', { ...two, owner: OPERATOR }, 'notCreated', 'not created'],
  ])('%s', (_, situation, cause, why) => {
    const loss = lossOf(factsOf(situation))

    expect(loss).toMatchObject({ cause, why: expect.stringContaining(why) })
    expect(loss.pods).toBeGreaterThan(0)
  })
})

describe('the pace of evictions', () => {
  it.each<[string, Situation, MaxUnavailable, number, string[]]>([
    ['at least one pod', { wanted: 2, held: 2 }, { percent: 25 }, 0, ['web-1']],
    [
      'a quarter, the highest numbers first',
      { wanted: 12, held: 11 },
      { percent: 25 },
      0,
      ['web-10', 'web-9', 'web-8'],
    ],
    ['less what is lost', { wanted: 12, held: 2 }, { percent: 25 }, 2, ['web-1']],
    ['a quarter of the pods that were Ready', { wanted: 12, ready: 4, held: 4 }, { percent: 25 }, 0, ['web-3']],
    ['none beyond the limit', { wanted: 4, held: 2 }, { count: 1 }, 2, []],
    ['all with 100 %', { wanted: 2, held: 2 }, { percent: 100 }, 0, ['web-1', 'web-0']],
  ])('%s', (_, situation, maxUnavailable, lost, names) => {
    const next = nextPods(factsOf(situation), lost, { ...DEFAULT_POLICY, maxUnavailable })

    expect(next.map(({ name }) => name)).toEqual(names)
  })

  it.each<[Cause, Situation['owner'], boolean, number]>([
    ['starting', REPLICA_SET, true, Number.POSITIVE_INFINITY],
    ['noRoom', REPLICA_SET, true, 2],
    ['notCreated', STATEFUL_SET, true, 2],
    ['notCreated', OPERATOR, true, 30],
    ['foreign', REPLICA_SET, true, 300],
    ['foreign', REPLICA_SET, false, 0],
  ])('limits the wait for the cause %s', (cause, owner = REPLICA_SET, hasBaseline, seconds) => {
    const facts = factsOf({ owner, wanted: 2, held: 1 })
    const baselines = hasBaseline ? [facts.before] : []
    const pace: Pace = { policy: DEFAULT_POLICY, baselines, sinceMs: 0, start: 'unchecked' }

    expect(patienceSeconds(cause, facts, pace, 900)).toBe(seconds)
  })

  it('finds the claims that several pods use', () => {
    const facts = factsOf({ wanted: 2, held: 0, others: [{ claims: ['data', 'own'] }, { claims: ['data'] }] })

    expect(sharedClaims({ ...facts, held: facts.pods.slice(0, 1) })).toEqual(['data'])
  })
})
