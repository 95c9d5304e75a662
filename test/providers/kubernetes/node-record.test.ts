import { describe, expect, it } from 'vitest'
import { MARK_KEYS } from '../../../src/core/marks/marks.ts'
import { NO_MARKS } from '../../../src/core/model/marks.ts'
import { kibibytes, readNode } from '../../../src/providers/kubernetes/nodes/node-record.ts'
import { nodeRecords, realFiles, realObjects } from '../../support/kubernetes/real-objects.ts'

const DIGITAL_OCEAN = { controlPlane: false, ephemeralStorageKiB: 82_533_764 }

describe('real nodes', () => {
  it('are all covered by the table of this test', () => {
    expect(realFiles('node')).toEqual(TABLE.map(([file]) => file).sort())
  })

  const TABLE: [file: string, records: object[]][] = [
    [
      'aks-vmss-node.json',
      [
        {
          name: 'aks-nodepool1-11111111-vmss000000',
          providerId: expect.stringMatching(/^azure:\/\/\/subscriptions\/.*\/virtualMachines\/0$/),
          bootId: 'a70c371e-b4ce-452d-a3eb-c1d17bf8e17b',
          controlPlane: false,
          ephemeralStorageKiB: 129_900_528,
        },
      ],
    ],
    [
      'digitalocean-and-plain-nodes.json',
      [
        { name: 'dev-host-1', providerId: null, controlPlane: false },
        { name: 'biggernode-3i745', ephemeralStorageKiB: 103_176_100 },
        { name: 'pool-yd23sqk7u-3i7i7', providerId: 'digitalocean://900000980', ...DIGITAL_OCEAN },
        { name: 'pool-yd23sqk7u-3i7it', providerId: 'digitalocean://900001094', ...DIGITAL_OCEAN },
        { name: 'pool-yd23sqk7u-3i7v3', providerId: 'digitalocean://900001487', ...DIGITAL_OCEAN },
        { name: 'smallnode-3i74t' },
        {
          name: 'ip-10-134-21-92',
          providerId: null,
          bootId: '1d449fe8-89d3-411d-a92a-be8310a38c01',
          controlPlane: true,
        },
      ],
    ],
    ['k3s-1.31-nodes.json', [{ name: 'primary-node', providerId: 'k3s://primary-node', controlPlane: true }]],
    ['k3s-2025-nodes.json', [{ name: 'c9b7eea91', controlPlane: true, ephemeralStorageKiB: 51_527_500 }]],
    ['k3s-k3d-nodes.json', [{ name: 'k3d-mycluster-server-0', controlPlane: true }]],
    [
      'kubeadm-aws-1.8-nodes.json',
      [
        { controlPlane: false, ephemeralStorageKiB: null, bootId: 'e9fc73f3-6f5c-4e75-a345-20257e031fcd' },
        { controlPlane: false, ephemeralStorageKiB: null },
        { controlPlane: true, providerId: 'aws:///us-west-2a/i-f1e32aedd9816ca23' },
      ],
    ],
    [
      'kubeadm-kind-1.14-nodes.json',
      [{ providerId: null, controlPlane: true, bootId: 'ac368b27-af1f-4afb-a7ce-079d8d85c031' }],
    ],
    [
      'kubeadm-kind-nodes.json',
      [
        { name: 'kind-control-plane', ready: 'ready', bootId: null, controlPlane: true },
        { name: 'kind-worker', ready: 'notReady', bootId: null, controlPlane: false },
        { name: 'kind-worker2', ready: 'ready', bootId: null, controlPlane: false },
      ],
    ],
    [
      'openshift-aws-nodes.json',
      [true, false, true, false, true, false].map((controlPlane) => ({
        controlPlane,
        bootId: expect.stringMatching(/^[0-9a-f]{8}-/),
        ephemeralStorageKiB: 125_277_164,
      })),
    ],
    [
      'openshift-baremetal-nodes.json',
      [
        { name: 'master-0.cluster-b.example.com', providerId: null, bootId: null, controlPlane: true },
        { name: 'worker-0.cluster-b.example.com', providerId: null, bootId: null, controlPlane: false },
      ],
    ],
  ]

  it.each(TABLE)('are read with the expected fields: %s', (file, expected) => {
    const unlessSaid = { unschedulable: false, marks: NO_MARKS, uid: expect.stringMatching(/./) }
    const said = expected.map((one) => ({ ready: 'ready', ...unlessSaid, ...one }))

    expect(nodeRecords(realObjects(file))).toMatchObject(said)
  })
})

describe('a node with missing fields', () => {
  it('has an unknown readiness and empty default values', () => {
    expect(nodeRecords([{ metadata: { name: 'bare' } }])).toEqual([
      {
        name: 'bare',
        uid: '',
        resourceVersion: '',
        providerId: null,
        systemUuid: null,
        labels: {},
        annotations: {},
        bootId: null,
        ready: 'unknown',
        unschedulable: false,
        taints: [],
        controlPlane: false,
        etcdRole: false,
        cpu: null,
        memoryMiB: null,
        ephemeralStorageKiB: null,
        busyWith: null,
        marks: NO_MARKS,
      },
    ])
  })

  it.each([
    ['the condition Ready is Unknown', { conditions: [{ type: 'Ready', status: 'Unknown' }] }],
    ['there is no condition Ready', { conditions: [{ type: 'DiskPressure', status: 'True' }] }],
    ['the conditions are null', { conditions: null }],
  ])('has an unknown readiness if %s', (_, status) => {
    expect(nodeRecords([{ metadata: { name: 'n' }, status }])).toMatchObject([{ ready: 'unknown' }])
  })

  it.each([
    ['Unknown', { ready: 'unknown', unknownSince: '2026-01-01T00:00:00Z' }],
    // If Ready is False, the kubelet wrote `lastTransitionTime`. noderoll ignores this time, because the node's clock
    // may be wrong.
    ['False', { ready: 'notReady', unknownSince: undefined }],
  ])(
    'B02 B10 reports since when Ready is %s only if the control plane, not the kubelet, wrote the time',
    (status, said) => {
      const conditions = [{ type: 'Ready', status, lastTransitionTime: '2026-01-01T00:00:00Z' }]

      const [record] = nodeRecords([{ metadata: { name: 'n' }, status: { conditions } }])

      expect({ unknownSince: undefined, ...record }).toMatchObject(said)
    },
  )

  it('is refused if it has no name, and the error names the field', () => {
    expect(() => nodeRecords([{ metadata: {} }])).toThrow(/read the nodes: the response is invalid at metadata\.name/)
  })
})

it.each([
  [{ 'node-role.kubernetes.io/control-plane': '' }, true],
  [{ 'node-role.kubernetes.io/master': 'true' }, true],
  [{ 'node-role.kubernetes.io/controlplane': 'true' }, true],
  [{ 'kubernetes.io/role': 'master' }, true],
  [{ 'kubernetes.io/role': 'node' }, false],
  [{ 'node-role.kubernetes.io/worker': '' }, false],
])('a node with the labels %o is a control-plane node: %s', (labels, expected) => {
  expect(nodeRecords([{ metadata: { name: 'n', labels } }])).toMatchObject([{ controlPlane: expected }])
})

it.each([
  [{ 'node-role.kubernetes.io/etcd': 'true' }, { controlPlane: false, etcdRole: true }],
  [
    { 'node-role.kubernetes.io/control-plane': 'true', 'node-role.kubernetes.io/etcd': 'true' },
    { controlPlane: true, etcdRole: true },
  ],
  [{ 'node-role.kubernetes.io/control-plane': 'true' }, { controlPlane: true, etcdRole: false }],
])('CKS-00 reads the control-plane and etcd roles of an RKE2 node from the labels %o', (labels, expected) => {
  expect(nodeRecords([{ metadata: { name: 'n', labels } }])).toMatchObject([expected])
})

it('CKS-18 reads the taints that block pods, the CPU, the memory and the system UUID of a node', () => {
  const taints = [
    { key: 'a', value: 'b', effect: 'NoSchedule' },
    { key: 'c', effect: 'PreferNoSchedule' },
    { key: 'd', effect: 'NoExecute' },
  ]
  const status = { capacity: { cpu: '4', memory: '8Gi' }, nodeInfo: { systemUUID: 'ec2a0f7e-1' } }

  expect(nodeRecords([{ metadata: { name: 'n' }, spec: { taints }, status }])).toMatchObject([
    { taints: ['a:NoSchedule', 'd:NoExecute'], cpu: 4, memoryMiB: 8192, systemUuid: 'ec2a0f7e-1' },
  ])
})

it('reads the addresses and the kubelet version of a node', () => {
  const status = { addresses: [{ type: 'InternalIP', address: '192.0.2.1' }], nodeInfo: { kubeletVersion: 'v1.31.4' } }
  const [record] = nodeRecords([{ metadata: { name: 'n' }, status }])
  expect(record).toMatchObject({ addresses: ['192.0.2.1'], kubeletVersion: 'v1.31.4' })
})

it('reads the noderoll annotations and the unschedulable flag of a node', () => {
  const annotations = { [MARK_KEYS.bootId]: 'b1', [MARK_KEYS.failure]: 'not JSON' }
  const [record] = nodeRecords([{ metadata: { name: 'n', annotations }, spec: { unschedulable: true } }])

  expect(record).toMatchObject({
    unschedulable: true,
    marks: { ...NO_MARKS, bootId: 'b1', unreadable: [MARK_KEYS.failure] },
  })
})

it.each([
  ['101430960Ki', 101_430_960],
  ['100Gi', 104_857_600],
  ['1073741824', 1_048_576],
  [1024, 1],
  ['1.5Gi', 1_572_864],
  ['2e3', 1],
  ['1G', 976_562],
  ['2048000m', 2],
  ['', null],
  ['many', null],
  ['10Xi', null],
])('reads the Kubernetes quantity %s as %s KiB', (quantity, expected) => {
  expect(kibibytes(quantity)).toBe(expected)
})

it.each<[string, { taints?: object[]; annotations?: Record<string, string> }, string | null]>([
  ['a node without such signs', {}, null],
  [
    'the cluster autoscaler',
    { taints: [{ key: 'ToBeDeletedByClusterAutoscaler', value: '1', effect: 'NoSchedule' }] },
    'the cluster autoscaler (taint ToBeDeletedByClusterAutoscaler)',
  ],
  [
    'kured',
    { annotations: { 'weave.works/kured-reboot-in-progress': '2026-01-01T00:00:00Z' } },
    'kured (annotation weave.works/kured-reboot-in-progress)',
  ],
  [
    'the machine config operator, while it is working',
    { annotations: { 'machineconfiguration.openshift.io/state': 'Working' } },
    'the machine config operator (annotation machineconfiguration.openshift.io/state)',
  ],
  [
    'the machine config operator, after it has finished',
    { annotations: { 'machineconfiguration.openshift.io/state': 'Done' } },
    null,
  ],
])(
  'CKS-12 detects whether another tool is taking a node down: %s',
  (_, { taints = [], annotations = {} }, expected) => {
    const node = readNode({ metadata: { name: 'n', uid: 'u', annotations }, spec: { taints } })

    expect(node.busyWith).toBe(expected)
  },
)
