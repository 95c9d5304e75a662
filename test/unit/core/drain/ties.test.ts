import { expect, it } from 'vitest'
import { whyKeepsPods } from '../../../../src/core/choice/foreign-cordon.ts'
import { needingMachine } from '../../../../src/core/drain/evicted.ts'
import { groupOf } from '../../../../src/core/drain/order.ts'
import { mayStoreFor, tiedPods, withVolumes } from '../../../../src/core/drain/ties.ts'
import type { VolumeRecord } from '../../../../src/core/drain/volumes.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import type { LabelSelector, PodRecord } from '../../../../src/core/model/pods.ts'
import type { EvictionOrder } from '../../../../src/core/model/spec.ts'
import { DEFAULT_POLICY } from '../../../../src/core/workloads/workload.ts'
import { aNode, aPod, DRAIN_POLICY } from '../../../support/builders.ts'

const having = (matchLabels: Record<string, string>): LabelSelector => ({ matchLabels, matchExpressions: [] })
const PINNED = { nodeTerms: [having({ 'metadata.name': 'w-1' })] }
const claim = { namespace: 'shop', name: 'data' }
const DISK: VolumeRecord = {
  name: 'pv',
  zones: [],
  storageClass: '',
  claim,
  holdsData: true,
  isNodePath: false,
  nodeTerms: [],
}
const ZONAL = { nodeTerms: [having({ zone: 'a' })] }
const ALL = { namespace: null, ...having({}) }

it.each<[string, Partial<PodRecord>, Partial<VolumeRecord>, Partial<NodeRecord>, boolean]>([
  ['can run anywhere', {}, {}, {}, false],
  ['selects its node', PINNED, {}, {}, true],
  ['has a local volume', {}, PINNED, {}, true],
  ['had a local volume under the same claim', {}, { ...PINNED, isReleased: true }, {}, false],
  ['has a disk in a zone with another node', {}, ZONAL, { labels: { zone: 'a' } }, false],
  ['has a disk in a zone without another node', {}, ZONAL, { labels: { zone: 'b' } }, true],
  ['does not tolerate the other node', {}, {}, { taints: ['gpu:NoSchedule'] }, true],
  ['finds the other node cordoned', {}, {}, { unschedulable: true }, true],
  ['is larger than the other node', { requests: { cpu: 4, memoryMiB: 0 } }, {}, {}, true],
  ['runs a job', { ...PINNED, runsToEnd: true }, {}, {}, false],
])('the tie of a pod that %s', (_, pod, volume, other, isTied) => {
  const pods = withVolumes([aPod({ claims: ['data'], ...pod })], [{ ...DISK, ...volume }])

  expect(tiedPods(pods, [aNode('w-1'), aNode('w-2', other)])).toEqual(isTied ? pods : [])
})

it('ties the other users of a volume, unless several nodes can use it', () => {
  const pods = [aPod({ claims: ['data'], ...PINNED }), aPod({ claims: ['data'] })]
  const tiedWith = (volume: VolumeRecord) => tiedPods(withVolumes(pods, [volume]), [aNode('w-2')]).length

  expect([tiedWith(DISK), tiedWith({ ...DISK, servesManyNodes: true })]).toEqual([2, 1])
})

it.each<[string, EvictionOrder, string[]]>([
  ['the default order', { by: 'criticalLast' }, ['web', 'dns', 'db']],
  ['priority', { by: 'priority' }, ['web', 'db', 'dns']],
  ['together', { by: 'together' }, ['db,web,dns']],
  [
    'a list that begins with it',
    { by: 'selectors', groups: [{ ...ALL, ...having({ name: 'db' }) }] },
    ['db', 'web,dns'],
  ],
])('the turn of a tied database with %s', (_, order, expected) => {
  let evict = ['db', 'web', 'dns'].map((name) => ({
    pod: aPod({ name, labels: { name }, priority: name === 'dns' ? 2e9 : 0 }),
  }))
  const turns: string[] = []
  while (evict.length > 0) {
    const { pods } = groupOf({ evict, wait: [] }, order, ({ name }) => name === 'db')
    turns.push(pods.map(({ name }) => name).join())
    evict = evict.filter(({ pod }) => !pods.includes(pod))
  }

  expect(turns).toEqual(expected)
})

const controller = { apiVersion: 'example.com/v1', kind: 'Server', name: 'one' }

it.each<[string, Partial<PodRecord>, boolean, boolean]>([
  ['of an operator', { controller }, false, true],
  ['of an operator, if the volume is a path on the node', { controller }, true, false],
  ['of an operator that has a volume itself', { controller, claims: ['own'] }, false, false],
  ['of a Deployment', {}, false, false],
])('whether a volume may come from a pod %s', (_, server, isNodePath, expected) => {
  expect(
    mayStoreFor(aPod({ uid: 'server', ...server }), aPod({ claims: ['data'], volumes: [{ ...DISK, isNodePath }] })),
  ).toBe(expected)
})

it.each<[string, Partial<PodRecord>, Parameters<typeof whyKeepsPods>[2], boolean]>([
  ['is tied', PINNED, {}, true],
  ['can move', {}, {}, false],
  ['is down already', { ...PINNED, ready: false }, {}, false],
  [
    'tolerates the cordon',
    { ...PINNED, tolerations: [{ key: '', operator: 'Exists', value: '', effect: '' }] },
    {},
    false,
  ],
  ['is in drain.skip', PINNED, { drain: { ...DRAIN_POLICY, skip: [ALL] } }, false],
  ['is in workloads.skip', PINNED, { workloads: { ...DEFAULT_POLICY, skip: [ALL] } }, false],
])('whether noderoll skips a cordoned node whose pod %s', (_, pod, spec, isSkipped) => {
  expect(whyKeepsPods([aPod(pod)], [aNode('w-2')], spec) !== null).toBe(isSkipped)
})

const down = (id: string, pod: Partial<PodRecord>) => ({
  id,
  ready: 0,
  gaps: [{ pod: aPod({ ready: false, ...pod }), cause: 'blamed' as const }],
})
const PENDING = { nodeName: null, hasStarted: false, whyNotReady: 'Unschedulable' }

it.each<[string, ReturnType<typeof down>[], boolean, string[]]>([
  ['crashes', [down('web', {})], true, ['web']],
  ['has another Ready pod', [{ ...down('web', {}), ready: 1 }], true, []],
  ['was scaled to 0', [{ id: 'web', ready: 0, gaps: [] }], true, []],
  ['does not fit on the spare', [down('web', PENDING)], true, ['web']],
  ['has no room without a spare', [down('web', PENDING)], false, []],
  ['may only lack a tied pod', [down('web', {}), down('tied', PENDING)], true, []],
  ['lacks its image, beside a tied pod', [down('web', { hasStarted: false }), down('tied', PENDING)], true, ['web']],
])('whether the old machine stays for a workload that %s', (_, evicted, hasSpare, expected) => {
  expect(needingMachine(evicted, ['tied'], hasSpare).map(({ id }) => id)).toEqual(expected)
})
