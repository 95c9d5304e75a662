import tls from 'node:tls'

/** Like kubectl, trusts the CAs of the system, too. With `1`, Node.js does that by itself, and `0` turns it off. */
export function trustSystemCas(env: NodeJS.ProcessEnv): void {
  if (env.NODE_USE_SYSTEM_CA === '0' || env.NODE_USE_SYSTEM_CA === '1') return
  // Drivers for Node.js inherit it.
  env.NODE_USE_SYSTEM_CA = '1'
  tls.setDefaultCACertificates([...new Set([...tls.getCACertificates('default'), ...tls.getCACertificates('system')])])
}
