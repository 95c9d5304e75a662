import type { Machines } from '../../ports/machines.js'
import type { Provider } from '../provider.js'
import { programOptions } from './options.js'

export const program: Provider<Machines, typeof programOptions> = {
  options: programOptions,
  naming: { program: 'programs', targets: 'programTargets' },
  load: async () => {
    const { ProgramMachines } = await import('./machines.js')
    return ({ options }) => new ProgramMachines(programOptions.parse(options), process.env)
  },
}
