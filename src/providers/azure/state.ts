import type { z } from 'zod'
import type { Machine, PowerState } from '../../core/model/machine.ts'
import { kindOfOutcome } from './errors.ts'
import type { instanceView } from './schema.ts'

/** `stoppedAllocated`: the VM is stopped but not deallocated. Azure then refuses some changes to its settings. */
export type AzurePower = PowerState | 'stoppedAllocated'

interface WithState {
  readonly provisioningState?: string | null | undefined
  readonly instanceView?: z.output<typeof instanceView>
}

const POWERS: Readonly<Record<string, AzurePower>> = {
  creating: 'starting',
  starting: 'starting',
  running: 'running',
  stopping: 'stopping',
  stopped: 'stoppedAllocated',
  deallocating: 'stopping',
  deallocated: 'stopped',
}

/** The provisioning states in which no change is in progress. */
const ENDED = new Set(['succeeded', 'failed', 'canceled'])

export function azurePowerOf({ instanceView }: Pick<WithState, 'instanceView'>): AzurePower {
  const code = instanceView?.statuses?.find((one) => one.code?.startsWith('PowerState/'))?.code
  return POWERS[code?.slice('PowerState/'.length).toLowerCase() ?? ''] ?? 'unknown'
}

export function powerOf(machine: Pick<WithState, 'instanceView'>): PowerState {
  const power = azurePowerOf(machine)
  return power === 'stoppedAllocated' ? 'stopped' : power
}

/** Returns the operation in progress on a resource. Example: `updating`. Returns null if there is none. */
export function operationOf(resource: WithState): string | null {
  const state = (resource.provisioningState ?? '').toLowerCase()
  if (state !== '' && !ENDED.has(state)) return state
  const power = azurePowerOf(resource)
  return power === 'starting' || power === 'stopping' ? power : null
}

/** Returns why the last operation on a machine has failed. Azure reports this even if it has forgotten the operation. */
export function failureOf({ instanceView }: WithState): Machine['failure'] {
  const status = instanceView?.statuses?.find(({ code }) => code?.startsWith('ProvisioningState/failed/'))
  const code = status?.code?.split('/')[2]
  if (code === undefined) return undefined
  const message = status?.message ?? ''
  return { why: message === '' ? code : `${code}: ${message}`, isCapacity: kindOfOutcome(code, message) === 'capacity' }
}
