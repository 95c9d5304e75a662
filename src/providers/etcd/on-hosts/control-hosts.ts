import { withEtcdMembers } from '../../../core/cluster/etcd-members.ts'
import { hostEntryOf } from '../../../core/hosts/host-entry.ts'
import type { NodeRecord } from '../../../core/model/node.ts'
import { isOfControlPlane } from '../../../core/notices/notice-quorum.ts'
import { printableLine } from '../../../core/text/printable.ts'
import type { Cluster } from '../../../ports/cluster.ts'
import type { Deadline } from '../../../ports/deadline.ts'
import { PortError } from '../../../ports/errors.ts'
import type { Machines } from '../../../ports/machines.ts'
import type { OpenShells, Shell } from '../../../ports/shell.ts'
import type { EtcdSshOptions } from '../schema.ts'
import type { HostReport } from './processes.ts'

export interface ControlHost extends Shell {
  /** Other names and addresses of the host. */
  readonly aliases: readonly string[]
  /** Returns why the host that has answered is not the one with this name, or null if it is. */
  whyAnother(report: HostReport): string | null
}

export type ControlHosts = (signal: Deadline) => Promise<readonly ControlHost[]>

/** Returns the hosts that can run etcd or an API server: those of the spec, of the provider, or of the Nodes. */
export function controlHosts(
  options: EtcdSshOptions,
  cluster: Pick<Cluster, 'recentNodes' | 'controlPlanePods'>,
  machines: Pick<Machines, 'etcdAddresses' | 'controlShells'> | undefined,
  openShells: OpenShells,
): ControlHosts {
  const ofProvider = machines?.controlShells?.bind(machines)
  // noderoll changes such a host through this same shell, so the answer comes from the host that it will stop.
  if (ofProvider !== undefined && Object.values(options).every((value) => value === undefined))
    return async (signal) =>
      (await ofProvider(signal)).map((shell) => ({ ...shell, aliases: [shell.address], whyAnother: () => null }))
  const shells = openShells(options)
  return async (signal) => {
    const nodes = await cluster.recentNodes(signal)
    const external = (await machines?.etcdAddresses?.(signal)) ?? []
    const hosts = options.hosts ?? [
      ...(await nodesWithServers(nodes, cluster, signal)).map(hostEntryOf),
      ...external.map(({ name, url }) => `${name}=${new URL(url).hostname}`),
    ]
    if (hosts.length === 0)
      throw new PortError('notFound', 'no Node has a control-plane or etcd role; list the hosts in etcd.hosts', {
        hasAdvice: true,
      })
    return (await shells(hosts)).map((shell) => ({
      ...shell,
      aliases: [shell.address, ...(nodes.find(({ name }) => name === shell.name)?.addresses ?? [])],
      whyAnother: (report) => whyAnotherHost(shell.name, report, nodes),
    }))
  }
}

async function nodesWithServers(
  nodes: readonly NodeRecord[],
  cluster: Pick<Cluster, 'controlPlanePods'>,
  signal: Deadline,
): Promise<NodeRecord[]> {
  const pods = nodes.every(isOfControlPlane) ? [] : await cluster.controlPlanePods(signal, 'recent')
  return withEtcdMembers(nodes, pods).filter(isOfControlPlane)
}

/** A wrong address or a changed port forwarding leads to another host, whose member would then count for this one. */
export function whyAnotherHost(
  name: string,
  { bootId, hostname }: Pick<HostReport, 'bootId' | 'hostname'>,
  nodes: readonly NodeRecord[],
): string | null {
  const fix = 'correct its address and port in etcd.hosts'
  const actual = nodes.find((node) => node.bootId === bootId)
  if (actual !== undefined)
    return actual.name === name ? null : `the SSH address of ${name} leads to the node ${actual.name}; ${fix}`
  if (nodes.find((node) => node.name === name)?.bootId)
    return `the host at the SSH address of ${name} has another boot id than this Node; wait until its kubelet has started, or ${fix}`
  const short = (one: string): string | undefined => one.toLowerCase().split('.')[0]
  if (short(hostname) === short(name)) return null
  return `the SSH address of ${name} leads to a host with the name ${printableLine(hostname)}; ${fix}`
}
