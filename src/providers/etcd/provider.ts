import type { NamingOptions } from '../../core/access/access.ts'
import type { ControlPlane } from '../../ports/etcd.ts'
import type { OpenShells } from '../../ports/shell.ts'
import type { Provider, Rights } from '../provider.ts'
import { etcdApiServerOptions, etcdMetricsOptions, etcdOptions, etcdSshOptions } from './schema.ts'

const naming: NamingOptions = {
  members: 'etcd',
  apiServers: 'endpoints',
  caFile: 'files',
  certFile: 'files',
  keyFile: 'files',
  apiServerCaFile: 'files',
}

export const etcd: Provider<ControlPlane, typeof etcdOptions> = {
  options: etcdOptions,
  naming,
  load: async () => (await import('./control-planes.ts')).openEtcd,
}

export const etcdMetrics: Provider<ControlPlane, typeof etcdMetricsOptions> = {
  options: etcdMetricsOptions,
  naming,
  load: async () => (await import('./control-planes.ts')).openEtcdMetrics,
}

export const etcdApiServer: Provider<ControlPlane, typeof etcdApiServerOptions> = {
  options: etcdApiServerOptions,
  naming: { apiServers: 'endpoints', apiServerCaFile: 'files' },
  load: async () => (await import('./control-planes.ts')).openEtcdApiServer,
}

/** The table of providers passes the SSH client, because a provider must not import another provider. */
export function etcdOverSsh(
  loadShells: (rights?: Rights) => Promise<OpenShells>,
): Provider<ControlPlane, typeof etcdSshOptions> {
  return {
    options: etcdSshOptions,
    naming: { hosts: 'sshHosts', jump: 'sshHosts' },
    load: async (rights) => (await import('./control-planes.ts')).openEtcdOverSsh.bind(null, await loadShells(rights)),
  }
}
