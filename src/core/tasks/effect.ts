import { printableLine } from '../text/printable.ts'

/** Enough for about 700 packages. Each host has its own payload in the history. */
const MOST_BYTES_OF_A_HOST = 64_000
/** These hosts share one payload, and Temporal warns from 512 KiB. */
const MOST_BYTES_OF_EARLIER_LISTS = 200_000
export const MOST_EARLIER_HOSTS = 1_000

/** `from` is null for a new package, and `to` for a removed one. */
export interface PackageChange {
  readonly name: string
  readonly from: string | null
  readonly to: string | null
}

export interface Packages {
  /** The difference in the host's package database. Missing if it is unknown. */
  readonly packages?: readonly PackageChange[]
  /** How many further packages have changed, if the list is too long. */
  readonly unlistedPackages?: number
}

/** What has really changed on a node. A missing field is unknown. */
export interface Effect extends Packages {
  /** The running kernel. `from` is null if it is unknown. */
  readonly kernel?: { readonly from: string | null; readonly to: string }
  readonly rebooted?: boolean
  /** From the cordon to the uncordon. `end` is null if the node has not returned. */
  readonly outOfService?: readonly { readonly start: string; readonly end: string | null }[]
}

export interface NamedEffect extends Effect {
  readonly name: string
  readonly pool: string
}

/** Hosts with the same changes of packages, which are stored once. */
export interface SamePackages extends Packages {
  readonly hosts: readonly NamedEffect[]
}

/** Compares lines of the form `NAME VERSION`. rpm can have several versions of one name, such as `kernel`. */
export function packagesBetween(gone: readonly string[], come: readonly string[]): Packages {
  const [from, to] = [versionsIn(gone), versionsIn(come)]
  const names = [...new Set([...from.keys(), ...to.keys()])].sort()
  let bytes = 0
  const packages = names
    .map((name) => ({ name, from: from.get(name) ?? null, to: to.get(name) ?? null }))
    .filter((one) => {
      bytes += JSON.stringify(one).length + 1
      return bytes <= MOST_BYTES_OF_A_HOST
    })
  return { packages, ...(packages.length < names.length && { unlistedPackages: names.length - packages.length }) }
}

function versionsIn(lines: readonly string[]): Map<string, string> {
  const versions = new Map<string, string>()
  for (const line of lines) {
    const [name = '', ...words] = printableLine(line).split(' ')
    versions.set(name, [versions.get(name) ?? [], words.join(' ')].flat().join(', '))
  }
  return versions
}

/** Returns the largest group first. */
export function bySamePackages(hosts: readonly NamedEffect[]): SamePackages[] {
  const groups = new Map<string, Packages & { hosts: NamedEffect[] }>()
  for (const { packages, unlistedPackages, ...host } of hosts) {
    const list = { ...(packages && { packages }), ...(unlistedPackages && { unlistedPackages }) }
    const key = JSON.stringify(list)
    const group = groups.getOrInsertComputed(key, () => ({ ...list, hosts: [] }))
    group.hosts.push(host)
  }
  return [...groups.values()].sort((a, b) => b.hosts.length - a.hosts.length)
}

/** Fits many hosts into one payload. If there are too many different lists, the rarest ones keep only their length. */
export function forOnePayload(hosts: readonly NamedEffect[]): SamePackages[] {
  let bytes = 0
  return bySamePackages(hosts).map((group) => {
    const { packages = [], unlistedPackages = 0 } = group
    bytes += JSON.stringify(packages).length
    if (bytes <= MOST_BYTES_OF_EARLIER_LISTS || packages.length === 0) return group
    return { ...group, packages: [], unlistedPackages: packages.length + unlistedPackages }
  })
}
