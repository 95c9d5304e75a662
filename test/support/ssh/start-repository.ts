import { ensureProgram } from '../../../scripts/programs/apt.mjs'
import { ensureDnfPackages } from '../../../scripts/programs/dnf-packages.mjs'
import { DEB } from '../../../simulation/hosts/packages/deb.ts'
import { PackageRepository } from '../../../simulation/hosts/packages/package-repository.ts'
import { rpmFormat } from '../../../simulation/hosts/packages/rpm.ts'
import type { SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'

export type PackageManager = 'apt' | 'dnf'

/** Starts an empty repository for the hosts. First downloads the programs that are missing on this machine. */
export async function startRepository(hosts: SimulatedHosts, manager: PackageManager): Promise<PackageRepository> {
  await ensureProgram({
    programs: ['gpg-agent'],
    package: 'gnupg',
    why: 'a signed repository needs gpg',
    log: console.error,
  })
  return PackageRepository.start(hosts, manager === 'apt' ? DEB : rpmFormat(await ensureDnfPackages()))
}
