import { readFileSync } from 'node:fs'
import { expect } from 'vitest'
import { ArmCloud, type ArmCloudOptions } from '../../../simulation/arm/arm-cloud.ts'
import type { ArmLog } from '../../../simulation/arm/arm-log.ts'
import type { ArmSku } from '../../../simulation/arm/arm-skus.ts'
import type { NewVm } from '../../../simulation/arm/new-vm.ts'
import type { NewScaleSet } from '../../../simulation/arm/scale-sets/new-scale-set.ts'
import type { AzureEnvironment } from '../../../src/providers/azure/environment.ts'
import { azureOptions } from '../../../src/providers/azure/options.ts'
import { AzureVmMachines } from '../../../src/providers/azure-vm/machines.ts'
import { AzureVmssMachines } from '../../../src/providers/azure-vmss/machines.ts'
import { azureVmssOptions } from '../../../src/providers/azure-vmss/options.ts'
import { trafficFaults } from '../../simulation/arm/oav.ts'
import { atEndOfFile } from '../run/file-checks.ts'

export const GROUP = 'rg-nodes'
export const REGION = 'southcentralus'

/** VM sizes of two regions, recorded from Azure. The field `_origin` is removed, because the recorder added it. */
export const SKUS: readonly ArmSku[] = JSON.parse(
  readFileSync(new URL('../../fixtures/azure/resource-skus.json', import.meta.url), 'utf8'),
).value.map(({ _origin, ...sku }: ArmSku & { _origin: unknown }) => sku)

const logs: ArmLog[] = []

/**
 * Checks that the traffic of this simulated Azure API matches Microsoft's API description. The check runs after the
 * last test of the file.
 */
export function watchTraffic(arm: ArmCloud): void {
  logs.push(arm.log)
}

atEndOfFile(async () => {
  const traffic = logs.splice(0).flatMap((log) => log.all())
  expect(await trafficFaults(traffic)).toEqual([])
})

/** Starts a simulated Azure API. The Azure SDK in this process then gets its access tokens from this API. */
export async function startArm(options: ArmCloudOptions = {}): Promise<ArmCloud> {
  const arm = new ArmCloud({ location: REGION, skus: SKUS, ...options })
  watchTraffic(arm)
  await arm.start()
  Object.assign(process.env, arm.identityEnvironment, {
    AZURE_TOKEN_CREDENTIALS: 'ManagedIdentityCredential',
  })
  return arm
}

export function addVm(arm: ArmCloud, name: string, changes: Partial<NewVm> = {}) {
  return arm.addVm({ name, resourceGroup: GROUP, size: 'Standard_D2s_v3', osDiskGiB: 64, ...changes })
}

export function addScaleSet(arm: ArmCloud, name: string, changes: Partial<NewScaleSet> = {}) {
  return arm.addScaleSet({ name, resourceGroup: GROUP, size: 'Standard_D2s_v3', capacity: 3, ...changes })
}

/** Creates the Azure provider as a worker does, but with the settings of the test. */
export function machinesOn(
  arm: ArmCloud,
  options: Record<string, unknown> = {},
  environment: Partial<AzureEnvironment> = {},
): AzureVmMachines {
  const { subscriptionId } = arm.settings
  return new AzureVmMachines(azureOptions.parse({ subscriptionId, resourceGroup: GROUP, ...options }), {
    ...environmentOf(arm),
    ...environment,
  })
}

/** Like `machinesOn`, but for the provider of scale sets. */
export function scaleSetsOn(arm: ArmCloud, options: Record<string, unknown> = {}): AzureVmssMachines {
  const { subscriptionId } = arm.settings
  const parsed = azureVmssOptions.parse({ subscriptionId, resourceGroup: GROUP, ...options })
  return new AzureVmssMachines(parsed, environmentOf(arm))
}

function environmentOf(arm: ArmCloud): AzureEnvironment {
  const scope = 'https://management.azure.com/.default'
  return { endpoint: arm.url, scope, ca: [arm.ca], requestsPerSecond: (25 * 60_000) / arm.settings.minuteMs }
}
