import type { PowerState } from '../../core/model/machine.ts'
import type { ExactSize } from '../../core/program/size-name.ts'
import type { DescribedMachine } from '../../ports/program.ts'
import type { Action, Server, ServerType } from './replies.ts'

const POWER: Readonly<Record<string, PowerState>> = {
  running: 'running',
  off: 'stopped',
  stopping: 'stopping',
  starting: 'starting',
  initializing: 'starting',
  // A change of the type has this status, and ends with a start.
  migrating: 'starting',
}

/** Has no `rootDiskGiB`, because only a change of the type could grow the disk. The API shows no system UUID. */
export function describeServer(server: Server, action: Action | null): DescribedMachine {
  const { id, name, status, server_type: type } = server
  return {
    id,
    name,
    providerId: `hcloud://${id}`,
    power: POWER[status] ?? 'unknown',
    whyUnknown: `Hetzner reports the status ${status}`,
    busy: action?.status === 'running' ? action.command : busyWith(server),
    offering: type.name,
    ...sizeOf(type),
  }
}

export function sizeOf({ cores, memory }: ServerType): ExactSize {
  return { cpu: cores, memoryMiB: Math.round(memory * 1024) }
}

function busyWith({ status, locked }: Server): string | null {
  if (status === 'migrating') return 'migration'
  return locked ? 'an action that locks the server' : null
}
