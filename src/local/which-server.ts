// Chooses the Temporal of a command. It loads a client only if the local server may run, because that takes long.

import type { ConnectionSettings } from '../client/connection-settings.ts'
import { whyUnreachable } from '../client/why-unreachable.ts'
import { hasDatabase } from './state-folder.ts'

export function isTemporalConfigured({ address, namespace }: ConnectionSettings): boolean {
  return address.from !== 'default' || namespace.from !== 'default'
}

/** Decides for a command without `--local`. A server at the default address wins over a local server that is off. */
export async function prefersLocalServer(settings: ConnectionSettings, folder: string): Promise<boolean> {
  if (namesWorkers(settings) || !hasDatabase(folder)) return false
  return (await hasNoServer(settings)) || (await (await import('./dev-server.ts')).runningDevServer(folder)) !== null
}

/** True if no server is configured, and none listens at the default address. */
export async function hasNoServer(settings: ConnectionSettings): Promise<boolean> {
  return !namesWorkers(settings) && (await whyUnreachable(settings.address.value)) !== null
}

function namesWorkers(settings: ConnectionSettings): boolean {
  return isTemporalConfigured(settings) || settings.taskQueue.from !== 'default'
}
