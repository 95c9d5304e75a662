/** Stands for the id of a machine in the ConfigMap, which holds only 1 MiB. */
export type MachineKey = string

const LONGEST_KEY = 10
/** The parameters of the hash FNV-1a with 64 bits. */
const OFFSET = 0xcbf29ce484222325n
const PRIME = 0x100000001b3n

/** Shortens an id to a hash of at most 10 characters. Keys are stored, so never change this function. */
export function keyOf(id: string): MachineKey {
  if (id.length <= LONGEST_KEY) return id
  let hash = OFFSET
  for (let at = 0; at < id.length; at++) hash = BigInt.asUintN(64, (hash ^ BigInt(id.charCodeAt(at))) * PRIME)
  return hash.toString(36).slice(-LONGEST_KEY)
}

export function keysOf(members: readonly { readonly machine: { readonly id: string } }[]): MachineKey[] {
  return members.map(({ machine }) => keyOf(machine.id))
}
