import { describe, expect, it } from 'vitest'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import { faultsOf } from '../../../../src/core/offer/faults.ts'
import { offerOfGroup } from '../../../../src/core/offer/offer-of-group.ts'
import { oldDamageOf } from '../../../../src/core/offer/offer-of-node.ts'
import { aNode, aPod } from '../../../support/builders.ts'

const NOT_READY = { ready: false, controller: null }
const criticalPodsNotReady = (pods: PodRecord[], before = {}) =>
  faultsOf({ node: aNode('w-1'), machine: null, pods }, { before: { taints: [], ...before } }).map(({ why }) => why)

describe('pods that must be Ready before a node returns to service', () => {
  it.each([
    ['a static pod', { ...NOT_READY, mirror: true }],
    ['a pod with the class system-node-critical', { ...NOT_READY, priorityClass: 'system-node-critical' }],
    ['a pod with the class system-cluster-critical', { ...NOT_READY, priorityClass: 'system-cluster-critical' }],
  ])('CKS-18 are reported until they are Ready: %s', (_, pod) => {
    expect(criticalPodsNotReady([aPod({ ...pod, name: 'kube-proxy' })])).toEqual([
      expect.stringMatching(/^pod \S+\/kube-proxy is not ready$/),
    ])
    expect(criticalPodsNotReady([aPod({ ...pod, name: 'kube-proxy', ready: true })])).toEqual([])
  })

  it.each([
    ['an ordinary pod', { ...NOT_READY }],
    ['a terminating pod', { ...NOT_READY, mirror: true, terminating: true }],
    ['a finished pod', { ...NOT_READY, mirror: true, phase: 'Succeeded' }],
  ])('CKS-18 do not include %s', (_, pod) => {
    expect(criticalPodsNotReady([aPod(pod)])).toEqual([])
  })

  it.each([
    ['ready', 0],
    ['notReady', 1],
  ] as const)('CKS-18 that failed before, on a node that was %s, count %i times', (ready, count) => {
    const pods = [aPod({ ...NOT_READY, mirror: true })]

    expect(criticalPodsNotReady(pods, oldDamageOf(aNode('w-1', { ready }), pods))).toHaveLength(count)
  })

  it('CKS-18 may fail on a new node only if they work on no old one', () => {
    const sample = [
      { taints: [], broken: ['shop/cni', 'shop/logs'] },
      { taints: [], broken: ['shop/logs'], daemonSets: [{ namespace: 'shop', name: 'cni' }] },
    ]

    expect(offerOfGroup([], sample).broken).toEqual(['shop/logs'])
  })
})
