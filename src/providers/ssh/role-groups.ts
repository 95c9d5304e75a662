import { type MachineType, TYPE_ORDER } from '../../core/model/machine.ts'
import type { Groups } from './ansible/groups.ts'

/** The names of the roles in an inventory and in services.yaml. */
export const ROLE_NAMES = { etcd: 'etcd', control: 'masters', worker: 'nodes' } as const satisfies Record<
  MachineType,
  string
>

type Layout = Readonly<Record<MachineType, readonly string[]>>

const OWN_GROUPS: Layout = { etcd: [ROLE_NAMES.etcd], control: [ROLE_NAMES.control], worker: [ROLE_NAMES.worker] }
/** The groups of Kubespray, with their older names, and of kubeasz. They apply without `masters` and `nodes`. */
const KUBESPRAY_GROUPS: Layout = {
  etcd: ['etcd'],
  control: ['kube_control_plane', 'kube-master', 'kube_master'],
  worker: ['kube_node', 'kube-node'],
}
/** The groups of k3s-ansible. Their names are common, so they apply only if the others have no host. */
const K3S_GROUPS: Layout = { etcd: [], control: ['server'], worker: ['agent'] }

/**
 * The names in hand-written inventories, without case, dashes and underscores. The first pattern with a host applies,
 * because a group such as `k8s_nodes` often contains all hosts. Alone, `servers` and `control` often mean other hosts.
 */
const PRODUCT = '(?:k8s|kube|kubernetes|k3s|rke2)'
const USUAL_NAMES: Layout = {
  etcd: [],
  control: [`${PRODUCT}?(?:master|controlplane)(?:node)?s?`, `${PRODUCT}(?:server|control|controller)s?`],
  worker: [`${PRODUCT}?worker(?:node)?s?`, `${PRODUCT}?agents?`, `${PRODUCT}?nodes?`],
}

export interface RoleGroups {
  readonly type: MachineType
  /** The group of each host with this role. */
  readonly hosts: ReadonlyMap<string, string>
  /** True if the groups have only a usual name. */
  readonly isGuess: boolean
}

/** Finds the hosts of each role. noderoll's own group for a role decides, even if it is empty. */
export function roleGroups(groups: Groups): { readonly roles: RoleGroups[]; readonly isKubespray: boolean } {
  const hostsOf = (some: readonly string[]): Map<string, string> =>
    new Map(some.flatMap((group) => [...groups.hostsIn(group)].map((host) => [host, group] as const)))
  const named = (pattern: string): string[] =>
    groups.names.filter((name) => new RegExp(`^${pattern}$`, 'i').test(name.replace(/[-_]/g, '')))
  const hasOwnNames = groups.has(ROLE_NAMES.control) || groups.has(ROLE_NAMES.worker)
  const isKubespray = !hasOwnNames && hostsOf(Object.values(KUBESPRAY_GROUPS).flat()).size > 0
  const layout = hasOwnNames ? OWN_GROUPS : isKubespray ? KUBESPRAY_GROUPS : K3S_GROUPS
  const roles = TYPE_ORDER.map((type): RoleGroups => {
    const hosts = hostsOf(layout[type])
    if (hosts.size > 0 || groups.has(ROLE_NAMES[type])) return { type, hosts, isGuess: false }
    const patterns = [...USUAL_NAMES[type], ...(type === 'control' && named('agents?').length > 0 ? ['servers?'] : [])]
    const usual = patterns.map((pattern) => hostsOf(named(pattern))).find(({ size }) => size > 0)
    return { type, hosts: usual ?? hosts, isGuess: true }
  })
  return { roles, isKubespray }
}
