import { describe, expect, it } from 'vitest'
import { sayDifference } from '../../../../src/core/model/difference.ts'
import type { Machine } from '../../../../src/core/model/machine.ts'
import type { PoolSettings } from '../../../../src/core/model/pool.ts'
import { comparableGroups } from '../../../../src/core/pools/affinity-groups.ts'
import { differences } from '../../../../src/core/pools/differences.ts'
import { aGroup, aMachine, someSettings } from '../../../support/builders.ts'

describe('the comparison of a machine with the settings of its pool', () => {
  const spread: Partial<Machine> = { affinityGroups: [aGroup('spread'), aGroup('near')] }

  it.each<[string, Partial<Machine>, Partial<PoolSettings>, string[]]>([
    ['CKS-10 no stored settings', {}, {}, []],
    ['CKS-10 a different offering', {}, { offerings: ['large'] }, ['offering small → large']],
    ['CKS-10 the same offering', {}, { offerings: ['small'] }, []],
    ['CKS-01 one offering of a list', {}, { offerings: ['large', 'small'] }, []],
    ['CKS-10 no offering of a list', {}, { offerings: ['large', 'huge'] }, ['offering small → large or huge']],
    ['CKS-10 a smaller root disk', {}, { rootDiskGiB: 51 }, ['root disk 50 → 51 GiB']],
    ['CKS-10 a root disk of the same size', {}, { rootDiskGiB: 50 }, []],
    ['CKS-10 a larger root disk, which is up to date', {}, { rootDiskGiB: 49 }, []],
    ['CKS-10 a root disk with an unknown size', { rootDiskGiB: null }, { rootDiskGiB: 80 }, []],
    [
      'CKS-10 a missing affinity group',
      spread,
      { affinityGroups: ['spread', 'near', 'far'] },
      ['affinity groups near, spread → spread, near, far'],
    ],
    [
      'CKS-10 an additional affinity group',
      spread,
      { affinityGroups: ['near'] },
      ['affinity groups near, spread → near'],
    ],
    ['CKS-10 no affinity groups', {}, { affinityGroups: ['near'] }, ['affinity groups none → near']],
    ['CKS-10 the same affinity groups in a different order', spread, { affinityGroups: ['near', 'spread'] }, []],
    ['CKS-05 no stored affinity groups, so the machine keeps its groups', spread, { affinityGroups: [] }, []],
    [
      'CKS-05 an affinity group for explicit dedication, which is ignored',
      { affinityGroups: [aGroup('near'), aGroup('dedicated', true)] },
      { affinityGroups: ['near'] },
      [],
    ],
    [
      'CKS-10 several differences, in the order of their changes',
      {},
      { offerings: ['large'], rootDiskGiB: 80, affinityGroups: ['near'] },
      ['offering small → large', 'root disk 50 → 80 GiB', 'affinity groups none → near'],
    ],
  ])('%s', (_, machine, settings, expected) => {
    const found = differences(aMachine('w-1', machine), someSettings(settings))

    expect(found.map(sayDifference)).toEqual(expected)
  })

  it('CKS-05 ignores affinity groups for explicit dedication', () => {
    const machine = aMachine('w-1', { affinityGroups: [aGroup('b'), aGroup('d', true), aGroup('a')] })

    expect(comparableGroups(machine)).toEqual(['a', 'b'])
  })
})
