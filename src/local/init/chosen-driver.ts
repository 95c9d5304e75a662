import { resolve } from 'node:path'
import { NoderollError } from '../../client/noderoll-error.ts'
import {
  BUILT_IN_DRIVERS,
  BUILT_IN_NAMES,
  type BuiltInName,
  isBuiltIn,
  PROXMOX,
  type Variables,
} from '../../core/program/built-in-drivers.ts'
import { LIBVIRT } from '../../core/program/libvirt-uri.ts'
import { loginTargets } from '../../core/program/login-targets.ts'
import { passwordProblems, withoutPassword } from '../../core/program/target-password.ts'
import type { Recognized } from '../../providers/provider.ts'
import { isExecutableFile } from '../executable-file.ts'

export interface DriverOptions {
  readonly libvirt?: readonly string[] | undefined
  readonly proxmox?: readonly string[] | undefined
  readonly vsphere?: string | true | undefined
  readonly hetzner?: true | undefined
  readonly program?: string | undefined
  readonly target?: readonly string[] | undefined
}

/** Returns the driver that the options of `init` name. */
export function chosenDriver(
  { libvirt, proxmox, vsphere, hetzner, program, target }: DriverOptions,
  env: Variables = process.env,
): Recognized | null {
  if (program !== undefined) {
    // A user's own driver in this folder can have the name of a built-in one.
    const isOwn = !isBuiltIn(program) || isExecutableFile(program)
    return isOwn ? ownDriver(program, target) : chosenBuiltIn(program, '--target', target ?? [], env)
  }
  if (target !== undefined)
    throw new NoderollError('usage', `--target needs a driver; add --program with ${BUILT_IN_NAMES}, or a path`)
  if (vsphere !== undefined) return chosenBuiltIn('vsphere', '--vsphere', vsphere === true ? [] : [vsphere], env)
  if (hetzner) return chosenBuiltIn('hetzner', '--hetzner', [], env)
  if (proxmox !== undefined) return chosenBuiltIn(PROXMOX, '--proxmox', proxmox, env)
  return libvirt === undefined ? null : chosenBuiltIn(LIBVIRT, '--libvirt', libvirt, env)
}

/** Leaves out the address that all users of a platform share. */
export function builtInSection(name: BuiltInName, targets: readonly string[]): Recognized {
  const { advice, defaultTarget } = BUILT_IN_DRIVERS[name]
  const isUsual = targets.every((target) => target === defaultTarget?.ifUnset)
  return {
    provider: 'program',
    options: { program: name, ...(!isUsual && { targets }) },
    advice: [`${advice} (docs/${name}.md).`],
  }
}

function ownDriver(path: string, targets: readonly string[] | undefined): Recognized {
  const [problem] = passwordProblems(targets)
  if (problem) throw new NoderollError('usage', `--target ${problem.what}; ${problem.fix}`)
  return { provider: 'program', options: { program: resolve(path), ...(targets && { targets }) }, advice: [] }
}

function chosenBuiltIn(name: BuiltInName, flag: string, texts: readonly string[], env: Variables): Recognized {
  const { isTarget, targetRule, exampleTarget } = BUILT_IN_DRIVERS[name]
  // A URL from the browser ends with the state of its page.
  const asked = texts.map((text) => text.replace(/\/?(#.*)?$/, ''))
  const wrong = asked.find((target) => !isTarget(target))
  if (wrong !== undefined) {
    // The URL of an API can contain a token, so the error does not repeat it.
    const subject = name === LIBVIRT ? `${flag} ${withoutPassword(wrong)}:` : flag
    throw new NoderollError('usage', `${subject} ${targetRule}`)
  }
  const allowed = loginTargets(name, asked, env)
  if ('refusal' in allowed) throw new NoderollError('usage', allowed.refusal)
  if (allowed.targets.length === 0)
    throw new NoderollError('usage', `--program ${name} needs an address; add one such as --target ${exampleTarget}`)
  return builtInSection(name, allowed.targets)
}
