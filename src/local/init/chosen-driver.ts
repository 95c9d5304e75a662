import { resolve } from 'node:path'
import { NoderollError } from '../../client/noderoll-error.js'
import { BUILT_IN_DRIVERS, PROXMOX } from '../../core/program/built-in-drivers.js'
import { LIBVIRT, parseLibvirtUri, URI_RULE } from '../../core/program/libvirt-uri.js'
import { passwordProblems } from '../../core/program/target-password.js'
import type { Recognized } from '../../providers/provider.js'

export interface DriverOptions {
  readonly libvirt?: readonly string[] | undefined
  readonly proxmox?: readonly string[] | undefined
  readonly program?: string | undefined
  readonly target?: readonly string[] | undefined
}

/** A Node does not name its hypervisor, so the user must. */
export function chosenDriver({ libvirt, proxmox, program, target }: DriverOptions): Recognized | null {
  if (program !== undefined) {
    const [problem] = passwordProblems(target)
    if (problem) throw new NoderollError('usage', `--target ${problem.what}; ${problem.fix}`)
    return {
      provider: 'program',
      options: { program: resolve(program), ...(target && { targets: target }) },
      advice: [],
    }
  }
  if (target !== undefined) throw new NoderollError('usage', '--target needs a driver; add --program PATH')
  if (proxmox !== undefined) return proxmoxAt(proxmox)
  if (libvirt === undefined) return null
  const wrong = libvirt.find((uri) => parseLibvirtUri(uri) === null)
  if (wrong !== undefined) throw new NoderollError('usage', `--libvirt ${wrong}: ${URI_RULE}`)
  const advice = ['List each hypervisor that can run a node (docs/libvirt.md).']
  return { provider: 'program', options: { program: LIBVIRT, targets: libvirt }, advice }
}

function proxmoxAt(urls: readonly string[]): Recognized {
  const { isTarget, targetRule } = BUILT_IN_DRIVERS[PROXMOX]
  // A URL from the browser ends with the state of Proxmox's page.
  const targets = urls.map((url) => url.replace(/\/?(#.*)?$/, ''))
  // A wrong URL can contain a token, so the error does not repeat it.
  if (!targets.every(isTarget)) throw new NoderollError('usage', `--proxmox ${targetRule}`)
  const advice = ['The token comes from NODEROLL_PROGRAM_PVE_TOKEN (docs/proxmox.md).']
  return { provider: 'program', options: { program: PROXMOX, targets }, advice }
}
