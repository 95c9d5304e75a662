import { expect, it } from 'vitest'
import { hasSmallNodeAmong, smallNodeWarnings } from '../../../src/core/account/small-nodes.ts'
import type { Member } from '../../../src/core/model/member.ts'
import { sizeInName } from '../../../src/core/program/size-name.ts'
import { aMember } from '../../support/builders.ts'

it.each([
  ['the usual reserved memory', 4, 7900, '4cpu-8gib', false],
  ['a tiny machine', 1, 330, '1cpu-512mib', false],
  ['a crash kernel of 256 MiB in 1 GiB', 1, 690, '1cpu-1gib', false],
  ['a crash kernel of 640 MiB in 2 GiB', 2, 1300, '2cpu-2gib', false],
  ['the bounce buffers of a confidential VM, and a crash kernel', 2, 6800, '2cpu-8gib', false],
  ['a crash kernel of 4 GiB in 128 GiB', 32, 124_000, '32cpu-128gib', false],
  ['hyperthreads off', 4, 15_900, '8cpu-16gib', false],
  ['constrained vCPUs', 8, 257_000, 'Standard_E32-8s_v5', false],
  ['no reported size', null, null, '4cpu-8gib', false],
  ['more than its machine', 8, 15_900, '4cpu-8gib', false],
  ['1 of 2 GiB', 2, 960, '2cpu-2gib', true],
  ['12 of 16 GiB', 4, 11_900, '4cpu-16gib', true],
  ['half of the memory of a named size', 32, 128_000, 'Standard_E32s_v5', true],
  ['2 of 6 CPUs', 2, 7900, '6cpu-8gib', true],
  ['4 of 6 CPUs', 4, 7900, '6cpu-8gib', true],
])('a Node with %s', (_, cpu, memoryMiB, offering, isSmall) => {
  const machine = { offering, ...(sizeInName(offering) ?? { cpu: 32, memoryMiB: 262_144 }) }

  expect(hasSmallNodeAmong([])(aMember('worker', 'w-1', { machine, node: { cpu, memoryMiB } }))).toBe(isSmall)
})

it.each([
  ['another node of its pool has all', '4cpu-4gib', 4, 'worker', ['warning w-1']],
  ['another node with its named size has all', 'fast', 4, 'worker', ['warning w-1']],
  ['only a node of another pool has all', '4cpu-4gib', 4, 'batch', ['attention w-1']],
  ['no node has all', '4cpu-4gib', 2, 'worker', ['attention w-1, w-2']],
  ['its named size may be constrained', 'fast', 2, 'worker', []],
])('a Node with half of its CPUs, if %s', (_, offering, cpu, pool, expected) => {
  const machine = { offering, cpu: 4 }
  const members = [aMember('worker', 'w-1', { machine }), aMember('worker', 'w-2', { pool, machine, node: { cpu } })]

  expect(smallNodeWarnings(members, 'run').map(({ level, subject }) => `${level} ${subject}`)).toEqual(expected)
})

const small = aMember('worker', 'w-1', { node: { memoryMiB: 1900 } })

it.each<[string, Member, number]>([
  ['is small', small, 1],
  ['is skipped', { ...small, whySkipped: 'skipNodes' }, 0],
  ['restarts anyway', { ...small, need: { ...small.need, differences: [{ kind: 'reboot' }] } }, 0],
  ['is off', { ...small, machine: { ...small.machine, power: 'stopped' } }, 0],
  ['has a silent kubelet', aMember('worker', 'w-1', { node: { memoryMiB: 1900, ready: 'unknown' } }), 0],
  ['has a machine of unknown size', { ...small, machine: { ...small.machine, cpu: null, memoryMiB: null } }, 0],
  [
    'keeps most memory for huge pages',
    aMember('worker', 'w-1', { node: { allocatable: { cpu: 1, memoryMiB: 500 } } }),
    0,
  ],
])('the warnings for a node that %s', (_, member, count) => {
  expect(smallNodeWarnings([member], 'run')).toHaveLength(count)
})
