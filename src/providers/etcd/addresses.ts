import { isLoopback, isPlainAddress } from '../../core/access/address.ts'
import { options } from '../../core/text/command-options.ts'
import type { Cluster, ControlPlanePod } from '../../ports/cluster.ts'
import type { Deadline } from '../../ports/deadline.ts'
import { PortError } from '../../ports/errors.ts'

export interface Address {
  /** The name of a node, or of a machine that has no node. */
  readonly name: string
  /** URL without a trailing slash. */
  readonly url: string
}

/** Returns the current addresses of the etcd members or API servers. Throws a `PortError` if they are unknown. */
export type Addresses = (signal: Deadline) => Promise<readonly Address[]>

/** Reads the static pods of etcd and the API servers. noderoll uses their addresses if the spec lists none. */
export type Pods = Pick<Cluster, 'controlPlanePods'>

/**
 * Returns the addresses that the spec lists as `name=url`. Without a list, reads them from the component's static pods.
 * Fails if a pod has no address, because noderoll must check every pod.
 */
export function addressesOf(
  list: readonly string[] | undefined,
  cluster: Pods,
  component: 'etcd' | 'kube-apiserver',
  urlOf: (pod: ControlPlanePod) => string,
): Addresses {
  if (list !== undefined) {
    const addresses = list.map((one) => {
      const [name = '', url = ''] = one.split('=')
      return { name, url: withoutSlash(url) }
    })
    return async () => addresses
  }
  const field = component === 'etcd' ? 'etcd.members' : 'etcd.apiServers'
  return async (signal) => {
    const pods = (await cluster.controlPlanePods(signal)).filter((pod) => pod.component === component)
    if (pods.length === 0) {
      const why = `no control-plane or etcd node has a static pod of ${component} in kube-system`
      throw new PortError('notFound', `${why}; list the addresses in ${field}`, { hasAdvice: true })
    }
    return pods.map((pod) => {
      const url = urlOf(pod)
      if (isPlainAddress(url)) return { name: pod.node, url: withoutSlash(url) }
      throw new PortError(
        'notFound',
        `static pod ${pod.name} contains no valid address; list its address in ${field}`,
        { hasAdvice: true },
      )
    })
  }
}

/** Returns the URL of an API server from kubeadm's annotation on its static pod. */
export function apiServerUrl({ annotations }: ControlPlanePod): string {
  return `https://${annotations['kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint'] ?? ''}`
}

/** Returns the client URL of an etcd member from kubeadm's annotation on its static pod, or from its arguments. */
export function clientUrl(pod: ControlPlanePod): string {
  const noted = pod.annotations['kubeadm.kubernetes.io/etcd.advertise-client-urls']
  const [url = ''] = (noted ?? option(pod, 'advertise-client-urls')).split(',')
  return url
}

/** Returns a metrics URL that other nodes can reach. By default, etcd in a kubeadm cluster has no such URL. */
export function metricsUrl(pod: ControlPlanePod): string {
  const served = option(pod, 'listen-metrics-urls').split(',')
  const urls = served.filter((url) => URL.canParse(url)).map((url) => new URL(url))
  const url = urls.find(({ hostname }) => !isLoopback(hostname))
  if (url === undefined) {
    const fix = 'in the arguments of etcd, add an address to listen-metrics-urls that the noderoll worker can reach'
    throw new PortError('notFound', `static pod ${pod.name} serves its metrics only to its own node; ${fix}`)
  }
  if (url.hostname !== '0.0.0.0' && url.hostname !== '[::]') return url.href
  const client = clientUrl(pod)
  if (!URL.canParse(client)) return client
  url.hostname = new URL(client).hostname
  return url.href
}

function option(pod: ControlPlanePod, name: string): string {
  return options(pod, name).at(-1) ?? ''
}

function withoutSlash(url: string): string {
  return url.replace(/\/$/, '')
}
