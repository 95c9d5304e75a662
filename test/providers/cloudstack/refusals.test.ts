import { describe, expect, it } from 'vitest'
import type { Machine } from '../../../src/core/model/machine.ts'
import type { MachineWants } from '../../../src/ports/machines.ts'
import type { Catalog } from '../../../src/providers/cloudstack/catalog.ts'
import { clusterRefusals, refusalsOf, togetherOf } from '../../../src/providers/cloudstack/refusals.ts'
import { aChange, aMachine } from '../../support/builders.ts'

const CATALOG: Pick<Catalog, 'offerings' | 'groups'> = {
  offerings: [
    { id: '1', name: 'small' },
    { id: '2', name: 'large' },
    { id: '3', name: 'large-20', rootdisksize: 20 },
    { id: '8', name: 'large-60', rootdisksize: 60 },
    { id: '4', name: 'custom', iscustomized: true },
    { id: '5', name: 'strict', diskofferingstrictness: true },
  ],
  groups: [
    { id: '6', name: 'spread', type: 'host anti-affinity' },
    { id: '7', name: 'dedicated', type: 'ExplicitDedication' },
  ],
}
const MACHINE: Machine = { ...aMachine('w-1'), offering: 'small', rootDiskGiB: 50 }
const NOTHING: MachineWants = { offering: null, rootDiskGiB: null, affinityGroups: null }

describe('the settings that CloudStack refuses', () => {
  it.each<[string, Partial<MachineWants>, RegExp | null]>([
    ['CKS-01 another offering', { offering: 'large' }, null],
    ['CKS-01 an unknown offering', { offering: 'huge' }, /no service offering huge/],
    ['CKS-01 an offering without fixed CPU and memory', { offering: 'custom' }, /does not set CPU and memory/],
    ['CKS-04 an offering whose root disk is smaller', { offering: 'large-20' }, /20 GiB.*cannot shrink/],
    ['CKS-04 a larger disk than that of the offering', { offering: 'large-60', rootDiskGiB: 80 }, /rootDiskGiB is 80/],
    ['CKS-04 an offering with a strict disk offering', { offering: 'strict' }, /strict disk offering/],
    ['CKS-04 a larger root disk', { rootDiskGiB: 80 }, null],
    ['CKS-04 a smaller root disk', { rootDiskGiB: 20 }, /cannot shrink to 20 GiB/],
    ['CKS-05 an affinity group', { affinityGroups: ['spread'] }, null],
    ['CKS-05 an unknown affinity group', { affinityGroups: ['other'] }, /no affinity group other/],
    ['CKS-05 a group for dedicated hardware', { affinityGroups: ['dedicated'] }, /reserves dedicated hardware/],
  ])('%s', (_, wants, refused) => {
    const reasons = refusalsOf(MACHINE, { ...NOTHING, ...wants }, CATALOG)

    expect(reasons).toEqual(refused === null ? [] : [expect.stringMatching(refused)])
  })

  it('warns once that CloudStack creates new nodes with the old offering', () => {
    const change = aChange(MACHINE, { offering: 'large' })
    const cluster = {
      id: '8',
      name: 'blue',
      state: 'Running',
      serviceofferingname: 'tiny',
      workerofferingname: 'small',
    }

    const { warnings } = togetherOf([change, change], cluster)

    expect(warnings).toEqual([expect.stringContaining('new worker nodes with offering small;')])
    expect(togetherOf([change], { ...cluster, workerofferingname: 'large' }).warnings).toEqual([])
  })
})

it.each([
  ['Cluster API manages', { clustertype: 'ExternalManaged' }, /another tool manages/],
  ['scales automatically', { autoscalingenabled: true }, /turn off autoscaling/],
])('refuses a cluster that %s', (_, fields, says) => {
  expect(clusterRefusals({ id: '8', name: 'blue', state: 'Running', ...fields })).toEqual([expect.stringMatching(says)])
})
