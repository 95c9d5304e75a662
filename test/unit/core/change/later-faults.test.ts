import { describe, expect, it } from 'vitest'
import {
  degradedNodes,
  laterCrashes,
  laterFaults,
  verifiedOffer,
  watchedNodes,
} from '../../../../src/core/change/later-faults.ts'
import type { Change } from '../../../../src/core/model/change.ts'
import { keysOf } from '../../../../src/core/model/machine-key.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import type { Offer, VerifiedOffer } from '../../../../src/core/model/offer.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import { timingOf } from '../../../../src/core/workloads/pod-health.ts'
import { DEFAULT_POLICY } from '../../../../src/core/workloads/workload.ts'
import { ACTED, aMachine, aNode, aPod, aWorker, several } from '../../../support/builders.ts'
import { NOW } from './attempts.ts'
import { accepting, EARLIER, type Fields, GPU, nodes, open, type State, W1 } from './changes.ts'

const PRESSURE = 'node.kubernetes.io/disk-pressure:NoSchedule'
const gpus = (count: number) => ({ resources: { 'nvidia.com/gpu': count } })
const withGpus = (count: number) => ({ allocatable: gpus(count).resources })
const etcd = (fields: Partial<PodRecord> = {}): PodRecord =>
  aPod({ namespace: 'kube-system', name: 'etcd-w-1', mirror: true, controller: null, ...fields })
const ETCD = { staticPods: ['kube-system/etcd'] }

describe('what a verified node must keep', () => {
  it.each<[string, Partial<Offer>, Partial<NodeRecord>, PodRecord[], VerifiedOffer | undefined]>([
    ['nothing for an ordinary node', {}, { taints: ['team=a:NoSchedule'] }, [], undefined],
    ['the GPUs of its smaller size', gpus(2), withGpus(1), [], gpus(1)],
    ['only the GPUs that it had before', gpus(1), withGpus(2), [], gpus(1)],
    ['no GPU that it was allowed to lose', gpus(1), {}, [], undefined],
    ['its GPU and its static pod', { ...ETCD, ...gpus(1) }, withGpus(1), [etcd()], { ...ETCD, ...gpus(1) }],
    ['no static pod that it was allowed to lose', ETCD, {}, [etcd({ ready: false })], undefined],
    [
      'its GPU, under the pressure that it had before',
      { ...gpus(1), taints: [PRESSURE] },
      withGpus(1),
      [],
      { ...gpus(1), taints: [PRESSURE] },
    ],
  ])('is %s', (_, before, node, pods, offer) => {
    const now = { node: aNode('w-1', node), machine: aMachine('w-1'), pods }

    expect(verifiedOffer({ taints: [], ...before }, now)).toEqual(
      offer && { offering: 'small', resources: {}, staticPods: [], ...offer },
    )
  })
})

it('lets a verified node get a taint of verify.startupTaints later', () => {
  const now = { node: aNode('w-1'), machine: null, pods: [] }

  expect(verifiedOffer({ taints: [] }, now, ['node.kubernetes.io/disk-pressure'])?.taints).toEqual([PRESSURE])
})

describe('a changed node that is back in service', () => {
  const changed = (offer: VerifiedOffer, fields: Fields = {}): Change[] => [
    open({ touched: [W1], offers: [{ offer, machines: [W1] }], ...fields }),
  ]
  const pressed = (node: Partial<NodeRecord> = {}): State => ({ node: { taints: [PRESSURE], ...node } })

  it.each<[string, State, VerifiedOffer, number]>([
    ['gets disk pressure', pressed(), {}, 1],
    ['had that pressure before', pressed(), { taints: [PRESSURE] }, 0],
    ['is tainted by an administrator', { node: { taints: ['team=a:NoSchedule'] } }, {}, 0],
    ['loses a GPU, which a spec can allow', {}, GPU, 0],
    ['is down, which another check reports', pressed({ ready: 'notReady' }), {}, 0],
    ['has its second turn', pressed({ marks: ACTED }), {}, 0],
    ['is being removed by an autoscaler', pressed({ busyWith: 'cluster-autoscaler' }), {}, 0],
    ['is an etcd machine without a Node', { type: 'etcd', node: null }, {}, 0],
  ])('holds the next node or not if it %s', (_, state, offer, count) => {
    expect(degradedNodes(changed(offer), nodes(state, pressed()))).toEqual(
      Array(count).fill(expect.stringContaining('w-1')),
    )
  })

  it.each<[string, Fields, string[]]>([
    ['counts', {}, ['nvidia.com/gpu', 'kube-system/etcd']],
    ['does not count after its acceptance', accepting({ losses: { 'nvidia.com/gpu': [W1] } }), ['kube-system/etcd']],
  ])('has a loss that %s', (_, fields, names) => {
    const changes = changed({ ...GPU, ...ETCD }, fields)

    expect(
      watchedNodes(changes, nodes({}))
        .flatMap((one) => laterFaults(changes, one, []))
        .map(({ name }) => name),
    ).toEqual(names)
  })

  it.each<[string, Partial<PodRecord>, Fields, number]>([
    ['its own etcd', {}, {}, 1],
    ['an accepted etcd', {}, accepting({ losses: { 'kube-system/etcd': [W1] } }), 0],
    ['the etcd of another node', { name: 'etcd-w-2', nodeName: 'w-2' }, {}, 0],
  ])('answers or not for the crash loop of %s', (_, pod, fields, count) => {
    const changes = [...changed(ETCD, { since: EARLIER, ...fields }), open({ pool: 'gpu' })]
    const pods = [etcd({ crash: { count: 3, ranSeconds: 10, upSeconds: 5, beganSeconds: 900 }, ...pod })]
    const watch = { ...timingOf(DEFAULT_POLICY), nowMs: Date.parse(NOW) }

    expect(watchedNodes(changes, nodes({})).flatMap((one) => laterCrashes(changes, one, pods, watch))).toHaveLength(
      count,
    )
  })

  it('costs a request for its static pods only if it is among the latest 20', () => {
    const members = several(21, aWorker, 'w')
    const change = open({
      touched: keysOf(members),
      offers: [{ offer: { ...GPU, ...ETCD }, machines: keysOf(members) }],
    })

    expect(watchedNodes([change], members).map(({ offer }) => offer)).toEqual([
      { ...GPU, staticPods: [] },
      ...Array(20).fill({ ...GPU, ...ETCD }),
    ])
  })
})
