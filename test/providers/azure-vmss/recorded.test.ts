import { readdirSync } from 'node:fs'
import { ComputeManagementClient } from '@azure/arm-compute'
import { describe, expect, it } from 'vitest'
import { toMachine } from '../../../src/providers/azure-vmss/machine.ts'
import {
  anyScaleSetAnswer,
  type Instance,
  instanceAnswer,
  rollingUpgradeAnswer,
  type ScaleSet,
  scaleSetAnswer,
} from '../../../src/providers/azure-vmss/schema.ts'
import { fields, recording } from '../../simulation/arm/recordings.ts'

const FILES = readdirSync(new URL('../../fixtures/azure', import.meta.url))
  .filter((name) => name.includes('vmss') && name.endsWith('.json'))
  .map((name) => name.slice(0, -'.json'.length))

describe('a recorded answer about scale sets', () => {
  it.each(FILES)('VMSS-01 is understood, and no instance differs from the model: %s', async (file) => {
    const bodies = recording(file)
      .filter(({ response }) => response.status < 300)
      .flatMap(({ response }) => itemsOf(response.body))
    const scaleSets: ScaleSet[] = []
    const instances: Instance[] = []
    const upgrades: unknown[] = []
    for (const body of bodies) {
      const sdk = clientThatGets(body)
      switch (String(body.type).toLowerCase()) {
        case 'microsoft.compute/virtualmachinescalesets': {
          const scaleSet = await sdk.virtualMachineScaleSets.get('rg-1', 'pool-1')
          scaleSets.push(scaleSetAnswer.parse(anyScaleSetAnswer.parse(scaleSet)))
          break
        }
        case 'microsoft.compute/virtualmachinescalesets/virtualmachines':
          instances.push(instanceAnswer.parse(await sdk.virtualMachineScaleSetVMs.get('rg-1', 'pool-1', '1')))
          break
        case 'microsoft.compute/virtualmachinescalesets/rollingupgrades': {
          const upgrade = await sdk.virtualMachineScaleSetRollingUpgrades.getLatest('rg-1', 'pool-1')
          upgrades.push(rollingUpgradeAnswer.parse(upgrade).runningStatus?.code)
          break
        }
      }
    }

    // Azure reports `latestModelApplied: false` for some of these instances, because of other changes.
    const [scaleSet] = scaleSets
    const machines =
      scaleSet === undefined
        ? []
        : instances.map((one) => toMachine(one, scaleSet, undefined, { resourceGroup: 'rg-1' }))
    expect(machines.map(({ group }) => group?.behind)).toEqual(machines.map(() => []))
    expect(upgrades).not.toContain(undefined)
    expect(machines.every(({ name, offering }) => name === name.toLowerCase() && offering !== '')).toBe(true)
  })
})

function itemsOf(body: unknown): Record<string, unknown>[] {
  const { value } = fields(body)
  return Array.isArray(value) ? value.map(fields) : [fields(body)]
}

/** Returns the unmodified Azure SDK. Each of its requests gets this body as the response. */
function clientThatGets(body: object): ComputeManagementClient {
  const credential = { getToken: async () => ({ token: 'token', expiresOnTimestamp: Date.now() + 3_600_000 }) }
  return new ComputeManagementClient(credential, '00000000-0000-0000-0000-000000000000', {
    httpClient: {
      sendRequest: async (request) => ({
        ...{ request, status: 200, headers: request.headers },
        bodyAsText: JSON.stringify(body),
      }),
    },
  })
}
