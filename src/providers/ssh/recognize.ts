import { isIP, isIPv6 } from 'node:net'
import type { NodeRecord } from '../../core/model/node.js'
import type { Recognized } from '../provider.js'

/** Lists the workers as hosts. Connects to none of them, because the user and the keys are not known yet. */
export function asSshHosts(workers: readonly NodeRecord[]): Recognized {
  return {
    provider: 'ssh',
    options: { user: 'root', nodes: workers.map(hostOf) },
    advice: [
      'Check the user and the addresses. docs/ssh.md explains the keys, inventories and control-plane hosts.',
      'To upgrade services, add "release: FOLDER" with services.yaml and the new files.',
    ],
  }
}

function hostOf({ name, addresses }: NodeRecord): string {
  const address = addresses?.find((one) => isIP(one) !== 0)
  if (address === undefined) return name
  return `${name}=${isIPv6(address) ? `[${address}]` : address}`
}
