import type { RebootSignal } from '../core/jobs/reboot.js'
import type { Deadline } from './deadline.js'
import { capable, type Machines } from './machines.js'

/** Hosts whose operating system noderoll can reach. */
export interface RebootableMachines extends Machines {
  /** Begins a reboot, but only if the host still has this boot id. So a repeated call never reboots a host twice. */
  reboot(id: string, bootId: string, signal: Deadline): Promise<void>
  rebootSignal(id: string, signal: Deadline): Promise<RebootSignal>
}

export function rebootable(machines: Machines): RebootableMachines {
  return capable<RebootableMachines>(machines, 'reboot', 'reboot hosts')
}
