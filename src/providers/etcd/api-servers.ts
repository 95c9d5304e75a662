import type { Health } from '../../core/model/etcd.ts'
import type { Cluster, Readyz } from '../../ports/cluster.ts'
import type { Deadline } from '../../ports/deadline.ts'
import type { Addresses } from './addresses.ts'
import { HttpClient } from './ask.ts'

/** The API server of each control-plane node. */
export interface ApiServers {
  readonly addresses: Addresses
  readonly readyz: Cluster['readyzAt']
}

/** Sends the credentials of the kubeconfig only if a request without credentials cannot work. */
export function apiServers(
  addresses: Addresses,
  caFile: string | undefined,
  cluster: Pick<Cluster, 'readyzAt' | 'proxyTo'>,
): ApiServers {
  const http = new HttpClient({ caFile }, cluster)
  const readyz: ApiServers['readyz'] = async (url, signal) => {
    const answer = await http.text(`${url}/readyz?verbose`, signal).catch((error: Error) => {
      // The kubeconfig has the CA that the spec does not name.
      if (caFile === undefined && /certificate/.test(error.message)) return null
      throw error
    })
    // k3s, RKE2 and Talos set --anonymous-auth=false.
    return answer === null || [401, 403].includes(answer.status) ? await cluster.readyzAt(url, signal) : answer
  }
  return { addresses, readyz }
}

export async function apiServerHealth(
  { addresses, readyz }: ApiServers,
  name: string,
  signal: Deadline,
): Promise<Health> {
  const address = (await addresses(signal)).find((one) => one.name === name)
  if (address === undefined)
    return { kind: 'unknown', why: `the address of the API server on ${name} is missing in etcd.apiServers` }
  return readinessOf(name, await readyz(address.url, signal))
}

export function readinessOf(name: string, { status, text }: Readyz): Health {
  if (status === 200) return { kind: 'ok' }
  return {
    kind: status === 500 ? 'notOk' : 'unknown',
    why: `/readyz of ${name} returned ${status}${failedChecks(text)}`,
  }
}

/** Returns only the names of the failed checks, because the rest of the response could be any text. */
function failedChecks(text: string): string {
  const names = [...text.matchAll(/^\[-\]([\w/.-]{1,80}) failed/gm)].map(([, name]) => name)
  return names.length === 0 ? '' : ` (failed: ${names.slice(0, 10).join(', ')})`
}
