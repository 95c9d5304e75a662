import { managerOf, sayBelongsToAks } from '../azure/other-managers.ts'
import type { ScaleSet } from './schema.ts'

/** Returns the reasons why noderoll must not replace the instances of a scale set (VMSS-07), one sentence each. */
export function* scaleSetRefusals(scaleSet: ScaleSet, externallyManaged: boolean): Generator<string> {
  const { name, upgradePolicy } = scaleSet
  const manager = managerOf(scaleSet)
  if (manager === 'AKS') yield sayBelongsToAks(`scale set ${name}`)
  if (manager === 'Cluster API' && !externallyManaged)
    yield `scale set ${name} belongs to Cluster API, which reverts changes of the capacity; roll the pool with Cluster API. Or annotate its MachinePool with cluster.x-k8s.io/replicas-managed-by, and set machines.externallyManaged to true`
  const mode = upgradePolicy?.mode ?? 'Manual'
  if (mode !== 'Manual')
    yield `scale set ${name} has the upgrade policy ${mode}, so Azure restarts instances without a drain; set upgradePolicy.mode to Manual`
  if (upgradePolicy?.automaticOSUpgradePolicy?.enableAutomaticOSUpgrade)
    yield `scale set ${name} has automatic OS upgrades, so Azure replaces OS disks without a drain; set enableAutomaticOSUpgrade to false`
  if (scaleSet.overprovision)
    yield `scale set ${name} has overprovisioning, so Azure deletes some new instances without a drain; set overprovision to false`
  if (scaleSet.sku.name === 'Mix')
    yield `scale set ${name} has an instance mix, so its model has no size to compare with; set machines.provider to azure-vm`
}
