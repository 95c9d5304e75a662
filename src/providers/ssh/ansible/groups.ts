import { hostsOfPattern } from './host-pattern.ts'
import { MOST } from './limits.ts'

/** Variables as the inventory contains them. An integer is a `bigint`, so that 1 and 1.0 stay different. */
export type Values = Readonly<Record<string, unknown>>

interface Group {
  readonly hosts: Set<string>
  readonly children: Set<string>
  values: Values
}

/** The content of the folders `group_vars` and `host_vars`, by the name of the group or the host. */
export type VarsFolders = (folder: 'group_vars' | 'host_vars', name: string) => Values

/** The groups and hosts of an Ansible inventory. */
export class Groups {
  readonly #groups = new Map<string, Group>()
  readonly #hosts = new Map<string, Values>()

  constructor() {
    for (const name of ['all', 'ungrouped']) this.add(name)
  }

  get names(): string[] {
    return [...this.#groups.keys()]
  }

  /** Returns the groups that list a host themselves, by host. */
  ownGroups(): Map<string, string[]> {
    const named = this.names.filter((name) => !['all', 'ungrouped'].includes(name))
    return byMember(named, (name) => this.#groups.get(name)?.hosts ?? [])
  }

  has(name: string): boolean {
    return this.#groups.has(name)
  }

  add(name: string, values: Values = {}): Group {
    const group = this.#groups.getOrInsertComputed(name, () => ({ hosts: new Set(), children: new Set(), values: {} }))
    group.values = { ...group.values, ...values }
    return group
  }

  addChild(parent: string, child: string): void {
    if (this.#withDescendants(child).has(parent))
      throw new Error(`the groups ${parent} and ${child} contain each other; remove one from the children of the other`)
    this.add(parent).children.add(child)
  }

  addHosts(group: string, pattern: string, values: Values): void {
    const { names, port } = hostsOfPattern(pattern)
    const { hosts } = this.#groups.get(group) ?? this.add(group)
    for (const name of names) {
      hosts.add(name)
      // If several lines contain the same host, use the port in the first line, as Ansible does.
      const earlier = this.#hosts.get(name) ?? (port === null ? values : { ansible_port: port })
      this.#hosts.set(name, earlier === values ? values : { ...earlier, ...values })
    }
    if (this.#hosts.size > MOST.hosts)
      throw new Error(`the inventory has more than ${MOST.hosts} hosts; list only the hosts of this cluster`)
  }

  /** Returns the hosts of a group and of its child groups. */
  hostsIn(name: string): Set<string> {
    if (name === 'all') return new Set(this.#hosts.keys())
    return new Set([...this.#withDescendants(name)].flatMap((one) => [...(this.#groups.get(one)?.hosts ?? [])]))
  }

  /** Returns the variables of these hosts, in the order of Ansible's VARIABLE_PRECEDENCE and `sort_groups`. */
  valuesOf(hosts: readonly string[], folders: VarsFolders): Map<string, Values> {
    const depths = new Map([['all', 0]])
    const parents = byMember(this.names, (name) => this.#groups.get(name)?.children ?? [])
    const wanted = new Set(hosts)
    const groups = [...this.#groups]
      .map(
        ([
          name,
          {
            values: { ansible_group_priority: priority = 1, ...values },
          },
        ]) => ({
          name,
          values,
          priority: Number(priority),
          depth: this.#depthOf(name, parents, depths),
          members: [...this.hostsIn(name)].filter((host) => wanted.has(host)),
        }),
      )
      // A host with a role is never ungrouped, even if its first line comes before all sections.
      .filter(({ name, members }) => name !== 'ungrouped' && members.length > 0)
      .sort((a, b) => a.depth - b.depth || a.priority - b.priority || (a.name < b.name ? -1 : 1))
    const layers = [...groups, ...groups.map((group) => ({ ...group, values: folders('group_vars', group.name) }))]
    const layersOf = byMember(layers, ({ members }) => members)
    return new Map(
      hosts.map((host) => {
        const inherited = (layersOf.get(host) ?? []).map(({ values }) => values)
        return [host, Object.assign({}, ...inherited, this.#hosts.get(host), folders('host_vars', host))]
      }),
    )
  }

  #withDescendants(name: string): Set<string> {
    const found = new Set([name])
    for (const one of found) for (const child of this.#groups.get(one)?.children ?? []) found.add(child)
    return found
  }

  #depthOf(name: string, parents: ReadonlyMap<string, readonly string[]>, known: Map<string, number>): number {
    const found = known.get(name)
    if (found !== undefined) return found
    const depth = 1 + Math.max(0, ...(parents.get(name) ?? []).map((parent) => this.#depthOf(parent, parents, known)))
    known.set(name, depth)
    return depth
  }
}

/** Returns the groups of each member, in their given order. */
function byMember<T>(groups: readonly T[], membersOf: (group: T) => Iterable<string>): Map<string, T[]> {
  const found = new Map<string, T[]>()
  for (const group of groups)
    for (const member of membersOf(group)) {
      if (!found.has(member)) found.set(member, [])
      found.get(member)?.push(group)
    }
  return found
}
