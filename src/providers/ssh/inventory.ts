import { isDeepStrictEqual } from 'node:util'
import { type MachineType, TYPE_ORDER } from '../../core/model/machine.js'
import { PortError } from '../../ports/errors.js'
import { groupsIn, type InventoryFiles, readInventoryFiles, varsFoldersIn } from './ansible/files.js'
import type { Values } from './ansible/groups.js'
import { filledIn, type TemplateHost } from './ansible/template.js'
import type { SshOptions } from './options.js'
import type { Address } from './ssh-client.js'

/** The names of the roles in an inventory and in services.yaml. */
export const ROLE_NAMES = { etcd: 'etcd', control: 'masters', worker: 'nodes' } as const satisfies Record<
  MachineType,
  string
>

/** The groups of Kubespray, with their older names, and of kubeasz. They apply without `masters` and `nodes`. */
const OTHER_GROUPS: Readonly<Record<MachineType, readonly string[]>> = {
  etcd: ['etcd'],
  control: ['kube_control_plane', 'kube-master', 'kube_master'],
  worker: ['kube_node', 'kube-node'],
}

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
  const roles = TYPE_ORDER.map((type) => {
    const ofRole = hasOwnNames ? [ROLE_NAMES[type]] : OTHER_GROUPS[type]
    return { type, names: new Set(ofRole.flatMap((group) => [...groups.hostsIn(group)])) }
  })
  const names = [...new Set(roles.flatMap((role) => [...role.names]))]
  if (names.length === 0)
    throw new PortError(
      'refused',
      `${options.inventory ?? 'the spec'} has no hosts in ${Object.values(ROLE_NAMES).join(', ')}; add at least one host, or make your groups children of these groups`,
    )
  const jump = options.jump === undefined ? {} : { jump: jumpHost(options.jump, options.user) }
  return [...groups.valuesOf(names, varsFoldersIn(files))].map(([name, variables]) => ({
    ...addressOf({ name, variables }, options.user),
    roles: roles.filter((role) => role.names.has(name)).map(({ type }) => type),
    variables,
    ...jump,
  }))
}

function addressOf(host: TemplateHost, defaultUser: string): Address {
  const { name, variables } = host
  const setting = (part: string): string => {
    // In Ansible's connection plugin `ssh`, the longer name overrides the shorter one.
    const key = [`ansible_ssh_${part}`, `ansible_${part}`].find((one) => (variables[one] ?? null) !== null)
    return key === undefined ? '' : filledIn(`{{ ${key} }}`, host, `the connection to ${name}`)
  }
  const port = Number(setting('port') || 22)
  if (!Number.isInteger(port) || port < 1 || port > 65_535)
    throw new PortError('refused', `ansible_port of host ${name} is not a valid port; write a number from 1 to 65535`)
  return { name, address: setting('host') || name, port, user: setting('user') || defaultUser }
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
  return `${name} ansible_host=${hostname.replace(/^\[(.*)\]$/, '$1')} ansible_port=${port || 22}`
}

function jumpHost(text: string, user: string): Address {
  const url = new URL(`ssh://${text}`)
  return { name: url.hostname, address: url.hostname, port: Number(url.port || 22), user: url.username || user }
}
