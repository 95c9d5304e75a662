import { LIBVIRT, LOCAL_LIBVIRT, parseLibvirtUri, URI_RULE } from './libvirt-uri.js'

export const PROXMOX = 'proxmox'
const PROXMOX_HOST = 'https://pve1:8006'

interface BuiltInDriver {
  readonly exampleTarget: string
  readonly targetRule: string
  isTarget(text: string): boolean
}

/** A spec names these drivers without a path, so it works wherever noderoll is installed. */
export const BUILT_IN_DRIVERS = {
  [LIBVIRT]: { exampleTarget: LOCAL_LIBVIRT, targetRule: URI_RULE, isTarget: (text) => parseLibvirtUri(text) !== null },
  [PROXMOX]: {
    exampleTarget: PROXMOX_HOST,
    targetRule: `must be a URL such as ${PROXMOX_HOST}, without a user or parameters`,
    isTarget: (text) => /^https:\/\/(\w[\w.-]*|\[[\da-fA-F:]+\])(:\d{1,5})?(\/api2\/json)?\/?$/.test(text),
  },
} as const satisfies Record<string, BuiltInDriver>

export const BUILT_IN_NAMES: string = Object.keys(BUILT_IN_DRIVERS).join(', ')

export function isBuiltIn(program: string): program is keyof typeof BUILT_IN_DRIVERS {
  return Object.hasOwn(BUILT_IN_DRIVERS, program)
}
