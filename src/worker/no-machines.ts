import { z } from 'zod'
import type { MachinesAccess } from '../core/model/spec.ts'
import { PortError } from '../ports/errors.ts'
import type { Machines } from '../ports/machines.ts'
import type { Provider } from '../providers/provider.ts'

/** The provider in the target of a notice, which must not reach any machine. A spec cannot name it. */
export const NO_MACHINES: MachinesAccess = { provider: 'none', options: {} }

const refuse = (): Promise<never> => Promise.reject(new PortError('refused', 'a notice has no access to machines'))

export const noMachines: Provider<Machines> = {
  options: z.strictObject({}),
  naming: {},
  load: async () => () => ({
    list: refuse,
    get: refuse,
    refusals: refuse,
    clusterOperation: refuse,
    operation: refuse,
  }),
}
