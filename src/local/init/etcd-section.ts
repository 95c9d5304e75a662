import { isPlainAddress } from '../../core/access/address.ts'
import { isDedicatedEtcd, labelsEtcdMembers } from '../../core/cluster/quorum.ts'
import { hostEntryOf } from '../../core/hosts/host-entry.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { isOfControlPlane } from '../../core/notices/notice-quorum.ts'
import { options } from '../../core/text/command-options.ts'
import type { ControlPlanePod } from '../../ports/cluster.ts'
import { type Address, apiServerUrl } from '../../providers/etcd/addresses.ts'
import { etcdUsedBy } from '../../providers/etcd/api-server-members.ts'

const USUAL_PORT = '6443'

export interface EtcdSection {
  readonly provider: 'etcd-api-server' | 'ssh'
  readonly options: {
    readonly apiServers?: readonly string[]
    readonly localMembers?: true
    readonly hosts?: readonly string[]
  }
  /** True if only the user knows whether `localMembers` holds. A wrong guess would count a dead member as healthy. */
  readonly needsConfirmation: boolean
  readonly servers: readonly Address[]
}

/**
 * Chooses how noderoll checks the quorum. It prefers the API servers, because they need only the kubeconfig.
 * `nodes` have their reachable address first. The defaults of a rollout come from `asReported`.
 */
export function guessEtcdSection(
  nodes: readonly NodeRecord[],
  pods: readonly ControlPlanePod[],
  asReported: readonly NodeRecord[] = nodes,
): EtcdSection {
  const usual = new Set(asReported.map(hostEntryOf))
  const hosts = nodes.filter(isOfControlPlane).map(hostEntryOf)
  const reachesUsual = hosts.every((host) => usual.has(host))
  const control = nodes.filter(({ controlPlane }) => controlPlane)
  const servers = control.map((node) => apiServerOn(node, pods, reachesUsual))
  const members = control.filter((node) => node.etcdRole || !labelsEtcdMembers(node))
  if (nodes.some(isDedicatedEtcd) || members.some((node) => etcdUsedBy(node, pods) === 'others'))
    return { provider: 'ssh', options: reachesUsual ? {} : { hosts }, needsConfirmation: false, servers }

  const unproven = members.filter((node) => etcdUsedBy(node, pods) === 'unknown')
  // k3s gives its API server only the member on the loopback address (k3s: pkg/etcd/etcd.go).
  const needsConfirmation = !unproven.every(labelsEtcdMembers)
  const listed = servers.some(({ isGuess }) => isGuess) && {
    apiServers: servers.map(({ name, url }) => `${name}=${url}`),
  }
  const confirmed = unproven.length > 0 && !needsConfirmation && { localMembers: true as const }
  return { provider: 'etcd-api-server', options: { ...listed, ...confirmed }, needsConfirmation, servers }
}

/** Never takes the port of the kubeconfig, because a load balancer on each node may have that port. */
function apiServerOn(
  node: NodeRecord,
  pods: readonly ControlPlanePod[],
  reachesUsual: boolean,
): Address & { readonly isGuess: boolean } {
  const { name } = node
  const pod = pods.find((one) => one.node === name && one.component === 'kube-apiserver')
  if (reachesUsual && pod && isPlainAddress(apiServerUrl(pod))) return { name, url: apiServerUrl(pod), isGuess: false }
  const port = (pod && options(pod, 'secure-port').at(-1)) ?? USUAL_PORT
  return { name, url: `https://${hostEntryOf(node).split('=').at(-1)}:${port}`, isGuess: true }
}
