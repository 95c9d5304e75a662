import { isIPv6 } from 'node:net'
import { isLoopback } from '../../../core/access/address.ts'
import { options } from '../../../core/text/command-options.ts'
import { optionOf, type ServerProcess } from './processes.ts'

/** How a program on the same host reaches a server. Files have the paths at which the server sees them. */
export interface Endpoint {
  readonly pid: string
  /** The certificate of the server must be valid for this URL. */
  readonly url: string
  /** The address on which this very process listens. The URL alone could lead to a load balancer. */
  readonly listens: string
  readonly port: string
  readonly caFile?: string | undefined
  readonly serverCertFile?: string | undefined
  readonly certFile?: string | undefined
  readonly keyFile?: string | undefined
}

const USUAL_ETCD = 'http://localhost:2379'

/** Returns the ports at which Kubernetes' own etcd can listen, the most likely first. */
export function etcdPorts(processes: readonly ServerProcess[]): string[] {
  const servers = processes.filter(({ program }) => program === 'kube-apiserver')
  const lists = servers.flatMap((one) => options(one, 'etcd-servers'))
  return urlsIn([...lists, USUAL_ETCD].join(',')).map(({ port }) => port)
}

/** A host can run a second etcd, for events or for a network plugin. Its port tells it apart. */
export function etcdEndpoint(processes: readonly ServerProcess[], ports: readonly string[]): Endpoint | undefined {
  const members = processes.filter(({ program }) => program === 'etcd')
  const at = (port: string): ServerProcess[] =>
    members.filter((one) => clientUrlsOf(one).some((url) => url.port === port))
  // Kubespray starts a container with a script of the same name and with the same variables.
  const member = ports.flatMap(at)[0]
  if (member === undefined) return undefined
  const separate = urlsIn(optionOf(member, 'listen-client-http-urls') ?? '')
  const served = separate.length > 0 ? separate : clientUrlsOf(member)
  const own = served.find(({ hostname }) => isLoopback(hostname)) ?? served[0]
  if (own === undefined) return undefined
  const listens = reachable(own.hostname)
  const advertised = urlsIn(optionOf(member, 'advertise-client-urls') ?? '')
  const name = advertised.find(({ protocol }) => protocol === own.protocol)?.hostname ?? listens
  return {
    pid: member.pid,
    url: `${own.protocol}//${name}:${own.port}`,
    listens,
    port: own.port,
    caFile: optionOf(member, 'trusted-ca-file'),
    serverCertFile: optionOf(member, 'cert-file'),
    // etcd's HTTP gateway is itself a client with this certificate, so the member accepts it.
    certFile: optionOf(member, 'client-cert-file') ?? optionOf(member, 'cert-file'),
    keyFile: optionOf(member, 'client-key-file') ?? optionOf(member, 'key-file'),
  }
}

export function apiServerEndpoint(processes: readonly ServerProcess[]): Endpoint | undefined {
  const server = processes.find(({ program }) => program === 'kube-apiserver')
  if (server === undefined) return undefined
  const hostIn = (name: string): string | undefined => {
    const address = optionOf(server, name)
    return address !== undefined && isIPv6(address) ? `[${address}]` : address
  }
  const listens = reachable(hostIn('bind-address') ?? '0.0.0.0')
  const port = optionOf(server, 'secure-port') ?? '6443'
  return {
    pid: server.pid,
    url: `https://${reachable(hostIn('advertise-address') ?? listens)}:${port}`,
    listens,
    port,
    caFile: optionOf(server, 'client-ca-file'),
    serverCertFile: optionOf(server, 'tls-cert-file'),
    certFile: optionOf(server, 'kubelet-client-certificate'),
    keyFile: optionOf(server, 'kubelet-client-key'),
  }
}

function clientUrlsOf(member: ServerProcess): URL[] {
  return urlsIn(optionOf(member, 'listen-client-urls') ?? USUAL_ETCD)
}

function urlsIn(list: string): URL[] {
  const urls = list.split(',').map((one) => one.trim())
  return urls.filter((url) => /^https?:/.test(url) && URL.canParse(url)).map((url) => new URL(url))
}

function reachable(host: string): string {
  if (host === '[::]') return '[::1]'
  return host === '0.0.0.0' ? '127.0.0.1' : host
}
