import type { Machines } from '../../ports/machines.js'
import { azureEnvironment, readAzureEnvironment } from '../azure/environment.js'
import type { Provider } from '../provider.js'
import { azureVmssOptions } from './options.js'

export const azureVmss: Provider<Machines, typeof azureVmssOptions> = {
  options: azureVmssOptions,
  naming: { subscriptionId: 'azureSubscriptions' },
  environment: readAzureEnvironment,
  load: async () => {
    const { AzureVmssMachines } = await import('./machines.js')
    return ({ options }) => new AzureVmssMachines(azureVmssOptions.parse(options), azureEnvironment(process.env))
  },
}
