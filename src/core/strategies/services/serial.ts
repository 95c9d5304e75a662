import type { MachineType } from '../../model/machine.ts'
import type { Clamp } from '../../pools/budget.ts'

/** Ansible's `serial`: the size of each batch, as a number of hosts or a percentage of all hosts, such as `20%`. */
export type Serial = readonly (number | string)[]

/** Returns the sizes of the batches that Ansible would make. The last entry of `serial` applies to all later batches. */
export function batchSizes(hosts: number, serial: Serial): number[] {
  const sizes: number[] = []
  for (let left = hosts; left > 0; left -= sizes.at(-1) ?? left) {
    const size = sizeOf(serial[Math.min(sizes.length, serial.length - 1)] ?? 0, hosts)
    sizes.push(size > 0 ? Math.min(size, left) : left)
  }
  return sizes
}

function sizeOf(entry: number | string, hosts: number): number {
  if (typeof entry === 'number' || !entry.endsWith('%')) return Math.trunc(Number(entry))
  // Divide before you multiply, as Ansible does. In the other order, the rounded result can differ.
  return Math.trunc((Number.parseInt(entry, 10) / 100) * hosts) || 1
}

/**
 * Returns how many hosts of a role may be updated at the same time (KTRW-02). `done` is the number of hosts that are up
 * to date. The quorum of etcd and at least one host of each role stay in service (KTRW-08).
 */
export function hostsAtOnce(type: MachineType, hosts: number, done: number, serial: Serial): Clamp {
  let end = 0
  const asked = batchSizes(hosts, serial).find((size) => {
    end += size
    return end > done
  })
  const most = Math.max(1, type === 'etcd' ? Math.floor((hosts - 1) / 2) : hosts - 1)
  if (asked === undefined || asked <= most) return { count: asked ?? 1, clamped: null }
  const stays = type === 'etcd' ? 'etcd keeps its quorum' : 'one host stays in service'
  return {
    count: most,
    clamped: `noderoll updates ${most} of ${hosts} hosts at a time instead of ${asked}, so that ${stays}`,
  }
}
