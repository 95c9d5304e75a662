import type { NamingOptions } from '../../core/access/access.ts'
import type { ControlPlane } from '../../ports/etcd.ts'
import type { Machines } from '../../ports/machines.ts'
import type { Provider } from '../provider.ts'
import { simulatedOptions } from './schema.ts'

const naming: NamingOptions = { url: 'urls' }

export const simulatedMachines: Provider<Machines, typeof simulatedOptions> = {
  options: simulatedOptions,
  naming,
  recognize: async (workers, signal) => (await import('./recognize.ts')).recognizeSimulated(workers, signal),
  load: async () => {
    const { SimulatedMachines } = await import('./machines.ts')
    return ({ options }) => new SimulatedMachines(simulatedOptions.parse(options))
  },
}

export const simulatedControlPlane: Provider<ControlPlane, typeof simulatedOptions> = {
  options: simulatedOptions,
  naming,
  load: async () => {
    const { SimulatedControlPlane } = await import('./control-plane.ts')
    return ({ options }) => new SimulatedControlPlane(simulatedOptions.parse(options))
  },
}
