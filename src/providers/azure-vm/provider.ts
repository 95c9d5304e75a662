import type { Machines } from '../../ports/machines.js'
import { azureEnvironment, readAzureEnvironment } from '../azure/environment.js'
import { azureOptions } from '../azure/options.js'
import type { Provider } from '../provider.js'

export const azureVm: Provider<Machines, typeof azureOptions> = {
  options: azureOptions,
  naming: { subscriptionId: 'azureSubscriptions' },
  environment: readAzureEnvironment,
  // This also recognizes scale sets.
  recognize: async (workers, signal) => (await import('../azure/recognize.js')).recognizeAzure(workers, signal),
  load: async () => {
    const { AzureVmMachines } = await import('./machines.js')
    return ({ options }) => new AzureVmMachines(azureOptions.parse(options), azureEnvironment(process.env))
  },
}
