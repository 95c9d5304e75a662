import { ensureHostPackages } from '../../../scripts/programs/host-packages.mjs'
import { SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.js'

/** Starts simulated hosts. First downloads the programs that are missing on this machine. */
export async function startHosts(names: readonly string[]): Promise<SimulatedHosts> {
  return SimulatedHosts.start(names, await ensureHostPackages())
}
