import { describe, expect, it } from 'vitest'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import type { Offer } from '../../../../src/core/model/offer.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import { isLostOnPurpose, lossesOf, resizeWarnings } from '../../../../src/core/offer/losses.ts'
import { offerOfGroup } from '../../../../src/core/offer/offer-of-group.ts'
import { offerBefore, offerOf } from '../../../../src/core/offer/offer-of-node.ts'
import type { Workload } from '../../../../src/core/workloads/workload.ts'
import { OFFER } from '../../../../src/providers/kubernetes/nodes/offer-data.ts'
import { ACTED, aMachine, aNode, anAttempt, aPod, CORDONED_BY_US, FAILED } from '../../../support/builders.ts'
import { GPU, NOTHING_RUNS } from '../../../support/offers.ts'

const selecting = (matchLabels: Record<string, string>) => ({
  nodeTerms: [{ matchLabels, matchExpressions: [] }],
  tolerations: [],
})
const podOf = (kind: string, name: string, more: Partial<PodRecord> = {}) =>
  aPod({ controller: { apiVersion: 'apps/v1', kind, name }, ...more })
const aWorkload = (more: Partial<Workload> = {}): Workload => ({
  ...{
    ready: 3,
    wanted: 3,
    revision: 'a',
    available: 0,
    minReadySeconds: 0,
    whyNoPods: null,
    selector: { matchLabels: {}, matchExpressions: [] },
  },
  ...more,
})

const LABELS = { role: 'db', csi: 'yes', 'kubernetes.io/hostname': 'w-1', 'topology.kubernetes.io/zone': '1' }
const { csi: _csi, ...OF_DB } = LABELS
const OLD = aNode('w-1', { labels: { ...LABELS, unused: 'yes' }, allocatable: { [GPU]: 8, 'hugepages-2Mi': 2 ** 30 } })
const CSI = podOf('DaemonSet', 'csi', selecting({ csi: 'yes' }))
const vip = (node: string) => aPod({ name: `vip-${node}`, mirror: true })
const PODS = [CSI, vip('w-1'), podOf('StatefulSet', 'db', selecting(OF_DB))]

function offered(node: NodeRecord, pods: readonly PodRecord[] = PODS): Offer {
  const daemonSets = new Map(pods.map(({ controller }) => [`DaemonSet shop/${controller?.name}`, aWorkload()]))
  return offerOf(node, aMachine(node.name), { ...NOTHING_RUNS, pods, daemonSets })
}

describe('the losses of a node', () => {
  it('include no resource that follows its load, and no device whose plugin was down', () => {
    const allocatable = { [GPU]: 8, 'kubernetes.io/batch-cpu': 4000, 'example.com/usb': 0 }

    expect(offered({ ...OLD, allocatable }).resources).toEqual({ [GPU]: 8 })
  })

  it.each<[string, Partial<NodeRecord>, PodRecord[], string[]]>([
    ['nothing', {}, PODS, []],
    ['one of its GPUs', { allocatable: { ...OLD.allocatable, [GPU]: 7 } }, PODS, [GPU]],
    ['a few huge pages', { allocatable: { [GPU]: 8, 'hugepages-2Mi': 2 ** 29 } }, PODS, []],
    ['all huge pages', { allocatable: { [GPU]: 8 } }, PODS, ['hugepages-2Mi']],
    ['its pods', {}, [], ['shop/vip', 'shop/csi']],
    ['the readiness of a DaemonSet', {}, [vip('w-1'), { ...CSI, ready: false }], ['shop/csi']],
    ['its labels', { labels: {} }, PODS, ['role']],
    ['its name and its zone', { name: 'w-2', labels: { role: 'db' } }, [vip('w-2'), CSI], []],
  ])('CKS-18 that has lost %s', (_, change, pods, names) => {
    const losses = lossesOf(offered(OLD), { node: { ...OLD, ...change }, machine: aMachine('w-1'), pods })

    expect(losses.map(({ name }) => name)).toEqual(names)
  })

  it.each([
    ['2cpu-4gib', '4cpu-8gib', [GPU, 'role']],
    ['4cpu-8gib', '4cpu-1536mib', [GPU, 'role']],
    ['Standard_NC4as_T4_v3', 'Standard_D4s_v5', []],
    ['gpu-large', '4cpu-8gib', []],
    ['4cpu-8gib', 'large', []],
  ])('CKS-18 without its GPUs and labels after a resize from %s to %s', (from, offering, names) => {
    const before = { ...offered(OLD), offering: from }
    const node = { ...OLD, labels: {}, allocatable: { 'hugepages-2Mi': 2 ** 29 } }
    const now = { node, machine: aMachine('w-1', { offering }), pods: PODS }

    expect(lossesOf(before, now).map(({ name }) => name)).toEqual(names)
    expect(resizeWarnings(before, now)).toHaveLength(names.length === 0 ? 1 : 0)
  })

  it.each<[string, string, Partial<NodeRecord>, Workload | null, boolean]>([
    ['its workload is deleted', 'role', {}, null, true],
    ['its workload still needs it', 'role', {}, aWorkload({ placement: selecting({ role: 'db' }) }), false],
    ['its workload needs another label now', 'role', {}, aWorkload({ placement: selecting({ db: 'yes' }) }), true],
    ['a client has removed its label', 'shop/csi', {}, aWorkload({ placement: CSI }), true],
    ['a new Node lacks its label', 'shop/csi', { uid: 'new' }, aWorkload({ placement: CSI }), false],
    ['its template is unknown', 'shop/csi', {}, aWorkload(), false],
  ])('CKS-18 if %s (%s)', (_, name, change, workload, isOnPurpose) => {
    const now = { node: { ...OLD, labels: {}, ...change }, machine: aMachine('w-1'), pods: [] }
    const losses = lossesOf(offered(OLD), now).filter((loss) => loss.name === name)

    expect(losses.map((loss) => isLostOnPurpose(loss, workload, offered(OLD), now))).toEqual([isOnPurpose])
  })
})

describe('the offer with which a node is compared after its change', () => {
  const [stored, now] = [offered(OLD), offered(aNode('w-1'), [])]
  const attempt = anAttempt({ before: stored })

  it.each<[string, NodeRecord['marks'], Offer | undefined]>([
    ['is its present offer', OLD.marks, now],
    [
      'keeps the labels from before an earlier drain',
      { ...CORDONED_BY_US, attempt },
      { ...now, labels: stored.labels },
    ],
    ['is the one from before an earlier rollout stopped the node', { ...ACTED, attempt }, stored],
    ['is the one from before an earlier rollout failed', { ...FAILED, attempt }, stored],
    ['is unknown if an older version of noderoll stopped the node', ACTED, undefined],
  ])('CKS-18, CKS-22 %s', (_, marks, before) => {
    expect(offerBefore(aNode('w-1', { marks }), now)).toEqual(before)
  })

  it('fits into its annotation, and keeps the critical DaemonSets', () => {
    const many = Array.from({ length: 300 }, (_, index) => podOf('DaemonSet', `agent-${index}`))
    const critical = { ...CSI, priorityClass: 'system-node-critical' }

    const before = offerBefore(OLD, offered(OLD, [...many, vip('w-1'), critical]))

    expect(JSON.stringify(before).length).toBeLessThanOrEqual(5_000)
    expect([before?.daemonSets?.[0]?.name, before?.staticPods]).toEqual(['csi', ['shop/vip']])
    expect(OFFER.parse(before)).toEqual(before)
  })

  it('is, for a group, what its nodes share, even if one has lost its GPUs', () => {
    const nodes = [OLD, { ...OLD, name: 'w-2', allocatable: {} }, { ...OLD, name: 'w-3', labels: { csi: 'yes' } }]
    const sample = nodes.map((node, index) => offered(node, index === 0 ? PODS : [CSI]))

    expect(offerOfGroup(nodes, sample)).toMatchObject({
      resources: OLD.allocatable,
      staticPods: [],
      daemonSets: [{ name: 'csi' }],
      labels: [{ key: 'csi' }],
    })
  })
})
