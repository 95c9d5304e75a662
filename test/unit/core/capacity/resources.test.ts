import { expect, it } from 'vitest'
import { podsLeftOver } from '../../../../src/core/capacity/packing.ts'
import { sayShort } from '../../../../src/core/capacity/short-resources.ts'
import { sureOfRoom } from '../../../../src/core/capacity/sure-room.ts'
import { withVolumes } from '../../../../src/core/drain/ties.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import type { Allocatable } from '../../../../src/core/model/resources.ts'
import { mayFit, type Room, roomOn } from '../../../../src/core/workloads/room.ts'
import { DEFAULT_POLICY } from '../../../../src/core/workloads/workload.ts'
import { NEEDS, podNeeds } from '../../../../src/providers/kubernetes/pods/pod-needs.ts'
import { readVolume } from '../../../../src/providers/kubernetes/pods/volume-record.ts'
import { aNode, aPod } from '../../../support/builders.ts'
import { withoutPauses } from '../../../support/without-pauses.ts'

const [GPU, DISK, PAGES, GIB] = ['nvidia.com/gpu', 'ephemeral-storage', 'hugepages-2Mi', 2 ** 30]

const requests = (amounts: object) => ({ resources: { requests: amounts } })
const limits = (amounts: object) => ({ resources: { limits: amounts } })
const sidecar = (amounts: object) => ({ ...requests(amounts), restartPolicy: 'Always' })
const asking = (amounts: object, more: Partial<PodRecord> = {}): PodRecord =>
  aPod({ requests: { cpu: 0, memoryMiB: 0, ...amounts }, ...more })
const room = (allocatable: Allocatable, ...pods: PodRecord[]): Room => roomOn(aNode('w-2', { allocatable }), pods)

it.each<[string, object, object]>([
  ['two containers', { containers: [requests({ [GPU]: 1 }), requests({ [GPU]: '2' })] }, { [GPU]: 3 }],
  ['a request of 0', { containers: [requests({ [GPU]: '0' })] }, {}],
  ['limits alone', { containers: [limits({ cpu: '2', [DISK]: '1Gi' })] }, { cpu: 2, [DISK]: GIB }],
  ['a request below its limit', { containers: [{ resources: { requests: { cpu: 0 }, limits: { cpu: 2 } } }] }, {}],
  [
    'a larger init container',
    { initContainers: [requests({ [GPU]: 4 })], containers: [requests({ [GPU]: 1 })] },
    { [GPU]: 4 },
  ],
  ['a sidecar', { initContainers: [sidecar({ [GPU]: 1 })], containers: [requests({ [GPU]: 1 })] }, { [GPU]: 2 }],
  [
    'an init container after a sidecar',
    { initContainers: [sidecar({ [GPU]: 1 }), requests({ [GPU]: 2 })] },
    { [GPU]: 3 },
  ],
  [
    'an init container before a sidecar',
    { initContainers: [requests({ [GPU]: 2 }), sidecar({ [GPU]: 1 })] },
    { [GPU]: 2 },
  ],
  [
    'an overhead',
    { overhead: { cpu: '250m', [DISK]: '1Gi' }, containers: [requests({ cpu: 1 })] },
    { cpu: 1.25, [DISK]: GIB },
  ],
  [
    'a request of the pod',
    { ...requests({ cpu: 3 }), containers: [requests({ cpu: 1, [GPU]: 1 })] },
    { cpu: 3, [GPU]: 1 },
  ],
  [
    'limits of the pod',
    { ...limits({ cpu: 3, memory: '1Gi', [PAGES]: '2Gi' }), containers: [limits({ cpu: 1, [PAGES]: '1Gi' })] },
    { cpu: 1, memoryMiB: 1024, [PAGES]: 2 * GIB },
  ],
])('adds up the requests of a pod with %s', (_, spec, sum) => {
  expect(podNeeds(NEEDS.parse(spec)).requests).toEqual({ cpu: 0, memoryMiB: 0, ...sum })
})

it.each<[object, Room[], string]>([
  [{ [GPU]: 2 }, [room({ [GPU]: 4 }, asking({ [GPU]: 2 }))], ''],
  [{ [GPU]: 2 }, [room({ [GPU]: 4 }, asking({ [GPU]: 3 })), room({})], 'nvidia.com/gpu: needs 2, at most 1 free'],
  [{ [PAGES]: GIB }, [room({})], 'hugepages-2Mi: needs 1024 MiB, at most 0 MiB free'],
  [{ [DISK]: 50 * GIB }, [room({ [DISK]: 18 * GIB })], 'ephemeral-storage: needs 50 GiB, at most 18 GiB free'],
  [{ [DISK]: 50 * GIB }, [room({})], ''],
  [{ cpu: 1.5 }, [room({ cpu: 1, pods: 0 })], 'cpu: needs 1.5, at most 1 free; pods: needs 1, at most 0 free'],
  [{ cpu: 2, memoryMiB: 64 }, [room({ cpu: 1 }), room({ memoryMiB: 32 })], 'cpu: needs 2; memory: needs 64 MiB'],
])('names what is short for %j', (amounts, rooms, short) => {
  const pod = asking(amounts)

  expect([sayShort(pod, rooms), rooms.some((one) => mayFit(pod, one))]).toEqual([short, short === ''])
})

it.each<[string, string[], string[][], boolean, string?]>([
  ['the last free place', ['a'], [['b']], true],
  ['a full node', ['a'], [['b'], ['c']], false],
  ['two disks, and one place', ['a', 'b'], [['c']], false],
  ['one disk that the pod mounts twice', ['a', 'a'], [['c']], true],
  ['a disk that two other pods share', ['a'], [['b'], ['b']], true],
  ['a disk that the full node already has', ['a'], [['a'], ['b']], true],
  ['the volumes of another driver', ['a'], [['b'], ['nfs']], true],
  ['a node without a known limit', ['a'], [['b'], ['c']], true, 'w-3'],
])('counts attached disks: %s', (_, claims, others, fits, limited = 'w-2') => {
  const names = ['a', 'b', 'c']
  const disks = {
    resource: 'disks',
    limits: new Map([[limited, 2]]),
    claims: new Set(names.map((one) => `shop/${one}`)),
  }
  const volumes = names.map((name) => ({
    ...readVolume({ metadata: { name }, spec: { claimRef: { namespace: 'shop', name } } }),
    disks,
  }))
  const [pod = aPod()] = withVolumes([aPod({ claims })], volumes)

  // During a drain, noderoll adds no volumes to the pods of the other nodes.
  expect(mayFit(pod, room({}, ...others.map((one) => aPod({ claims: one }))))).toBe(fits)
})

it('knows the CSI driver of a disk from a plugin of Kubernetes', () => {
  const spec = { awsElasticBlockStore: { volumeID: 'vol-1' } }

  expect(readVolume({ metadata: { name: 'old' }, spec }).driver).toBe('ebs.csi.aws.com')
})

it.each([
  [[1, 1], [1, 1], true],
  [[2, 1], [2, 2], true],
  [[2, 1, 1], [2, 2], false],
])('whether the first of the pods with %j GPUs is sure of room on nodes with %j', (wanted, offered, isSure) => {
  const pods = [...wanted.map((count) => asking({ [GPU]: count })), ...Array.from({ length: 9 }, () => asking({}))]
  const rooms = offered.map((count) => room({ [GPU]: count }))

  expect(sureOfRoom(pods, rooms)(pods[0] as PodRecord)).toBe(isSure)
})

it.each([
  [50, []],
  [18, ['web-1']],
])('a pod that a smaller size displaces needs the disk space of another node: %i GiB', (gib, leftOver) => {
  const [from, to] = [
    { cpu: 8, memoryMiB: 8192 },
    { cpu: 2, memoryMiB: 8192, offering: 'small' },
  ]
  const node = aNode('w-1', { ...from, allocatable: { [DISK]: 50 * GIB } })
  const nodes = [node, aNode('w-2', { ...from, allocatable: { [DISK]: gib * GIB } })]
  const facts = { nodes, pods: [asking({ cpu: 4, [DISK]: 50 * GIB })], policy: DEFAULT_POLICY }

  const found = withoutPauses(podsLeftOver(facts, [{ pool: 'worker', node, from, to, fallbacks: [] }]))

  expect(found.map(({ name }) => name)).toEqual(leftOver)
})
