import { expect, it } from 'vitest'
import type { Size } from '../../../../src/core/model/machine.ts'
import { offerOfGroup } from '../../../../src/core/offer/offer-of-group.ts'
import { cpuWarnings, whyOldSize } from '../../../../src/core/offer/reported-size.ts'
import { whyUnfitForPods } from '../../../../src/core/safety/fit-for-pods.ts'
import { aMachine, aNode } from '../../../support/builders.ts'

it.each([
  ['a kernel that caps the memory', 960, 1024, 1143, 4096, true],
  ['less memory than before, after a doubling', 3900, 4096, 3000, 8192, true],
  ['half of the memory after a reboot', 7900, 8192, 3900, 8192, true],
  ['half of the memory after a shrink', 15_900, 16_384, 2000, 4096, true],
  ['a crash kernel that only the larger size reserves', 960, 1024, 3671, 4096, false],
  ['the same crash kernel on a much smaller machine', 15_700, 16_384, 700, 1024, false],
  ['a share that was always small', 2000, 4096, 4000, 8192, false],
  ['a node that reported more than its machine had', 7900, 4096, 15_900, 16_384, false],
])('CKS-18 judges the memory of a node, and of its replacement: %s', (_, had, oldSize, has, size, fails) => {
  const of = (memoryMiB: number): Size => ({ cpu: 2, memoryMiB })
  const before = { taints: [], node: of(had), machine: of(oldSize) }

  for (const offer of [before, offerOfGroup([], [before])])
    expect(whyUnfitForPods(aNode('w', of(has)), aMachine('w', of(size)), offer)).toEqual(
      fails ? [expect.stringContaining(`of its machine's memory (${has} of ${size} MiB)`)] : [],
    )
})

it.each([
  ['all CPUs', 2, 16, 0],
  ['a quarter of the CPUs', 2, 4, 1],
  ['no hyperthreads, as before', 1, 8, 0],
])('at most warns about a node with %s', (_, had, has, warnings) => {
  const before = { taints: [], node: aNode('w', { cpu: had }), machine: aMachine('w') }
  const [node, machine] = [aNode('w', { cpu: has }), aMachine('w', { cpu: 16 })]

  expect(cpuWarnings(node, machine, before)).toHaveLength(warnings)
  expect(whyUnfitForPods(node, machine, before)).toEqual([])
})

it('finds the old memory also after a small growth', () => {
  const of = (gib: number): Size => ({ cpu: 2, memoryMiB: gib * 1024 })
  const before = { taints: [], node: of(63), machine: of(64) }

  expect([63, 75].map((gib) => whyOldSize(of(gib), of(76), before))).toEqual([
    expect.stringContaining('old size'),
    null,
  ])
})
