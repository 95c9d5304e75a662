import type { Machines } from '../../ports/machines.ts'
import { azureEnvironment, readAzureEnvironment } from '../azure/environment.ts'
import { azureOptions } from '../azure/options.ts'
import type { Provider } from '../provider.ts'

export const azureVm: Provider<Machines, typeof azureOptions> = {
  options: azureOptions,
  naming: { subscriptionId: 'azureSubscriptions' },
  environment: readAzureEnvironment,
  // This also recognizes scale sets.
  recognize: async (workers, signal) => (await import('../azure/recognize.ts')).recognizeAzure(workers, signal),
  load: async () => {
    const { AzureVmMachines } = await import('./machines.ts')
    return ({ options }) => new AzureVmMachines(azureOptions.parse(options), azureEnvironment(process.env))
  },
}
