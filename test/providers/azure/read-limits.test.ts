import { afterEach, describe, expect, it } from 'vitest'
import type { ArmCloud } from '../../../simulation/arm/arm-cloud.ts'
import { addScaleSet, addVm, machinesOn, scaleSetsOn, startArm } from '../../support/azure/stand-in.ts'
import { waitUntil } from '../../support/wait.ts'
import { kindOf, signal } from '../machines-contract.ts'

const HOUR_MS = 3_600_000

describe('the read limits of single Azure resources', () => {
  let arm: ArmCloud

  afterEach(() => arm.close())

  const requests = (name: string) => arm.log.all().filter(({ call }) => call === name)

  it('keep half of their reads for other clients, however many steps poll', async () => {
    arm = await startArm({ minuteMs: 1_500 })
    addVm(arm, 'w-1')
    addScaleSet(arm, 'workers')
    arm.faults.add({ call: 'deallocate', count: 1, effect: { kind: 'neverEnds' } })
    const [vms, sets] = [machinesOn(arm), scaleSetsOn(arm)]
    const operation = (await vms.stop('w-1', signal())) ?? ''
    const reads = [
      () => vms.get('w-1', signal()),
      () => sets.list(signal()),
      () => sets.get('workers/0', signal()),
      () => sets.group('workers', signal()),
      () => sets.clusterOperation(signal()),
    ]
    await Promise.all(reads.map((read) => read()))
    const poll = async (read: () => Promise<unknown>) => {
      for (let count = 0; count < 10; count++) await read()
    }
    const isPolled = async () => (await vms.operation(operation, signal())) && requests('operation').length > 24

    await Promise.all([...[...reads, ...reads, ...reads, ...reads].map(poll), waitUntil(isPolled, { for: '25 polls' })])

    expect(arm.readLimits.leastShareLeft).toBeGreaterThanOrEqual(0.5)
  })

  it('B26 throttle a client that is too fast, but only for that VM', async () => {
    arm = await startArm({ minuteMs: HOUR_MS })
    for (const name of ['w-1', 'w-2']) addVm(arm, name)
    const machines = machinesOn(arm, {}, { requestsPerSecond: 100_000 })

    for (let count = 0; count < 36; count++) await machines.get('w-1', signal())

    for (const _ of ['refused', 'not sent']) expect(await kindOf(machines.get('w-1', signal()))).toBe('throttled')
    expect(requests('getVm')).toHaveLength(37)
    expect(await machines.get('w-2', signal())).toMatchObject({ power: 'running' })
  })

  it('are not used for VMs without the tag, or for running VMs that show no change', async () => {
    arm = await startArm()
    for (const name of ['w-1', 'w-2']) addVm(arm, name, { tags: { cluster: 'prod' } })
    addVm(arm, 'bastion')
    const machines = machinesOn(arm, { tag: 'cluster=prod' }, { requestsPerSecond: 20 })
    await machines.list(signal())
    arm.vm('w-2').power = 'deallocated'

    expect((await machines.list(signal())).machines).toMatchObject([{ power: 'running' }, { power: 'stopped' }])
    expect(
      requests('getVm')
        .map(({ vm }) => vm)
        .sort(),
    ).toEqual(['w-1', 'w-2', 'w-2'])
  })
})
