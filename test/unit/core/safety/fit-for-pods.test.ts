import { describe, expect, it } from 'vitest'
import type { Machine } from '../../../../src/core/model/machine.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import type { Offer } from '../../../../src/core/model/offer.ts'
import { whyUnfitForPods } from '../../../../src/core/safety/fit-for-pods.ts'
import { aMachine, aNode } from '../../../support/builders.ts'

const GPU = 'example.com/gpu:NoSchedule'
const AGENT = 'example.com/agent-not-ready:NoExecute'
const SHUTDOWN = 'node.cloudprovider.kubernetes.io/shutdown:NoSchedule'

const BEFORE: Offer = {
  taints: [GPU],
  node: { cpu: 2, memoryMiB: 3900 },
  machine: { cpu: 2, memoryMiB: 4096 },
}
const GROWN: Partial<Machine> = { cpu: 4, memoryMiB: 8192 }

describe('the check that pods can run on a Ready node', () => {
  const isNew = (taint: string) => `the taint ${taint} prevents new pods; remove the taint`

  it.each<[string, Partial<NodeRecord>, Offer | undefined, string[]]>([
    ['a new taint', { taints: [GPU, AGENT] }, BEFORE, [isNew(AGENT)]],
    ['only a taint from before the restart', { taints: [GPU] }, BEFORE, []],
    [
      'a taint from before the restart, with another effect',
      { taints: ['example.com/gpu:NoExecute'] },
      BEFORE,
      [isNew('example.com/gpu:NoExecute')],
    ],
    ['a new taint in verify.startupTaints', { taints: ['example.com/startup:NoSchedule'] }, BEFORE, []],
    [
      'only taints that Kubernetes sets for a cordon or a node that is not ready',
      {
        taints: [
          'node.kubernetes.io/unschedulable:NoSchedule',
          'node.kubernetes.io/not-ready:NoExecute',
          'node.kubernetes.io/unreachable:NoSchedule',
        ],
      },
      BEFORE,
      [],
    ],
    [
      'a taint for a network problem',
      { taints: ['node.kubernetes.io/network-unavailable:NoSchedule'] },
      BEFORE,
      [expect.stringMatching(/network-unavailable:NoSchedule prevents new pods; .* kubectl describe node w$/)],
    ],
    [
      'the taint for a stopped machine, which the node already had before the restart',
      { taints: [SHUTDOWN] },
      { ...BEFORE, taints: [SHUTDOWN] },
      [isNew(SHUTDOWN)],
    ],
    ['a taint, if the earlier taints are unknown', { taints: [GPU] }, undefined, []],
    [
      'the taint for a stopped machine, if the earlier taints are unknown',
      { taints: [SHUTDOWN] },
      undefined,
      [isNew(SHUTDOWN)],
    ],
  ])('CKS-18 examines the taints of a node with %s', (_, node, before, why) => {
    expect(whyUnfitForPods(aNode('w', node), aMachine('w'), before, ['example.com/startup'])).toEqual(why)
  })

  it.each<[string, Partial<NodeRecord>, Partial<Machine>, boolean]>([
    ['the old size, although its machine has a new size', {}, GROWN, true],
    ['the new size', { cpu: 4, memoryMiB: 7900 }, GROWN, false],
    ['the old size, like its machine', {}, {}, false],
    ['almost the old memory, although its machine has more memory', { memoryMiB: 3898 }, { memoryMiB: 8192 }, true],
    ['the new memory and the same CPUs, like its machine', { memoryMiB: 7900 }, { memoryMiB: 8192 }, false],
    ['the old CPUs and the new memory, although its machine has more CPUs', { memoryMiB: 7900 }, GROWN, true],
    ['no size', { cpu: null, memoryMiB: null }, GROWN, false],
    ['the old size, if the size of its machine is unknown', {}, { cpu: null, memoryMiB: null }, false],
  ])('CKS-18 examines the capacity of a node that reports %s', (_, node, machine, isOld) => {
    const why = whyUnfitForPods(aNode('w', node), aMachine('w', machine), BEFORE)

    expect(why.map((one) => one.startsWith('the node still reports'))).toEqual(isOld ? [true] : [])
  })

  it('CKS-18 accepts a node that reports the size of its machine, which another client had resized', () => {
    expect(whyUnfitForPods(aNode('w'), aMachine('w'), { ...BEFORE, machine: { cpu: 4, memoryMiB: 8192 } })).toEqual([])
  })

  it('CKS-18 reports the old size, the new size and what to do', () => {
    expect(whyUnfitForPods(aNode('w'), aMachine('w', GROWN), BEFORE)).toEqual([
      "the node still reports its old size (2 CPUs and 3.8 GiB of memory), but its machine has 4 CPUs and 8 GiB of memory; check the machine's size at the provider, then restart the kubelet",
    ])
  })
})
