import { describe, expect, it } from 'vitest'
import { criticalPodsNotReady } from '../../../../src/core/pods.js'
import { aPod } from '../../../support/builders.js'

const NOT_READY = { ready: false, controller: null }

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
})
