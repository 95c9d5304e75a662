import { hetznerAddress, vsphereAddress } from './api-address.ts'
import { LIBVIRT, LOCAL_LIBVIRT, parseLibvirtUri, URI_RULE } from './libvirt-uri.ts'

export const PROXMOX = 'proxmox'
const PROXMOX_HOST = 'https://pve1:8006'
const VCENTER = 'https://vcenter.example.com/sdk'
const HETZNER_API = 'https://api.hetzner.cloud/v1'

export type Variables = Readonly<Record<string, string | undefined>>

/** Where the owner of a login says which API it is for. */
interface DefaultTarget {
  readonly variable: string
  readonly ifUnset?: string
  /** Returns the address in one spelling and without a login, or null if it is not valid. */
  addressIn(text: string): string | null
}

export interface BuiltInDriver {
  readonly platform: string
  /** How the platform's cloud controller begins the providerID of a Node. */
  readonly providerIdPrefix?: string
  /** No other built-in driver gets these variables. */
  readonly variables?: RegExp
  /** With this, the driver accepts no other target. Without it, a spec must list its targets. */
  readonly defaultTarget?: DefaultTarget
  readonly exampleTarget: string
  readonly targetRule: string
  /** The comment in the spec that `init` writes. */
  readonly advice: string
  isTarget(text: string): boolean
  /** Names the variables of the login that are not set. */
  missingLogin?(env: Variables): string[]
}

const TABLE = {
  [LIBVIRT]: {
    platform: 'libvirt',
    // A user's SSH configuration can need them.
    variables: /^NODEROLL_PROGRAM_(?!PVE_)\w+$/i,
    exampleTarget: LOCAL_LIBVIRT,
    targetRule: URI_RULE,
    advice: 'List each hypervisor that can run a node',
    isTarget: (text) => parseLibvirtUri(text) !== null,
  },
  [PROXMOX]: {
    platform: 'Proxmox',
    providerIdPrefix: 'proxmox://',
    variables: /^NODEROLL_PROGRAM_PVE_/,
    exampleTarget: PROXMOX_HOST,
    targetRule: urlRule(PROXMOX_HOST),
    advice: 'The token comes from NODEROLL_PROGRAM_PVE_TOKEN',
    isTarget: (text) => /^https:\/\/(\w[\w.-]*|\[[\da-fA-F:]+\])(:\d{1,5})?(\/api2\/json)?\/?$/.test(text),
    missingLogin: (env) => unset(env, 'NODEROLL_PROGRAM_PVE_TOKEN'),
  },
  vsphere: {
    platform: 'vSphere',
    providerIdPrefix: 'vsphere://',
    variables: /^GOVC_/,
    defaultTarget: { variable: 'GOVC_URL', addressIn: vsphereAddress },
    exampleTarget: VCENTER,
    targetRule: urlRule(VCENTER),
    advice: 'The login comes from GOVC_URL, GOVC_USERNAME and GOVC_PASSWORD',
    isTarget: (text) => !text.includes('@') && vsphereAddress(text) !== null,
    missingLogin: (env) =>
      env.GOVC_URL?.includes('@') ? [] : unset(env, 'GOVC_URL', 'GOVC_USERNAME', 'GOVC_PASSWORD'),
  },
  hetzner: {
    platform: 'Hetzner Cloud',
    providerIdPrefix: 'hcloud://',
    variables: /^HCLOUD_(TOKEN|ENDPOINT)$/,
    defaultTarget: { variable: 'HCLOUD_ENDPOINT', ifUnset: HETZNER_API, addressIn: hetznerAddress },
    exampleTarget: HETZNER_API,
    targetRule: urlRule(HETZNER_API),
    advice: 'The token comes from HCLOUD_TOKEN',
    isTarget: (text) => hetznerAddress(text) !== null,
    missingLogin: (env) => unset(env, 'HCLOUD_TOKEN'),
  },
} satisfies Record<string, BuiltInDriver>

export type BuiltInName = keyof typeof TABLE

/** A spec names these drivers without a path, so it works wherever noderoll is installed. Each has a page with its name. */
export const BUILT_IN_DRIVERS: Readonly<Record<BuiltInName, BuiltInDriver>> = TABLE

export const BUILT_IN_NAMES: string = Object.keys(BUILT_IN_DRIVERS).join(', ')

export function isBuiltIn(program: string): program is BuiltInName {
  return Object.hasOwn(BUILT_IN_DRIVERS, program)
}

function urlRule(example: string): string {
  return `must be a URL such as ${example}, without a user or parameters`
}

function unset(env: Variables, ...names: string[]): string[] {
  return names.filter((name) => !env[name]?.trim())
}
