import type { Servers } from '../model/machine.js'
import type { PooledMachine } from '../model/member.js'

/** Returns the servers on a host. The labels of its Node show those that the host does not, as with k3s. */
export function serversOn({ machine: { host }, node }: Pick<PooledMachine, 'machine' | 'node'>): Servers {
  if (host === undefined) return {}
  return {
    ...(node?.etcdRole && { etcd: 'withNode' }),
    ...(node?.controlPlane && { apiServer: 'withNode' }),
    ...host.servers,
  }
}
