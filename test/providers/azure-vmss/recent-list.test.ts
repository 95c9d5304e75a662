import { afterEach, describe, expect, it } from 'vitest'
import type { ArmCloud } from '../../../simulation/arm/arm-cloud.ts'
import type { AzureVmssMachines } from '../../../src/providers/azure-vmss/machines.ts'
import { addScaleSet, scaleSetsOn, startArm } from '../../support/azure/stand-in.ts'
import { waitUntil } from '../../support/wait.ts'
import { signal } from '../machines-contract.ts'

describe('a recent list of the instances of a scale set', () => {
  let arm: ArmCloud
  let machines: AzureVmssMachines
  /** Another worker, or an administrator. */
  let other: AzureVmssMachines

  async function start(): Promise<void> {
    arm = await startArm({ minuteMs: 60_000 })
    addScaleSet(arm, 'workers', { capacity: 3 })
    machines = scaleSetsOn(arm)
    other = scaleSetsOn(arm)
    await machines.list(signal())
    arm.log.clear()
  }

  afterEach(() => arm.close())

  const calls = () => arm.log.all().flatMap(({ method, call }) => (method === 'GET' ? [call] : []))
  const recent = async () => (await machines.list(signal(), 'recent')).machines
  const untilIdle = () =>
    waitUntil(() => Object.values(arm.state.operations).every(({ endedAt }) => endedAt !== null), { for: 'Azure' })

  it('B26 needs no request right after a list, and a step about one instance reads only that instance', async () => {
    await start()

    expect(await recent()).toHaveLength(3)
    await machines.get('workers/1', signal())

    expect(calls()).toEqual(['getInstance'])
  })

  it('B26 shows the changes of this worker without a new list', async () => {
    await start()
    await machines.stop('workers/0', signal())
    await machines.setProtection('workers/1', true, signal())
    await machines.remove('workers/2', signal())
    await untilIdle()

    expect(await recent()).toMatchObject([{ power: 'stopped' }, { group: { isProtected: true } }])
    expect(calls()).not.toContain('listInstances')
  })

  const resize = async (capacity: number) =>
    other.setCapacity(await other.group('workers', signal()), capacity, signal())

  it.each([
    ['added an instance', () => resize(4), [0, 1, 2, 3]],
    ['deleted an instance', () => other.remove('workers/1', signal()), [0, 2]],
    [
      'replaced an instance',
      () =>
        other
          .remove('workers/1', signal())
          .then(untilIdle)
          .then(() => resize(3)),
      [0, 2, 3],
    ],
  ])('VMSS-05 is a new list after another client has %s', async (_, change, ids) => {
    await start()
    await change()
    await untilIdle()
    // This write ends the five seconds in which noderoll trusts its list of the scale sets.
    await machines.start('workers/0', signal())

    expect((await recent()).map(({ id }) => id)).toEqual(ids.map((id) => `workers/${id}`))
  })

  it('VMSS-01 is a new list after a deletion and new bootstrap data', async () => {
    await start()
    await machines.remove('workers/2', signal())
    await untilIdle()
    arm.scaleSets.change('workers', { tags: { 'noderoll-bootstrap': 'new' } })

    await recent()

    expect(calls()).toContain('listInstances')
  })

  it('VMSS-03 is never the answer to a check that needs the current state', async () => {
    await start()
    await other.stop('workers/1', signal())
    await untilIdle()

    expect((await machines.list(signal())).machines[1]).toMatchObject({ power: 'stopped' })
  })
})
