import tls from 'node:tls'

/** Like kubectl, trusts the CAs of the system, too. If the user has set the variable, Node.js has already obeyed it. */
export function trustSystemCas(env: NodeJS.ProcessEnv): void {
  if (env.NODE_USE_SYSTEM_CA !== undefined) return
  // Drivers for Node.js inherit it.
  env.NODE_USE_SYSTEM_CA = '1'
  tls.setDefaultCACertificates([...new Set([...tls.getCACertificates('default'), ...tls.getCACertificates('system')])])
}
