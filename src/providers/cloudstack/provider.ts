import type { Machines } from '../../ports/machines.js'
import type { Provider } from '../provider.js'
import { cloudStackEnvironment, readCloudStackEnvironment } from './environment.js'
import { cloudStackOptions } from './schema.js'

export const cloudStack: Provider<Machines, typeof cloudStackOptions> = {
  options: cloudStackOptions,
  naming: {},
  environment: readCloudStackEnvironment,
  recognize: async (workers, signal) => (await import('./recognize.js')).recognizeCloudStack(workers, signal),
  load: async () => {
    const { CloudStackMachines } = await import('./machines.js')
    return ({ options }, cluster) =>
      new CloudStackMachines(cloudStackOptions.parse(options), cloudStackEnvironment(process.env), cluster)
  },
}
