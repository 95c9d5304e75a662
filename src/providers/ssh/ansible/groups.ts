import { hostsOfPattern } from './host-pattern.js'
import { MOST } from './limits.js'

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

  /** Returns the groups that list a host themselves. */
  groupsOf(host: string): string[] {
    const own = this.names.filter(
      (name) => !['all', 'ungrouped'].includes(name) && this.#groups.get(name)?.hosts.has(host),
    )
    return own.length > 0 ? own : ['ungrouped']
  }

  has(name: string): boolean {
    return this.#groups.has(name)
  }

  add(name: string, values: Values = {}): Group {
    const group = this.#groups.get(name) ?? { hosts: new Set(), children: new Set(), values: {} }
    group.values = { ...group.values, ...values }
    this.#groups.set(name, group)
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
          depth: this.#depthOf(name, depths),
          members: this.hostsIn(name),
        }),
      )
      // A host with a role is never ungrouped, even if its first line comes before all sections.
      .filter(({ name, members }) => name !== 'ungrouped' && hosts.some((host) => members.has(host)))
      .sort((a, b) => a.depth - b.depth || a.priority - b.priority || (a.name < b.name ? -1 : 1))
    const layers = [...groups, ...groups.map((group) => ({ ...group, values: folders('group_vars', group.name) }))]
    return new Map(
      hosts.map((host) => {
        const inherited = layers.filter(({ members }) => members.has(host)).map(({ values }) => values)
        return [host, Object.assign({}, ...inherited, this.#hosts.get(host), folders('host_vars', host))]
      }),
    )
  }

  #withDescendants(name: string): Set<string> {
    const found = new Set([name])
    for (const one of found) for (const child of this.#groups.get(one)?.children ?? []) found.add(child)
    return found
  }

  #depthOf(name: string, known: Map<string, number>): number {
    const found = known.get(name)
    if (found !== undefined) return found
    const parents = [...this.#groups].filter(([, { children }]) => children.has(name))
    const depth = 1 + Math.max(0, ...parents.map(([parent]) => this.#depthOf(parent, known)))
    known.set(name, depth)
    return depth
  }
}
