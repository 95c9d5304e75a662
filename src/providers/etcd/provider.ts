import type { NamingOptions } from '../../core/access/access.js'
import type { ControlPlane } from '../../ports/etcd.js'
import type { OpenShells } from '../../ports/shell.js'
import type { Provider, Rights } from '../provider.js'
import { etcdApiServerOptions, etcdMetricsOptions, etcdOptions, etcdSshOptions } from './schema.js'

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
  load: async () => (await import('./control-planes.js')).openEtcd,
}

export const etcdMetrics: Provider<ControlPlane, typeof etcdMetricsOptions> = {
  options: etcdMetricsOptions,
  naming,
  load: async () => (await import('./control-planes.js')).openEtcdMetrics,
}

export const etcdApiServer: Provider<ControlPlane, typeof etcdApiServerOptions> = {
  options: etcdApiServerOptions,
  naming: { apiServers: 'endpoints', apiServerCaFile: 'files' },
  load: async () => (await import('./control-planes.js')).openEtcdApiServer,
}

/** The table of providers passes the SSH client, because a provider must not import another provider. */
export function etcdOverSsh(
  loadShells: (rights?: Rights) => Promise<OpenShells>,
): Provider<ControlPlane, typeof etcdSshOptions> {
  return {
    options: etcdSshOptions,
    naming: { hosts: 'sshHosts', jump: 'sshHosts' },
    load: async (rights) => (await import('./control-planes.js')).openEtcdOverSsh.bind(null, await loadShells(rights)),
  }
}
