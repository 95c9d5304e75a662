import { expect, it } from 'vitest'
import { fitsAfter, pack } from '../../../../src/core/capacity/packing.ts'
import { sureOfRoom } from '../../../../src/core/capacity/sure-room.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import { roomOn } from '../../../../src/core/workloads/room.ts'
import { aNode, aPod } from '../../../support/builders.ts'
import { withoutPauses } from '../../../support/without-pauses.ts'

type Size = [cpu: number, gib: number]

const sized = ([cpu, gib]: Size) => ({ cpu, memoryMiB: gib * 1024 })
const podOf = (size: Size, more: Partial<PodRecord> = {}) => aPod({ requests: sized(size), ...more })
const roomOf = (name: string, size: Size, used: Size = [0, 0]) => roomOn(aNode(name, sized(size)), [podOf(used)])
const emptyRooms = (sizes: Size[]) => sizes.map((size, at) => roomOf(`w-${at}`, size))

it.each<[string, [Size, used: Size], [Size, used: Size]]>([
  [
    'more free CPUs',
    [
      [4, 16],
      [1, 8],
    ],
    [
      [4, 16],
      [3, 8],
    ],
  ],
  [
    'more free memory',
    [
      [4, 16],
      [2, 4],
    ],
    [
      [4, 16],
      [2, 12],
    ],
  ],
  [
    'a larger free share of fewer CPUs',
    [
      [4, 16],
      [1, 8],
    ],
    [
      [32, 16],
      [16, 8],
    ],
  ],
  [
    'a larger free share of less memory',
    [
      [4, 8],
      [2, 2],
    ],
    [
      [4, 64],
      [2, 32],
    ],
  ],
])('like the scheduler, the packing prefers the node with %s', (_, emptier, fuller) => {
  const [pod, rooms] = [podOf([1, 1]), [roomOf('emptier', ...emptier), roomOf('fuller', ...fuller)]]

  expect([rooms, [...rooms].reverse()].map((order) => pack([pod], order).get(pod))).toEqual(['emptier', 'emptier'])
})

it('the packing passes over an emptier node that is too small', () => {
  const [pod, rooms] = [podOf([1, 6]), [roomOf('large', [4, 16], [0, 8]), roomOf('small', [4, 4])]]

  expect(pack([pod], rooms).get(pod)).toBe('large')
})

it.each<[string, number[], number[], boolean]>([
  ['there are more nodes than rivals', [4], [4, 4], true],
  ['the rivals leave room on one of two nodes', [4, 1], [4, 4], true],
  ['the rivals fill both nodes', [4, 3], [4, 4], false],
  ['a rival is too large for each node', [9], [4], true],
])('whether a pod of 2 GiB finds room after its rivals if %s', (_, rivals, nodes, fits) => {
  const rooms = emptyRooms(nodes.map((gib) => [4, gib]))

  expect(
    withoutPauses(
      fitsAfter(
        rivals.map((gib) => podOf([0, gib])),
        podOf([0, 2]),
        rooms,
      ),
    ),
  ).toBe(fits)
})

it.each([
  ['has a GPU', { 'nvidia.com/gpu': 1 }, false],
  ['has none', {}, true],
])('whether a pod finds room after a rival that needs a GPU, on a node that %s', (_, allocatable, fits) => {
  const rival = podOf([0, 3], { requests: { ...sized([0, 3]), 'nvidia.com/gpu': 1 } })
  const room = roomOn(aNode('w-1', { ...sized([4, 4]), allocatable }), [])

  expect(withoutPauses(fitsAfter([rival], podOf([0, 2]), [room]))).toBe(fits)
})

it.each<[string, Size, Size[], Size[], boolean]>([
  [
    'it requests nothing',
    [0, 0],
    [
      [4, 4],
      [4, 4],
    ],
    [[4, 4]],
    true,
  ],
  [
    'its rivals need only CPUs, and it needs only memory',
    [0, 4],
    [
      [4, 0],
      [4, 0],
    ],
    [[4, 4]],
    true,
  ],
  [
    'all pods fill the node exactly',
    [0, 2],
    [
      [0, 1],
      [0, 1],
    ],
    [[4, 4]],
    true,
  ],
  [
    'they are a little too large for that',
    [0, 2],
    [
      [0, 1],
      [0, 1.5],
    ],
    [[4, 4]],
    false,
  ],
  [
    'it takes two rivals to fill each of two nodes, and there are three',
    [0, 4],
    [
      [0, 3],
      [0, 3],
      [0, 3],
    ],
    [
      [4, 7],
      [4, 7],
    ],
    true,
  ],
  [
    'there are four',
    [0, 4],
    [
      [0, 3],
      [0, 3],
      [0, 3],
      [0, 3],
    ],
    [
      [4, 7],
      [4, 7],
    ],
    false,
  ],
])('whether a pod is sure of room if %s', (_, size, rivals, nodes, isSure) => {
  const pod = podOf(size)

  expect(sureOfRoom([pod, ...rivals.map((one) => podOf(one))], emptyRooms(nodes))(pod)).toBe(isSure)
})
