import { expect, it, onTestFinished } from 'vitest'
import { permissionsOfRole, usedPermissions } from '../../support/azure/permissions.ts'
import { addScaleSet, scaleSetsOn, startArm } from '../../support/azure/stand-in.ts'
import { ended, signal } from '../machines-contract.ts'

/** Azure requires these permissions on the resources that the model refers to. */
const LINKED = [
  'microsoft.compute/galleries/images/read',
  'microsoft.compute/galleries/images/versions/read',
  'microsoft.compute/images/read',
  'microsoft.network/virtualnetworks/subnets/join/action',
]

it('the Azure role for scale sets allows exactly the permissions that the provider uses', async () => {
  const arm = await startArm()
  onTestFinished(() => arm.close())
  addScaleSet(arm, 'workers')
  const machines = scaleSetsOn(arm)

  await machines.list(signal())
  await machines.get('workers/0', signal())
  await machines.clusterOperation(signal())
  await machines.autoscalers(signal())
  await machines.setCapacity(await machines.group('workers', signal()), 4, signal())
  await ended(machines, await machines.setProtection('workers/1', true, signal()))
  await machines.remove('workers/0', signal())
  for (const act of ['stop', 'start', 'reimage', 'applyModel'] as const)
    await ended(machines, await machines[act]('workers/1', signal()))
  arm.scaleSets.change('workers', { size: 'Standard_D4s_v3' })
  await machines.stop('workers/2', signal())
  addScaleSet(arm, 'flex', { orchestrationMode: 'Flexible', capacity: 1 })
  const flexible = scaleSetsOn(arm, { scaleSets: ['flex'] })
  for (const { id } of (await flexible.list(signal())).machines) await flexible.remove(id, signal())

  expect([...usedPermissions(arm, true), ...LINKED].sort()).toEqual(
    await permissionsOfRole('azure-scale-set-role.json'),
  )
})

// Source: "RBAC Permissions Required" in Microsoft's page "Orchestration modes for Virtual Machine Scale Sets".
it('only the role for Flexible scale sets may write VMs and network interfaces', async () => {
  const writes = ['microsoft.compute/virtualmachines/write', 'microsoft.network/networkinterfaces/write']
  const writesOf = async (file: string) => (await permissionsOfRole(file)).filter((one) => writes.includes(one))

  expect([await writesOf('azure-scale-set-role.json'), await writesOf('azure-flexible-role.json')]).toEqual([
    [],
    writes,
  ])
})
