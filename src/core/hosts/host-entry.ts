import type { NodeRecord } from '../model/node.ts'

/** Returns a Node as an entry in a spec's list of hosts: `name=address`, or only the name if it has no IP address. */
export function hostEntryOf({ name, addresses }: Pick<NodeRecord, 'name' | 'addresses'>): string {
  const address = addresses?.find((one) => /^\d+(?:\.\d+){3}$|^[\da-f.]*:[\da-f:.]+$/i.test(one))
  if (address === undefined) return name
  return `${name}=${address.includes(':') ? `[${address}]` : address}`
}
