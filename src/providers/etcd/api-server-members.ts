import { isLoopback } from '../../core/access/address.ts'
import type { EtcdMember } from '../../core/model/etcd.ts'
import { viewOf } from '../../core/safety/etcd-view.ts'
import { options } from '../../core/text/command-options.ts'
import { hostOf } from '../../http/proxy-variables.ts'
import type { Cluster, ControlPlanePod } from '../../ports/cluster.ts'
import type { ControlPlane } from '../../ports/etcd.ts'
import type { Address } from './addresses.ts'
import type { ApiServers } from './api-servers.ts'

const OTHER_PROVIDER = 'set etcd.provider to etcd or etcd-metrics'

/**
 * Reads each etcd member through the API server on its machine. An API server that knows several members stays ready
 * while its own member is dead. So each one must use only its own: its static pod shows this, or `isConfirmed` is true.
 */
export function apiServerMembers(
  { addresses, readyz }: ApiServers,
  cluster: Pick<Cluster, 'controlPlanePods' | 'recentNodes'>,
  isConfirmed: boolean,
): ControlPlane['members'] {
  return async (signal) => {
    const [all, pods, nodes] = await Promise.all([
      addresses(signal),
      cluster.controlPlanePods(signal),
      cluster.recentNodes(signal),
    ])
    // On a k3s or RKE2 node without the etcd role, the local address leads to the members of other nodes.
    const withoutMember = nodes.some(({ etcdRole }) => etcdRole) ? nodes.filter(({ etcdRole }) => !etcdRole) : []
    const servers = all
      .filter(({ name }) => !withoutMember.some((node) => node.name === name))
      .map((address) => ({ ...address, uses: etcdUsedBy(address, pods) }))
    const sharing = servers.find(({ uses }) => uses === 'others')
    if (sharing !== undefined) {
      const why = `the API server on ${sharing.name} does not use only its own etcd member (--etcd-servers), so it cannot show whether this member works`
      return { kind: 'unknown', why: `${why}; ${OTHER_PROVIDER}`, hasAdvice: true }
    }
    if (!isConfirmed && servers.every(({ uses }) => uses === 'unknown')) {
      const why = 'no static pod shows that each API server uses only its own etcd member'
      return {
        kind: 'unknown',
        why: `${why}; confirm this with etcd.localMembers: true, or ${OTHER_PROVIDER}`,
        hasAdvice: true,
      }
    }
    const members = servers.map(async (server) => {
      const answer = isConfirmed || server.uses === 'own' ? await readyz(server.url, signal).catch(() => null) : null
      return memberIn(answer?.text ?? '', server)
    })
    return viewOf(await Promise.all(members))
  }
}

export function etcdUsedBy(
  { name }: Pick<Address, 'name'>,
  pods: readonly ControlPlanePod[],
): 'own' | 'others' | 'unknown' {
  const pod = pods.find(({ node, component }) => node === name && component === 'kube-apiserver')
  const [url, ...more] = pod === undefined ? [] : options(pod, 'etcd-servers').flatMap((list) => list.split(','))
  if (more.length > 0) return 'others'
  if (pod === undefined || url === undefined || !URL.canParse(url)) return 'unknown'
  const { hostname } = new URL(url)
  const own = [name, ...options(pod, 'advertise-address')]
  return isLoopback(hostname) || own.includes(hostOf({ hostname })) ? 'own' : 'others'
}

/** The API server's `etcd` check also fails if the member is a learner or lags behind. */
function memberIn(readyz: string, { name, url }: Address): EtcdMember {
  // `[+]etcd excluded: ok` means that the API server did not check etcd. The pattern must not match this line.
  const [, result] = /^\[[+-]\]etcd (ok|failed)/m.exec(readyz) ?? []
  const caughtUp = result === 'ok'
  return {
    id: `unknown, beside ${url}`,
    name,
    learner: false,
    health: caughtUp ? 'healthy' : result === 'failed' ? 'unhealthy' : 'unknown',
    caughtUp,
    behind: caughtUp ? 0 : null,
    leader: false,
    alarms: [],
  }
}
