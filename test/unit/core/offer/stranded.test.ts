import { describe, expect, it } from 'vitest'
import type { Difference } from '../../../../src/core/model/difference.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import { cordonForNotice } from '../../../../src/core/notices/notice-mark.ts'
import { whyNotFitAgain } from '../../../../src/core/notices/notice-return.ts'
import { strandedPods } from '../../../../src/core/safety/stranded.ts'
import { nodeRecord } from '../../../../src/providers/kubernetes/nodes/node-record.ts'
import { podNeeds } from '../../../../src/providers/kubernetes/pods/pod-needs.ts'
import { ACTED, aMember, aPod, aWorker, DRAIN_POLICY, FAILED, inGroup } from '../../../support/builders.ts'
import { GPU } from '../../../support/offers.ts'

const [HOST, ZONE, SIZE] = ['kubernetes.io/hostname', 'topology.kubernetes.io/zone', 'node.kubernetes.io/instance-type']
const IMAGE: Difference = { kind: 'imageVersion', has: '1', wants: '2' }
const ROLE = { role: 'db' }
const OWN = { ...ROLE, pool: 'a', [HOST]: 'w-1', [ZONE]: '1', [SIZE]: 'small' }

function instance(name: string, node: Partial<NodeRecord>, behind: Difference[] = []): Member {
  return aMember('worker', name, { node, machine: { group: inGroup({ behind }) } })
}

const selecting = (nodeSelector: Record<string, string>) => podNeeds({ nodeSelector })
const NEEDS_GPU = podNeeds({ containers: [{ resources: { requests: { [GPU]: '1' } } }] })
const old = (labels: Record<string, string>) => instance('w-2', { labels }, [IMAGE])
const fresh = (node: Partial<NodeRecord>) => instance('w-3', node)
/** A node of another pool has the label, and the next instance will lack it. */
const vm = (node: Partial<NodeRecord>): Member[] => [old({}), aWorker('vm', { node: { labels: ROLE, ...node } })]
const TAINTED = { labels: ROLE, taints: ['example.com/other:NoSchedule'] }

describe('a pod on a machine to delete', () => {
  it.each<[string, ReturnType<typeof podNeeds>, Member | Member[], boolean, Difference?]>([
    ['a label of all old nodes', selecting({ pool: 'a' }), old({ pool: 'a' }), false],
    ['a label of its node only', selecting(ROLE), old({}), true],
    ['a label of all old nodes that the new node lacks', selecting({ pool: 'a' }), fresh({}), true],
    ['a label of the new node', selecting(ROLE), fresh({ labels: ROLE }), false],
    ['a label of a node whose taint it does not tolerate', selecting(ROLE), fresh(TAINTED), true],
    ['its zone, while the spare is in another', selecting({ [ZONE]: '1' }), fresh({ labels: { [ZONE]: '2' } }), false],
    ['a label of a VM', selecting(ROLE), vm({}), false],
    ['a label of a cordoned VM', selecting(ROLE), vm({ unschedulable: true }), true],
    ['a label of a VM that is being resized', selecting(ROLE), vm({ unschedulable: true, marks: ACTED }), false],
    ['a label of a failed VM', selecting(ROLE), vm({ unschedulable: true, marks: FAILED }), true],
    ['a label of its group, beside another pool', selecting(ROLE), aWorker('vm'), false],
    ['a label that a new node lacks while it joins', selecting(ROLE), fresh({ ready: 'notReady' }), false],
    ['a label that a failed new node lacks', selecting(ROLE), fresh({ marks: FAILED }), false],
    [
      'a label that only one of two new nodes has yet',
      selecting({ ...ROLE, [ZONE]: '1' }),
      [fresh({}), instance('w-4', { labels: ROLE })],
      false,
    ],
    ['a label that its own node has lost', selecting({ team: 'a' }), old({}), false],
    ['the name of the only node of its group', selecting({ [HOST]: 'w-1' }), [], true],
    ['a GPU, before any new node exists', NEEDS_GPU, old({}), false],
    ['its size, which stays', selecting({ [SIZE]: 'small' }), old({}), false],
    [
      'its size, which changes',
      selecting({ [SIZE]: 'small' }),
      old({}),
      true,
      { kind: 'offerings', has: 'small', wants: ['large'] },
    ],
    ['the name of its node', selecting({ [HOST]: 'w-1' }), old({}), true],
    ['a GPU that the new node has', NEEDS_GPU, fresh({ allocatable: { [GPU]: 1 } }), false],
    ['a GPU that the new node lacks', NEEDS_GPU, fresh({}), true],
    [
      'a device from DRA, which no Node lists',
      { ...NEEDS_GPU, requests: { cpu: 0, memoryMiB: 0, 'example.com/dra': 1 } },
      fresh({}),
      false,
    ],
  ])('B53 that needs %s', (_, needs, other, isStranded, difference = IMAGE) => {
    const leaving = instance('w-1', { labels: OWN, allocatable: { [GPU]: 1 } }, [difference])

    const find = strandedPods({ members: [leaving, other].flat(), outsiders: [] }, { drain: DRAIN_POLICY })

    expect(find(leaving, [aPod(needs)])).toHaveLength(Number(isStranded))
  })

  it.each([
    ['is deleted, too', {}, 1],
    ['is not selected', { isUnselected: true }, 0],
  ] as const)('B53 if the only other node with its label %s', (_, selection, count) => {
    const leaving = instance('w-1', { labels: OWN }, [IMAGE])
    const members = [leaving, { ...old(ROLE), ...selection }, fresh({})]

    const find = strandedPods({ members, outsiders: [] }, { drain: DRAIN_POLICY })

    expect(find(leaving, [aPod(selecting(ROLE))])).toHaveLength(count)
  })
})

it.each<[string, Partial<PodRecord>, Partial<NodeRecord>, boolean[]]>([
  ['needs its label', {}, {}, [false]],
  ['also needs its name', selecting({ ...ROLE, [HOST]: 'w-1' }), {}, [true]],
  ['has no controller', { controller: null }, {}, []],
  ['belongs to a DaemonSet', { controller: { apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'agent' } }, {}, []],
  ['is terminating', { terminating: true }, {}, []],
  ['is in drain.skip', { labels: { app: 'kept' } }, {}, []],
  ['is down with its node', {}, { ready: 'notReady' }, []],
])('B53 finds a pod of a surplus machine stranded, pinned or neither if it %s', (_, pod, node, pinned) => {
  const surplus = instance('w-1', { labels: OWN, unschedulable: true, marks: ACTED, ...node })
  const drain = { ...DRAIN_POLICY, skip: [{ namespace: null, matchLabels: { app: 'kept' }, matchExpressions: [] }] }

  const find = strandedPods({ members: [surplus, fresh({})], outsiders: [] }, { drain })

  expect(find(surplus, [aPod({ ...selecting(ROLE), ...pod })]).map(({ isPinned }) => isPinned)).toEqual(pinned)
})

it('B52 keeps a node cordoned after a notice until its GPU is back', () => {
  const nodeWith = (gpus: string, annotations = {}) =>
    nodeRecord({
      metadata: { name: 'w-1', annotations },
      status: { conditions: [{ type: 'Ready', status: 'True' }], allocatable: { [GPU]: gpus } },
    })
  const notice = { id: 'a', type: 'Reboot', phase: 'due', notBefore: null, isShared: false } as const
  const { annotations } = cordonForNotice(nodeWith('1'), notice, 0) ?? {}

  expect(whyNotFitAgain(nodeWith('0', annotations), [])).toEqual([expect.stringContaining(GPU)])
  expect(whyNotFitAgain(nodeWith('1', annotations), [])).toEqual([])
})
