import { describe, expect, it, onTestFinished } from 'vitest'
import { uuidOf } from '../../../simulation/cloudstack/bodies.ts'
import type { OfferingDetails } from '../../../simulation/cloudstack/offerings.ts'
import { membership } from '../../../src/core/cluster/membership.ts'
import { expectedVoters } from '../../../src/core/cluster/quorum.ts'
import type { MachineWants } from '../../../src/ports/machines.ts'
import { typeOf } from '../../../src/providers/cloudstack/machine.ts'
import { aChange, aNode, withNeed } from '../../support/builders.ts'
import { startCloudStack } from '../../support/cloudstack/stand-in.ts'
import { ended, signal, theMachine } from '../machines-contract.ts'

const OFFERINGS = ['small', 'large', 'huge'].map((name) => ({ name, cpu: 2, memoryMiB: 4096 }))

/** Starts a CloudStack with one stopped worker that has the offering `small`. */
async function withWorker(...[options, rules]: Parameters<typeof startCloudStack>) {
  const { cloud, cloudStack, machines } = await startCloudStack({ offerings: OFFERINGS, ...options }, rules)
  onTestFinished(() => cloudStack.close())
  const vm = cloud.addMachine({ cluster: 'blue', name: 'w-1', type: 'worker', offering: 'small', rootDiskGiB: 50 })
  cloud.crash('w-1')
  const machine = await theMachine(machines, uuidOf('vm', vm.id))
  return {
    ...{ cloud, machines, machine, vm },
    refusals: (wants: Partial<MachineWants>) => machines.refusals(aChange(machine, wants), signal()),
    warnings: async (wants: Partial<MachineWants>) =>
      (await machines.together([aChange(machine, wants)], signal())).warnings,
    change: async (offering: string) => ended(machines, await machines.setOffering(machine.id, offering, signal())),
  }
}

type Row = [name: string, small: OfferingDetails, large: OfferingDetails, says: RegExp]
const strict = (diskofferingid: string) => ({ diskofferingstrictness: true, diskofferingid })

describe('a change of the offering', () => {
  it.each<Row>([
    ['local storage', {}, { storagetype: 'local' }, /local storage instead of shared/],
    ['other storage tags', { storagetags: 'ssd,eu' }, { storagetags: 'eu' }, /lacks the storage tags ssd/],
    ['an encrypted root disk', {}, { encryptroot: true }, /encrypts the root disk/],
    ['another strict disk offering', strict('a'), strict('b'), /different strict disk offerings/],
  ])('CKS-04 predicts that CloudStack refuses %s', async (_, small, large, says) => {
    const { refusals, change } = await withWorker({ offeringDetails: { small, large } })

    expect(await refusals({ offering: 'large' })).toEqual([expect.stringMatching(says)])
    expect(await change('large')).toMatchObject({ kind: 'failed' })
  })

  it('ignores storage tags if the server does', async () => {
    const offeringDetails = { small: { storagetags: 'ssd' } }
    const { refusals } = await withWorker({ offeringDetails }, { matchStorageTags: false })

    expect(await refusals({ offering: 'large' })).toEqual([])
  })

  it.each<Row>([
    ['was deleted', { state: 'Inactive' }, {}, /stays off.*no longer lists it/],
    ['is a custom one', { iscustomized: true }, {}, /stays off.*does not set CPU/],
    ['has fewer storage tags', {}, { storagetags: 'ssd' }, /stays off.*lacks the storage tags ssd/],
  ])('K2 needs allowOneWayChange if the old offering %s', async (_, small, large, says) => {
    const careful = await withWorker({ offeringDetails: { small, large } })
    const allowed = await withWorker({ offeringDetails: { small, large } }, { allowOneWayChange: true })

    expect(await careful.refusals({ offering: 'large' })).toEqual([expect.stringMatching(says)])
    expect(await careful.refusals({ offering: 'small', rootDiskGiB: 80 })).toEqual([])
    expect(await allowed.refusals({ offering: 'large' })).toEqual([])
    expect(await allowed.warnings({ offering: 'large' })).toContainEqual(expect.stringMatching(says))
  })
})

describe('the version of the server', () => {
  const FORBIDDEN = [expect.stringContaining('does not change the affinity groups')]
  const ofVersion = (warnings: readonly string[]) => warnings.filter((warning) => warning.includes('version'))

  it.each([
    ['4.9.3.0', [], []],
    ['4.22.1.0', [], []],
    ['4.23.0.0-SNAPSHOT', FORBIDDEN, []],
    ['4.23.1.0', FORBIDDEN, []],
    ['24.0.0', FORBIDDEN, [expect.stringContaining('24.0.0 is newer than 4.23')]],
    ['unknown', [], [expect.stringContaining('allow listCapabilities')]],
  ])('%s decides about new affinity groups, and about nothing else', async (version, refused, warned) => {
    const { refusals, warnings } = await withWorker({
      version,
      affinityGroups: [{ name: 'spread', explicitDedication: false }],
    })

    expect(await refusals({ affinityGroups: ['spread'] })).toEqual(refused)
    expect(await refusals({ offering: 'large', rootDiskGiB: 80, affinityGroups: [] })).toEqual([])
    expect(ofVersion(await warnings({ offering: 'large' }))).toEqual(warned)
  })
})

describe('objects with the same name', () => {
  it('refuses the name of two offerings, and accepts an id', async () => {
    const { refusals, change, vm } = await withWorker({ offeringDetails: { huge: { name: 'large' } } })
    const id = uuidOf('offering', 'huge')

    expect(await refusals({ offering: 'large' })).toEqual([expect.stringContaining(id)])
    expect(await refusals({ offering: id })).toEqual([])
    await change(id)
    expect(vm.offering).toBe('huge')
  })

  it('ignores an offering of another zone', async () => {
    const { change, vm } = await withWorker({ offeringDetails: { large: { name: 'huge', zoneid: 'other' } } })

    await change('huge')

    expect(vm.offering).toBe('huge')
  })

  it('tells a deleted offering from a new one with its name', async () => {
    const { machine } = await withWorker({
      offeringDetails: { small: { state: 'Inactive' }, large: { name: 'small' } },
    })

    expect(machine.offering).toBe(uuidOf('offering', 'small'))
  })

  it('CKS-05 ignores an affinity group of another account', async () => {
    const affinityGroups = [{ name: 'spread', explicitDedication: false }]
    const { machines, machine, vm } = await withWorker({ affinityGroups, foreignGroups: ['spread'] })

    await ended(machines, await machines.setAffinityGroups(machine.id, ['spread'], signal()))

    expect(vm.affinityGroups).toEqual(affinityGroups)
  })
})

it('warns about the file system, and about each setting that new nodes do not get', async () => {
  const { warnings } = await withWorker()

  expect(await warnings({ rootDiskGiB: 50, affinityGroups: [] })).toEqual([])
  expect(await warnings({ rootDiskGiB: 80, affinityGroups: ['spread'] })).toEqual(
    [/original root disk size and the original affinity groups/, /does not grow the file system/].map((says) =>
      expect.stringMatching(says),
    ),
  )
})

it('reports the size of an offering', async () => {
  const { machines, machine } = await withWorker()

  expect(await machines.sizeOf(machine, 'large', signal())).toEqual({ cpu: 2, memoryMiB: 4096 })
  expect(await machines.sizeOf(machine, 'unknown', signal())).toBeNull()
})

it('reads whole lists from a server with a small default.page.size', async () => {
  const { cloud, machines } = await withWorker({ pageSize: 2 })
  for (const name of ['w-2', 'w-3', 'w-4', 'w-5']) cloud.addMachine({ cluster: 'blue', name, type: 'worker' })

  expect((await machines.list(signal())).machines).toHaveLength(5)
})

it('CKS-00 finds external etcd VMs and their addresses, and keeps a stopped one out of the worker pool', async () => {
  const { cloud, machines } = await withWorker()
  const vms = ['e-1', 'e-2'].map((name) => cloud.addMachine({ cluster: 'blue', name, type: 'etcd' }))
  cloud.crash('e-2')
  const worker = { name: 'worker', type: 'worker', select: { kind: 'rest' } } as const

  const found = membership([worker], [aNode('w-1')], (await machines.list(signal())).machines)

  expect(found).toMatchObject({ problems: [], members: [{ pool: 'worker' }], unclaimed: [{ name: 'e-2' }] })
  expect(expectedVoters({ ...found, members: found.members.map((member) => withNeed(member)) })).toEqual(['e-1', 'e-2'])
  expect(await machines.etcdAddresses(signal())).toEqual(
    vms.map(({ name, ip }) => ({ name, url: `http://${ip}:2379` })),
  )
})

it.each([
  ['access-control-node-198a2df1201', 'worker'],
  ['edge-node-control-198a2df1201', 'control'],
  ['prod-control-2-198a2df1201', 'control'],
  ['access-control-gateway', null],
])('CKS-00 reads the type of VM %s as %s', (name, type) => {
  expect(typeOf({ id: '1', name })).toBe(type)
})
