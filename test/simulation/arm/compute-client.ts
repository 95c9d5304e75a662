import { ComputeManagementClient } from '@azure/arm-compute'
import type { ArmCloud } from '../../../simulation/arm/arm-cloud.ts'

/** Makes the Azure SDK poll operations often, so that tests are fast. */
export const OFTEN = { updateIntervalInMs: 10 }

/** Creates the unmodified client of Azure's SDK for a simulated API. */
export function computeClient(arm: ArmCloud): ComputeManagementClient {
  const credential = { getToken: async () => ({ token: 't', expiresOnTimestamp: Date.now() + 3_600_000 }) }
  return new ComputeManagementClient(credential, arm.settings.subscriptionId, {
    endpoint: arm.url,
    tlsOptions: { ca: arm.ca },
    retryOptions: { maxRetries: 0 },
  })
}

export async function allOf<T>(pages: AsyncIterable<T>): Promise<T[]> {
  const items: T[] = []
  for await (const item of pages) items.push(item)
  return items
}
