import { expect, it } from 'vitest'
import { AzureBed, D4 } from '../../support/azure/azure-bed.ts'
import { permissionsOfRole, usedPermissions } from '../../support/azure/permissions.ts'
import { GROUP } from '../../support/azure/stand-in.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

/** Permissions for placement groups and network interfaces. Azure requires them for a request that updates a VM. */
const LINKED = ['microsoft.compute/proximityplacementgroups/write', 'microsoft.network/networkinterfaces/join/action']
/** Only scale sets need this permission on the subscription. */
const FOR_IMAGES = 'microsoft.compute/locations/publishers/artifacttypes/offers/skus/versions/read'

describeRollout('the Azure roles in deploy/', {}, (bed) => {
  const azure = new AzureBed(bed)

  it('allow exactly the permissions that noderoll uses', async () => {
    await azure.startCluster({
      workers: 1,
      prepare: (arm) => {
        arm.addPlacementGroup({ resourceGroup: GROUP, name: 'ppg-a' })
        arm.addHostGroup({ resourceGroup: GROUP, name: 'reserved' })
      },
    })
    await bed.startWorker()

    const refused = await azure.roll({ pools: { worker: { affinityGroups: ['reserved'] } } })
    const moved = await azure.roll({ pools: { worker: { rootDiskGiB: 128, affinityGroups: ['ppg-a'] } } })
    const availabilitySet = azure.arm.addAvailabilitySet({ resourceGroup: GROUP, name: 'set-a' })
    azure.arm.change('w-1', (vm) => Object.assign(vm, { availabilitySet }))
    const resized = await azure.roll({ pools: { worker: { offering: D4 } } })
    const rebooted = await azure.roll({ pools: { worker: {} }, reboot: true })

    expect([refused, moved, resized, rebooted].map(({ kind }) => kind)).toEqual([
      'failed',
      'completed',
      'completed',
      'completed',
    ])
    expect([...usedPermissions(azure.arm, true), ...LINKED].sort()).toEqual(await permissionsOfRole('azure-role.json'))
    expect([...usedPermissions(azure.arm, false), FOR_IMAGES].sort()).toEqual(
      await permissionsOfRole('azure-role-subscription.json'),
    )
  })

  it('are not needed for a plan, which the role Reader allows', async () => {
    await azure.startCluster()
    await bed.startWorker()

    const plan = await bed.startType(
      'planRollout',
      azure.spec({ pools: { worker: { offering: D4, rootDiskGiB: 128 } } }),
    )

    expect(await plan.result()).toMatchObject({ refusals: [], nodeCount: 2 })
    const used = [true, false].flatMap((onGroup) => usedPermissions(azure.arm, onGroup))
    expect(new Set(used.map((permission) => permission.split('/').at(-1)))).toEqual(new Set(['read']))
  })
})
