import type { Instance, ScaleSet } from '../../../src/providers/azure-vmss/schema.ts'

const IMAGE = { publisher: 'Canonical', offer: 'ubuntu-24_04-lts', sku: 'server', version: '24.04.1' }

export function scaleSetId(name: string, resourceGroup = 'rg-nodes'): string {
  return `/subscriptions/s-1/resourceGroups/${resourceGroup}/providers/Microsoft.Compute/virtualMachineScaleSets/${name}`
}

/** Returns a scale set named `workers` with the upgrade policy Manual, as the Azure SDK returns it. */
export function aScaleSet(overrides: Partial<ScaleSet> = {}): ScaleSet {
  return {
    id: scaleSetId('workers'),
    name: 'workers',
    location: 'westeurope',
    etag: '"1"',
    provisioningState: 'Succeeded',
    sku: { name: 'Standard_D2s_v3', tier: 'Standard', capacity: 3 },
    upgradePolicy: { mode: 'Manual' },
    virtualMachineProfile: { storageProfile: { imageReference: IMAGE, osDisk: { diskSizeGB: 64 } } },
    ...overrides,
  }
}

/** Returns a running instance of `aScaleSet()`, which does not differ from the model. */
export function anInstance(instanceId: string, overrides: Partial<Instance> = {}): Instance {
  return {
    id: `${scaleSetId('workers')}/virtualMachines/${instanceId}`,
    name: `workers_${instanceId}`,
    instanceId,
    location: 'westeurope',
    provisioningState: 'Succeeded',
    sku: { name: 'Standard_D2s_v3' },
    storageProfile: { imageReference: { ...IMAGE, exactVersion: IMAGE.version }, osDisk: { diskSizeGB: 64 } },
    osProfile: { computerName: `workers${computerTail(instanceId)}` },
    instanceView: { statuses: [{ code: 'PowerState/running' }] },
    ...overrides,
  }
}

/** Azure ends the computer name with the instance id in base 36, for example `00000B` for instance 11. */
function computerTail(instanceId: string): string {
  return Number(instanceId).toString(36).toUpperCase().padStart(6, '0')
}
