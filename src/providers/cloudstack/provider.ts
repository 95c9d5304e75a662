import type { Machines } from '../../ports/machines.ts'
import type { Provider } from '../provider.ts'
import { cloudStackEnvironment, readCloudStackEnvironment } from './environment.ts'
import { cloudStackOptions } from './schema.ts'

export const cloudStack: Provider<Machines, typeof cloudStackOptions> = {
  options: cloudStackOptions,
  naming: {},
  environment: readCloudStackEnvironment,
  recognize: async (workers, signal) => (await import('./recognize.ts')).recognizeCloudStack(workers, signal),
  load: async () => {
    const { CloudStackMachines } = await import('./machines.ts')
    return ({ options }, cluster) =>
      new CloudStackMachines(cloudStackOptions.parse(options), cloudStackEnvironment(process.env), cluster)
  },
}
