import type { Machines } from '../../ports/machines.ts'
import { azureEnvironment, readAzureEnvironment } from '../azure/environment.ts'
import type { Provider } from '../provider.ts'
import { azureVmssOptions } from './options.ts'

export const azureVmss: Provider<Machines, typeof azureVmssOptions> = {
  options: azureVmssOptions,
  naming: { subscriptionId: 'azureSubscriptions' },
  environment: readAzureEnvironment,
  load: async () => {
    const { AzureVmssMachines } = await import('./machines.ts')
    return ({ options }) => new AzureVmssMachines(azureVmssOptions.parse(options), azureEnvironment(process.env))
  },
}
