import type { PackageRepository } from '../../../simulation/hosts/packages/package-repository.ts'
import type { SimulatedHost } from '../../../simulation/hosts/simulated-hosts.ts'
import type { Witness } from './judge.ts'

interface Request {
  readonly task?: string | { readonly name?: string; readonly reboot?: string; readonly exclude?: readonly string[] }
  readonly nodes?: readonly string[]
  readonly skipNodes?: readonly string[]
  readonly limit?: unknown
}

const KUBERNETES = /^(kube|k3s|rke2|k0s)/
const KERNEL = /^(linux-|kernel)/
const WANTED_KERNEL = `cat /etc/noderoll/pinned-kernel || ls /boot | sed -n 's/^vmlinuz-//p' | sort -V | tail -n 1`

/** After a patch, each selected host has the versions that the repository had at the start, and runs its newest kernel. */
export function packagesWitness(repository: PackageRepository, hosts: readonly SimulatedHost[]): Witness {
  return () => {
    const offered = new Map(repository.versions)
    const lacksOf = async (host: SimulatedHost, reboots: boolean, exclude: readonly string[]): Promise<string[]> => {
      const installed = (await repository.installedOn(host)).split(' ').map((one) => one.split('='))
      const isPinned = (await host.run('cat /etc/noderoll/pinned-kernel || :')) !== ''
      const old = [...offered].flatMap(([name, wanted]) => {
        const has = installed.flatMap(([one, version = '']) => (one === name ? version : []))
        const isOld =
          has.length > 0 && has.every((version) => version.localeCompare(wanted, 'en', { numeric: true }) < 0)
        const mayStay = KUBERNETES.test(name) || exclude.includes(name) || (isPinned && KERNEL.test(name))
        return isOld && !mayStay ? `${host.name} has ${name} ${has}, not ${wanted}` : []
      })
      const [running, wanted = running] = (await host.run(`uname -r; ${WANTED_KERNEL}`)).split('\n')
      return reboots && running !== wanted ? [...old, `${host.name} runs kernel ${running}, not ${wanted}`] : old
    }
    return async (request, { done, skipped = [] }) => {
      const { task, nodes, skipNodes = [], limit } = request as Request
      const { name, reboot, exclude = [] } = typeof task === 'object' ? task : { name: task }
      if (name !== 'patch') return []
      const named = limit === undefined ? nodes : done?.names
      const selected = hosts.filter((host) => (named?.includes(host.name) ?? true) && !skipNodes.includes(host.name))
      // A result can excuse only a host that is really off.
      const judged = selected.filter((host) => host.isOn || !skipped.some((one) => one.name === host.name))
      return (await Promise.all(judged.map((host) => lacksOf(host, reboot !== 'never', exclude)))).flat()
    }
  }
}
