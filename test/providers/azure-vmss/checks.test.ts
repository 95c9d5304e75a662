import { afterEach, describe, expect, it } from 'vitest'
import type { ArmCloud, ArmCloudOptions } from '../../../simulation/arm/arm-cloud.ts'
import type { AzureVmssMachines } from '../../../src/providers/azure-vmss/machines.ts'
import { addScaleSet, scaleSetsOn, startArm } from '../../support/azure/stand-in.ts'
import { aChange } from '../../support/builders.ts'
import { signal } from '../machines-contract.ts'

describe('the checks of scale sets before a rollout', () => {
  let arm: ArmCloud
  let machines: AzureVmssMachines

  afterEach(() => arm.close())

  async function start(options: ArmCloudOptions = {}, provider: Record<string, unknown> = {}): Promise<void> {
    arm = await startArm(options)
    machines = scaleSetsOn(arm, provider)
  }

  const refusals = async () =>
    Promise.all(
      (await machines.list(signal())).machines.map((machine) => machines.refusals(aChange(machine), signal())),
    )

  async function together() {
    const changes = (await machines.list(signal())).machines.map((machine) => aChange(machine))
    return machines.together(changes, signal())
  }

  it('VMSS-07 refuse only the scale set whose instances Azure restarts', async () => {
    await start()
    addScaleSet(arm, 'manual', { capacity: 1 })
    addScaleSet(arm, 'none', { capacity: 1, upgradePolicy: null })
    addScaleSet(arm, 'rolling', { capacity: 1, upgradePolicy: 'Rolling' })

    expect(await refusals()).toEqual([[], [], [expect.stringContaining('scale set rolling has the upgrade policy')]])
  })

  it('VMSS-07 report a rolling upgrade by Azure until it has ended', async () => {
    await start()
    for (const name of ['a', 'b']) addScaleSet(arm, name)
    expect(await machines.clusterOperation(signal())).toBeNull()

    arm.scaleSets.get('b').rollingUpgrade = 'RollingForward'
    expect(await machines.clusterOperation(signal())).toBe('rolling upgrade of scale set b by Azure')

    arm.scaleSets.get('b').rollingUpgrade = 'Cancelled'
    expect(await machines.clusterOperation(signal())).toBeNull()
  })

  it('VMSS-10 refuse scale sets of Cluster API unless the spec sets externallyManaged', async () => {
    const tags = { 'sigs.k8s.io_cluster-api-provider-azure_cluster_prod': 'owned' }
    await start()
    addScaleSet(arm, 'workers', { capacity: 1, tags })

    expect(await refusals()).toEqual([[expect.stringContaining('Cluster API')]])
    machines = scaleSetsOn(arm, { externallyManaged: true })
    expect(await refusals()).toEqual([[]])
  })

  it('VMSS-10 refuse a size or an image version that Cluster API would restore', async () => {
    await start({}, { externallyManaged: true })
    addScaleSet(arm, 'workers', { capacity: 1 })
    const { machines: found, groups } = await machines.list(signal())
    const refusalsFor = (wants: object) =>
      Promise.all(found.map((one) => machines.refusals(aChange(one, wants), signal())))
    const { offering, imageVersion } = groups[0]?.model ?? {}

    expect(await refusalsFor({ offering, imageVersion })).toEqual([[]])
    expect(await refusalsFor({ offering: 'Standard_D4s_v3', imageVersion: '13.2.0' })).toEqual([
      [
        expect.stringMatching(/restores the size.*remove offering/),
        expect.stringMatching(/restores the image.*remove imageVersion/),
      ],
    ])
  })

  it('refuse machines that would exceed the quota after their replacement, and count all of them', async () => {
    // Six of eleven cores are in use. Each of the three machines needs two more cores.
    await start({ limits: { cores: 11 } })
    addScaleSet(arm, 'workers')
    arm.scaleSets.change('workers', { size: 'Standard_D4s_v3' })

    const { refusals, warnings } = await together()

    const why = /quota cores in southcentralus: 6 of 11 cores are in use and 6 more are needed; ask Azure to raise/
    expect(refusals).toEqual({
      ...{ 'workers/0': [expect.stringMatching(why)], 'workers/1': [expect.stringMatching(why)] },
      'workers/2': [expect.stringMatching(why)],
    })
    expect(warnings).toEqual([])
  })

  it('warn if the quota has no room for all cores of one additional machine', async () => {
    await start({ limits: { cores: 7 } })
    addScaleSet(arm, 'workers')

    expect(await together()).toEqual({
      refusals: {},
      warnings: [
        expect.stringMatching(/^noderoll cannot add a machine to scale set workers: quota cores .* 2 more are needed/),
      ],
    })
  })

  it('do not warn if the quota has room for one additional machine', async () => {
    await start({ limits: { cores: 8 } })
    addScaleSet(arm, 'workers')

    expect(await together()).toEqual({ refusals: {}, warnings: [] })
  })
})
