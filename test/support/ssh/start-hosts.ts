import { ensureDebian13 } from '../../../scripts/programs/debian-13.mjs'
import { ensureHostPackages } from '../../../scripts/programs/host-packages.mjs'
import { requireRoot, SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'

export type HostSystem = 'this system' | 'Debian 13'

/** Starts simulated hosts. First downloads the programs that are missing on this machine. */
export async function startHosts(names: readonly string[], system?: HostSystem): Promise<SimulatedHosts> {
  requireRoot()
  if (system === 'Debian 13') return SimulatedHosts.start(names, null, { system: await ensureDebian13() })
  return SimulatedHosts.start(names, await ensureHostPackages())
}
