import { PortError } from '../../ports/errors.ts'

/** How to reach a host. Without a port or a user, the defaults of the login apply. */
export interface Address {
  readonly name: string
  readonly address: string
  readonly port?: number | undefined
  readonly user?: string | undefined
  /** The server through which noderoll connects to this host. */
  readonly jump?: Address | undefined
  /** True if an inventory names the jump host. It was written for Ansible, which may run in another network. */
  readonly isJumpOptional?: boolean | undefined
  /** If the user's SSH configuration has an entry for this name, the entry replaces `address`. */
  readonly alias?: string | undefined
  /** A private key that the inventory names. A shared worker ignores it. */
  readonly keyFile?: string | undefined
}

/** Also fits IP addresses. `ssh` must not read the text as an option, a token such as `%h`, or shell code. */
export function isHostName(text: string): boolean {
  return /^[\w:][\w.:-]*$/.test(text)
}

/** Errors contain no values, because a value of an inventory can be a secret. */
export function mustBePlain({ name, address, alias = address, user = 'root' }: Address): void {
  const refusal = (part: string, signs: string): PortError =>
    new PortError(
      'refused',
      `the ${part} of ${name} is not valid; use only letters, digits and ${signs}, with no - first`,
    )
  if (!isHostName(address) || !isHostName(alias)) throw refusal('address', '. _ : -')
  if (!/^\w[\w.@\\+-]*$/.test(user)) throw refusal('SSH user', '. _ @ \\ + -')
}

/** Reads `user@host:port`, where only the host is required. Returns null if the text has another form. */
export function parseAddress(text: string): Address | null {
  const [, user, name, ipv6, port] = /^(?:(.+)@)?(?:([\w.-]+)|\[([\da-f:.]+)\])(?::(\d{1,5}))?$/i.exec(text) ?? []
  const address = name ?? ipv6
  if (address === undefined || Number(port) < 1 || Number(port) > 65_535) return null
  return { name: address, address, user, port: port === undefined ? undefined : Number(port) }
}
