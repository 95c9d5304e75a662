import type { Servers } from '../model/machine.ts'
import type { PooledMachine } from '../model/member.ts'

/** Returns the servers on a machine. Its Node shows those that no host reports, as on a VM or with k3s. */
export function serversOn({ machine: { host }, node }: Pick<PooledMachine, 'machine' | 'node'>): Servers {
  return {
    ...(node?.etcdSize !== undefined && { etcd: 'service' }),
    ...(node?.etcdRole && { etcd: 'withNode' }),
    ...(node?.controlPlane && { apiServer: 'withNode' }),
    ...host?.servers,
  }
}
