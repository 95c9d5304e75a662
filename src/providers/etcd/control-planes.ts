import type { z } from 'zod'
import type { MachinesAccess } from '../../core/model/spec.ts'
import type { Cluster } from '../../ports/cluster.ts'
import { PortError } from '../../ports/errors.ts'
import type { ControlPlane } from '../../ports/etcd.ts'
import type { Machines } from '../../ports/machines.ts'
import type { OpenShells } from '../../ports/shell.ts'
import { type Addresses, addressesOf, apiServerUrl, clientUrl, metricsUrl } from './addresses.ts'
import { apiServerMembers } from './api-server-members.ts'
import { type ApiServers, apiServerHealth, apiServers, readinessOf } from './api-servers.ts'
import { fromWorker, HttpClient } from './ask.ts'
import { clientMembers } from './client-members.ts'
import { metricsMembers } from './metrics-members.ts'
import { controlHosts } from './on-hosts/control-hosts.ts'
import { askApiServer, throughHosts } from './on-hosts/through-hosts.ts'
import { etcdApiServerOptions, etcdMetricsOptions, etcdOptions, etcdSshOptions, versionAnswer } from './schema.ts'
import { jsonIn } from './transport.ts'

const API_SERVERS = 'etcd.apiServers'
const OVER_SSH = 'behind a firewall, write etcd: { provider: ssh, hosts: [NODE=ADDRESS, …] }'
const LOGIN = 'etcd.hosts and etcd.user'

type Access = Pick<MachinesAccess, 'options'>

export type EtcdCluster = Pick<Cluster, 'controlPlanePods' | 'recentNodes' | 'readyzAt' | 'proxyTo'>

/** `provider: etcd` reads the state of the etcd members from their client URLs. It can also move the leadership. */
export function openEtcd(
  access: Access,
  cluster: EtcdCluster,
  machines?: Pick<Machines, 'etcdAddresses'>,
): ControlPlane {
  const options = etcdOptions.parse(access.options)
  const listedOrInPods = addressesOf(options.members, cluster, 'etcd', clientUrl)
  const addresses: Addresses = async (signal) => {
    const external = options.members === undefined ? await machines?.etcdAddresses?.(signal) : []
    return external?.length ? external : await listedOrInPods(signal)
  }
  const members = clientMembers(fromWorker(addresses, new HttpClient(options, cluster)))
  return { ...controlPlane(checkOf(apiServersOf(options, cluster)), members), ...listing(options.members) }
}

/** `provider: ssh` does the same as `provider: etcd`, but sends each request from the host of the server. */
export function openEtcdOverSsh(
  openShells: OpenShells,
  access: Access,
  cluster: Pick<Cluster, 'recentNodes' | 'controlPlanePods'>,
  machines?: Pick<Machines, 'etcdAddresses' | 'controlShells'>,
): ControlPlane {
  const hosts = controlHosts(etcdSshOptions.parse(access.options), cluster, machines, openShells)
  const apiServer: ControlPlane['apiServer'] = async (name, signal) =>
    readinessOf(name, await askApiServer(hosts, name, '/readyz?verbose', signal))
  return {
    ...controlPlane(apiServer, clientMembers(throughHosts(hosts))),
    ...(machines?.controlShells === undefined && { addressFields: { members: LOGIN, apiServers: LOGIN } }),
    apiServerVersion: async (name, signal) => {
      const asked = askApiServer(hosts, name, '/version', signal).then((response) => jsonIn(versionAnswer, response))
      const found = await orWhy('unknown', signal, asked)
      return 'gitVersion' in found ? found.gitVersion : null
    },
  }
}

/** `provider: etcd-metrics` reads health, role and lag from the etcd metrics URLs. It cannot move the leadership. */
export function openEtcdMetrics(access: Access, cluster: EtcdCluster): ControlPlane {
  const options = etcdMetricsOptions.parse(access.options)
  const members = metricsMembers(
    addressesOf(options.members, cluster, 'etcd', metricsUrl),
    new HttpClient(options, cluster),
  )
  return { ...controlPlane(checkOf(apiServersOf(options, cluster)), { members }), ...listing(options.members) }
}

/** `provider: etcd-api-server` reads the health of each etcd member from the API server on the same machine. */
export function openEtcdApiServer(access: Access, cluster: EtcdCluster): ControlPlane {
  const options = etcdApiServerOptions.parse(access.options)
  const servers = apiServersOf(options, cluster)
  return {
    ...controlPlane(checkOf(servers), { members: apiServerMembers(servers, cluster, options.localMembers === true) }),
    addressFields: { members: API_SERVERS, apiServers: API_SERVERS, otherWay: OVER_SSH },
  }
}

function listing(members: readonly string[] | undefined): Pick<ControlPlane, 'listedMembers' | 'addressFields'> {
  return {
    listedMembers: members?.flatMap((one) => one.split('=', 1)),
    addressFields: { members: 'etcd.members', apiServers: API_SERVERS, otherWay: OVER_SSH },
  }
}

function apiServersOf(options: z.output<typeof etcdApiServerOptions>, cluster: EtcdCluster): ApiServers {
  const addresses = addressesOf(options.apiServers, cluster, 'kube-apiserver', apiServerUrl)
  return apiServers(addresses, options.apiServerCaFile, cluster)
}

function checkOf(servers: ApiServers): ControlPlane['apiServer'] {
  return (name, signal) => apiServerHealth(servers, name, signal)
}

const cannotHandOver: ControlPlane['handOverFrom'] = async () => ({
  kind: 'cannot',
  why: 'moving the leadership requires etcd.provider "etcd"',
})

function controlPlane(
  apiServer: ControlPlane['apiServer'],
  { members, handOverFrom = cannotHandOver }: Pick<ControlPlane, 'members'> & Partial<ControlPlane>,
): ControlPlane {
  return {
    members: (signal) => orWhy('unknown', signal, members(signal)),
    apiServer: (name, signal) => orWhy('unknown', signal, apiServer(name, signal)),
    handOverFrom: (name, signal) => orWhy('cannot', signal, handOverFrom(name, signal)),
  }
}

/** Returns the result of `answer`. If `answer` fails with a `PortError`, returns `kind` and the error message. */
async function orWhy<T, Kind extends string>(kind: Kind, signal: AbortSignal, answer: Promise<T>) {
  const found = await answer.catch((error: unknown) => {
    if (error instanceof PortError)
      return { kind, why: error.message, ...(error.hasAdvice && { hasAdvice: true as const }) }
    throw error
  })
  // Do not report an aborted request as a failure of the server.
  signal.throwIfAborted()
  return found
}
