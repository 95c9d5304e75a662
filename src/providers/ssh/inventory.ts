import { isDeepStrictEqual } from 'node:util'
import { type MachineType, TYPE_ORDER } from '../../core/model/machine.js'
import { PortError } from '../../ports/errors.js'
import { type Address, parseAddress } from './address.js'
import { groupsIn, type InventoryFiles, readInventoryFiles, varsFoldersIn } from './ansible/files.js'
import type { Values } from './ansible/groups.js'
import { filledIn, type TemplateHost } from './ansible/template.js'
import { jumpInArguments, NO_JUMP } from './jump-hosts.js'
import type { SshOptions } from './options.js'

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

export interface Host extends Address {
  readonly roles: readonly MachineType[]
  readonly variables: Values
}

/** Each call of the provider reads the inventory. Parse it again only if a file has changed. */
const parsed = new WeakMap<SshOptions, { readonly files: InventoryFiles; readonly hosts: readonly Host[] }>()

/** Returns the hosts of the cluster. */
export async function readHosts(options: SshOptions): Promise<readonly Host[]> {
  const files =
    options.inventory === undefined
      ? { folder: '', sources: [{ path: 'the spec', text: inventoryOf(options) }], variables: [] }
      : await readInventoryFiles(options.inventory)
  const last = parsed.get(options)
  const hosts = last !== undefined && isDeepStrictEqual(last.files, files) ? last.hosts : hostsIn(files, options)
  parsed.set(options, { files, hosts })
  return hosts
}

function hostsIn(files: InventoryFiles, options: SshOptions): Host[] {
  const groups = groupsIn(files)
  const hasOwnNames = groups.has(ROLE_NAMES.control) || groups.has(ROLE_NAMES.worker)
  const hostsOf = (some: readonly string[]): string[] => some.flatMap((group) => [...groups.hostsIn(group)])
  const isKubespray = !hasOwnNames && hostsOf(Object.values(KUBESPRAY_GROUPS).flat()).length > 0
  const layout = hasOwnNames ? OWN_GROUPS : isKubespray ? KUBESPRAY_GROUPS : K3S_GROUPS
  const roles = TYPE_ORDER.map((type) => ({ type, names: new Set(hostsOf(layout[type])) }))
  const names = [...new Set(roles.flatMap((role) => [...role.names]))]
  if (names.length === 0)
    throw new PortError(
      'refused',
      `${options.inventory ?? 'the spec'} has no hosts in ${Object.values(ROLE_NAMES).join(', ')}; add at least one host, or make your groups children of these groups`,
    )
  const bastions = isKubespray && options.jump === undefined ? hostsOf(['bastion']).slice(0, 1) : []
  const [bastion] = [...groups.valuesOf(bastions, varsFoldersIn(files))].map(([name, variables]) => ({
    name,
    variables,
  }))
  const routeOf = (host: TemplateHost): Pick<Address, 'jump' | 'isJumpOptional'> => {
    if (options.jump !== undefined) return { jump: jumpInSpec(options.jump, options.user) }
    const jump = jumpInArguments(host, () => bastion && addressOf(bastion, options.user))
    return { jump, ...(jump && { isJumpOptional: true }) }
  }
  return [...groups.valuesOf(names, varsFoldersIn(files))].map(([name, variables]) => ({
    ...addressOf({ name, variables }, options.user),
    // Ansible passes only the address to `ssh`, and names such as node1 are the same in many inventories.
    alias: options.inventory === undefined ? name : undefined,
    ...routeOf({ name, variables }),
    roles: roles.filter((role) => role.names.has(name)).map(({ type }) => type),
    variables,
  }))
}

function addressOf(host: TemplateHost, defaultUser: string | undefined): Address {
  const { name, variables } = host
  const setting = (part: string): string => {
    // In Ansible's connection plugin `ssh`, the longer name overrides the shorter one.
    const key = [`ansible_ssh_${part}`, `ansible_${part}`].find((one) => (variables[one] ?? null) !== null)
    return key === undefined ? '' : filledIn(`{{ ${key} }}`, host, `the connection to ${name}`)
  }
  const port = setting('port') === '' ? undefined : Number(setting('port'))
  if (port !== undefined && (!Number.isInteger(port) || port < 1 || port > 65_535))
    throw new PortError('refused', `ansible_port of host ${name} is not a valid port; write a number from 1 to 65535`)
  // Only a plain path counts. `ssh` may find the key without it, so an expression is no reason to refuse the host.
  const key = variables.ansible_ssh_private_key_file ?? variables.ansible_private_key_file
  const keyFile = typeof key === 'string' && /^[^{\p{Cc}]+$/u.test(key) ? key : undefined
  return { name, address: setting('host') || name, port, user: setting('user') || defaultUser, keyFile }
}

/** Returns the hosts in the spec as an Ansible inventory. */
function inventoryOf(options: SshOptions): string {
  const lines = Object.values(ROLE_NAMES).flatMap((group) => [`[${group}]`, ...(options[group] ?? []).map(hostLine)])
  return lines.join('\n')
}

function hostLine(text: string): string {
  const [name, address] = text.split('=')
  if (address === undefined) return text
  const { hostname, port } = new URL(`ssh://${address}`)
  return `${name} ansible_host=${hostname.replace(/^\[(.*)\]$/, '$1')}${port && ` ansible_port=${port}`}`
}

function jumpInSpec(text: string, user: string | undefined): Address | undefined {
  if (text === NO_JUMP) return undefined
  const jump = parseAddress(text)
  if (jump === null) throw new PortError('refused', 'machines.jump has no valid port; write a number from 1 to 65535')
  return { ...jump, user: jump.user ?? user }
}
