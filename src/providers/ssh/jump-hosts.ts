import { PortError } from '../../ports/errors.ts'
import { type Address, parseAddress } from './address.ts'
import { filledIn, type TemplateHost } from './ansible/template.ts'

/** Ansible passes these variables to `ssh`, in this order. */
const ARGUMENTS = ['ansible_ssh_args', 'ansible_ssh_common_args', 'ansible_ssh_extra_args']
const PROXY = /(?:^|[\s"'])(?:-J\s*|(?:-o)?ProxyJump[\s=]+)["']?([^\s"']*)|ProxyCommand[\s=]+["']?(\S*)/i

/** The value of `jump` and of ProxyJump for "no jump host". */
export const NO_JUMP = 'none'

/**
 * Returns the jump host in the SSH arguments of a host, or `otherwise` if they name none. No other argument reaches
 * `ssh`, because an inventory must not run a program on the worker.
 */
export function jumpInArguments(host: TemplateHost, otherwise: () => Address | undefined): Address | undefined {
  for (const key of ARGUMENTS) {
    const found = PROXY.exec(textOf(host, key))
    if (found === null) continue
    const [, jumps, command] = found
    if ((jumps ?? command)?.replace(/["']$/, '') === NO_JUMP) return undefined
    const hops = jumps?.split(',').map((hop) => parseAddress(hop.replace(/^ssh:\/\//, ''))) ?? [null]
    if (hops.every((hop) => hop !== null)) return hops.reduce((jump, hop) => ({ ...hop, jump }))
    throw refusal(host, key, command === undefined ? 'a ProxyJump that is not user@host:port' : 'a ProxyCommand')
  }
  return otherwise()
}

function textOf(host: TemplateHost, key: string): string {
  const value = host.variables[key] ?? null
  if (value === null) return ''
  try {
    return filledIn(`{{ ${key} }}`, host, key)
  } catch (error) {
    if (!(error instanceof PortError)) throw error
    if (typeof value === 'string' && PROXY.test(value)) throw refusal(host, key, 'a proxy with a Jinja expression')
    return ''
  }
}

function refusal({ name }: TemplateHost, key: string, what: string): PortError {
  const fix = `set machines.jump to the jump host, or to ${NO_JUMP} if ssh reaches the host without these arguments`
  return new PortError('refused', `${key} of host ${name} contains ${what}, which noderoll cannot use; ${fix}`)
}
