import { partsOf } from '../azure/ids.js'
import type { ScaleSet } from './schema.js'

/** By default, AKS names the resource group of its nodes `MC_<group>_<cluster>_<region>`. */
const AKS_GROUP = /^mc_.+_.+_.+$/
const AKS_TAG = 'aks-managed-'
const CLUSTER_API_TAG = 'sigs.k8s.io_cluster-api-provider-azure_'

/** Returns the reasons why noderoll must not replace the instances of a scale set (VMSS-07), one sentence each. */
export function* scaleSetRefusals(scaleSet: ScaleSet, externallyManaged: boolean): Generator<string> {
  const { name, upgradePolicy } = scaleSet
  if (hasTagWith(scaleSet, AKS_TAG) || AKS_GROUP.test(partsOf(scaleSet.id).group))
    yield `scale set ${name} belongs to AKS, which reverts changes by other tools; upgrade the node pool with "az aks nodepool upgrade"`
  else if (hasTagWith(scaleSet, CLUSTER_API_TAG) && !externallyManaged)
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

function hasTagWith({ tags }: ScaleSet, prefix: string): boolean {
  return Object.keys(tags ?? {}).some((name) => name.toLowerCase().startsWith(prefix))
}
