import { basename } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Inventory, InventoryHost } from '../../core/hosts/inventory.ts'
import type { MachineType } from '../../core/model/machine.ts'
import { PortError } from '../../ports/errors.ts'
import { type Address, parseAddress } from './address.ts'
import { groupsIn, type InventoryFiles, readInventoryFiles, varsFoldersIn } from './ansible/files.ts'
import type { Groups, Values, VarsFolders } from './ansible/groups.ts'
import { Reading } from './ansible/reading.ts'
import { filledIn, type TemplateHost } from './ansible/template.ts'
import { jumpInArguments, NO_JUMP } from './jump-hosts.ts'
import type { SshOptions } from './options.ts'
import { ROLE_NAMES, roleGroups } from './role-groups.ts'

export interface Host extends Address {
  readonly roles: readonly MachineType[]
  readonly variables: Values
}

interface Parsed {
  readonly files: InventoryFiles
  readonly hosts: readonly Host[]
  readonly inventory: Inventory
}

const MOST_NAMED_GROUPS = 10

/** Each call of the provider needs the inventory. Read it again only if a file has changed. */
const lastReads = new WeakMap<SshOptions, { readonly reading: Reading; readonly parsed: Parsed }>()
const runningReads = new WeakMap<SshOptions, Promise<Parsed>>()

/** Returns the hosts of the cluster. */
export async function readHosts(options: SshOptions): Promise<readonly Host[]> {
  return (await readInventory(options)).hosts
}

export async function readInventory(options: SshOptions): Promise<Parsed> {
  const running = runningReads.get(options)
  if (running !== undefined) return running
  const last = lastReads.get(options)
  if (last?.reading.isCurrent()) return last.parsed
  const read = readAgain(options, last?.parsed).finally(() => runningReads.delete(options))
  runningReads.set(options, read)
  return read
}

async function readAgain(options: SshOptions, last: Parsed | undefined): Promise<Parsed> {
  const reading = new Reading()
  const files =
    options.inventory === undefined
      ? { folder: '', sources: [{ path: 'the spec', text: inventoryOf(options) }], variables: [] }
      : await readInventoryFiles(options.inventory, reading)
  const parsed = last !== undefined && isDeepStrictEqual(last.files, files) ? last : parse(files, options)
  lastReads.set(options, { reading, parsed })
  return parsed
}

function parse(files: InventoryFiles, options: SshOptions): Parsed {
  const groups = groupsIn(files)
  const { roles, isKubespray } = roleGroups(groups)
  const names = [...new Set(roles.flatMap((role) => [...role.hosts.keys()]))]
  if (names.length === 0) throw withoutRoles(options.inventory ?? 'the spec', groups)
  const bastions = isKubespray && options.jump === undefined ? [...groups.hostsIn('bastion')].slice(0, 1) : []
  const [bastion] = [...groups.valuesOf(bastions, varsFoldersIn(files))].map(([name, variables]) => ({
    name,
    variables,
  }))
  const routeOf = (host: TemplateHost): Pick<Address, 'jump' | 'isJumpOptional'> => {
    if (options.jump !== undefined) return { jump: jumpInSpec(options.jump, options.user) }
    const jump = jumpInArguments(host, () => bastion && addressOf(bastion, options.user))
    return { jump, ...(jump && { isJumpOptional: true }) }
  }
  const hosts = [...groups.valuesOf(names, varsFoldersIn(files))].map(([name, variables]) => ({
    ...addressOf({ name, variables }, options.user),
    // Ansible passes only the address to `ssh`, and names such as node1 are the same in many inventories.
    alias: options.inventory === undefined ? name : undefined,
    ...routeOf({ name, variables }),
    roles: roles.filter((role) => role.hosts.has(name)).map(({ type }) => type),
    variables,
  }))
  const listed = hosts.map(({ name, address }): InventoryHost => {
    const role = roles.find((one) => one.isGuess && one.hosts.has(name))
    return { name, host: { address }, guess: role && { group: role.hosts.get(name) ?? '', own: ROLE_NAMES[role.type] } }
  })
  const name = options.inventory === undefined ? 'the spec' : basename(options.inventory)
  return { files, hosts, inventory: { name, hosts: [...listed, ...hostsWithoutRole(groups, new Set(names), files)] } }
}

function withoutRoles(name: string, groups: Groups): PortError {
  const what = `${name} has no hosts in ${Object.values(ROLE_NAMES).join(', ')}`
  const own = groups.names.filter((one) => !['all', 'ungrouped'].includes(one) && groups.hostsIn(one).size > 0)
  if (own.length === 0) return new PortError('refused', `${what}; add at least one host to these groups`)
  const more = own.length > MOST_NAMED_GROUPS ? ` and ${own.length - MOST_NAMED_GROUPS} more` : ''
  const fix =
    'list the groups of your workers as children of nodes ([nodes:children]), and those of the control plane as children of masters'
  return new PortError('refused', `${what}, only in ${own.slice(0, MOST_NAMED_GROUPS).join(', ')}${more}; ${fix}`)
}

/** These hosts may belong to others. So their encrypted or invalid variables must not refuse the inventory. */
function hostsWithoutRole(groups: Groups, withRole: ReadonlySet<string>, files: InventoryFiles): InventoryHost[] {
  const orElse = <T>(read: () => T, otherwise: T): T => {
    try {
      return read()
    } catch (error) {
      if (error instanceof PortError) return otherwise
      throw error
    }
  }
  const folders = varsFoldersIn(files)
  const readable: VarsFolders = (folder, name) => orElse(() => folders(folder, name), {})
  const names = [...groups.hostsIn('all')].filter((name) => !withRole.has(name))
  const own = groups.ownGroups()
  return [...groups.valuesOf(names, readable)].map(([name, variables]) => ({
    name,
    host: { address: orElse(() => addressOf({ name, variables }, undefined).address, name) },
    unknownGroups: own.get(name) ?? ['ungrouped'],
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
