import type { Machines } from '../../ports/machines.ts'
import type { Provider } from '../provider.ts'
import { programOptions } from './options.ts'

export const program: Provider<Machines, typeof programOptions> = {
  options: programOptions,
  naming: { program: 'programs', targets: 'programTargets' },
  load: async () => {
    const { ProgramMachines } = await import('./machines.ts')
    return ({ options }) => new ProgramMachines(programOptions.parse(options), process.env)
  },
}
