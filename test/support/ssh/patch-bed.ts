import { onTestFinished } from 'vitest'
import type { ExamplePackage } from '../../../simulation/hosts/packages/package-format.ts'
import { packagesWitness } from '../judge/packages.ts'
import { SCRIPT_LOG } from './example-packages.ts'
import type { HostsBed } from './hosts-bed.ts'
import { type PackageManager, startRepository } from './start-repository.ts'

const LIMITS = { machineTimeout: '240s', batchTimeout: '400s', verify: { timeout: '120s', settle: 0 } }

/** Starts w-1 and w-2 with these packages, and the repository that they come from. */
export async function startWithPackages(ssh: HostsBed, manager: PackageManager, ...packages: ExamplePackage[]) {
  await ssh.start({ nodes: ['w-1', 'w-2'] })
  return installPackages(ssh, manager, ...packages)
}

/** Does the same for hosts that already run. */
export async function installPackages(ssh: HostsBed, manager: PackageManager, ...packages: ExamplePackage[]) {
  const { bed } = ssh
  const { hosts } = ssh.hosts
  const repository = await installOnAll(bed, ssh.hosts, manager, ...packages)
  const nodes = hosts.map(({ name, address }) => `${name}=${address}`)
  const spec = bed.spec({ machines: { provider: 'ssh', nodes }, task: 'patch', ...LIMITS })
  return {
    repository,
    spec,
    first: ssh.hosts.host('w-1'),
    second: ssh.hosts.host('w-2'),
    roll: async () => bed.endOf(await bed.start(spec)),
  }
}

/** Installs these packages on each host, and returns the repository that they come from. */
export async function installOnAll(
  bed: HostsBed['bed'],
  all: HostsBed['hosts'],
  manager: PackageManager,
  ...packages: ExamplePackage[]
) {
  const { hosts } = all
  const repository = await startRepository(all, manager)
  onTestFinished(() => repository.close())
  await repository.publish(packages)
  const names = packages.map(({ name }) => name)
  await Promise.all(hosts.map((host) => repository.installOn(host, names).then(() => host.run(`: >${SCRIPT_LOG}`))))
  bed.judge?.hear(packagesWitness(repository, hosts))
  return repository
}
