import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { PortError } from '../../../ports/errors.ts'
import { type Address, isHostName } from '../address.ts'
import type { SshFile, SshKeys } from '../environment.ts'
import { cleaned, conversionOf, usableKey } from './key-file.ts'
import { asArguments, ask, asPath, type Options } from './program.ts'

const CONNECT_SECONDS = 10
/** No entry in a user's configuration is meant for this name (RFC 6761). */
const NO_HOST = 'noderoll.invalid'

/** What `ssh` needs to log in to one host. */
export interface Login {
  /** The host in errors, such as `w-1 (10.0.0.1:22)`. */
  readonly where: string
  readonly user: string
  readonly destination: string
  readonly args: readonly string[]
  /** Alternative options to find the host key. The next one applies if `ssh` knows no key. */
  readonly hostKeys: readonly Options[]
  /** Alternative options to choose the user's key. The next one applies if the host refuses the login. */
  readonly identities: readonly Options[]
  /** True if the user's configuration leads through another server. */
  readonly hasProxy: boolean
  /** The worker's file of known hosts, or null if the user's configuration applies. */
  readonly knownHosts: string | null
  /** How to convert the key file, if it has a known format that `ssh` cannot read. */
  readonly keyConversion?: string | undefined
}

/** May write files into `folder`, which `ssh` needs until the end of the login. */
export async function loginFor(host: Address, keys: SshKeys, folder: string): Promise<Login> {
  const key = keys.privateKey === null ? null : await usableKey(keys.privateKey, folder, keys.variables)
  const keyConversion = conversionOf(keys.privateKey)
  // Offer the named key alone first: a server ends the login after six wrong keys of an agent.
  const named = { IdentityFile: key === null ? 'none' : asPath(key), IdentitiesOnly: 'yes' }
  if (keys.knownHosts === null)
    return { ...(await usersLogin(host, keys)), identities: key === null ? [{}] : [named, {}], keyConversion }
  const identities = [...(key === null ? [] : [named]), ...(keys.agent === null ? [] : [{ IdentityFile: 'none' }])]
  return { ...(await workersLogin(host, keys, keys.knownHosts, folder)), identities, keyConversion }
}

/** Reads no configuration, and connects only to a host in the file of known hosts. */
async function workersLogin(
  { name, address, port = 22, user = 'root' }: Address,
  { agent, variables }: SshKeys,
  knownHosts: SshFile,
  folder: string,
): Promise<Omit<Login, 'identities'>> {
  const where = `${name} (${address}:${port})`
  const file = join(folder, 'known_hosts')
  // A revoked key is unsafe under each name and port of the host.
  await writeFile(file, cleaned(knownHosts.text).replace(/^[ \t]*@revoked[ \t]+\S+/gm, '@revoked *'))
  const hostKeys: Options[] = []
  for (const one of new Set([address, name].filter(isHostName))) {
    const found = await ask('ssh-keygen', ['-F', asKnown(one, port), '-f', file], variables)
    if (/^[^#@\s]|^@cert-authority/m.test(found))
      hostKeys.push(one === address ? {} : { HostKeyAlias: asKnown(one, port) })
  }
  if (hostKeys.length === 0) {
    const fix = `check its host key, then add the key to ${knownHosts.path} on each noderoll worker`
    throw new PortError('refused', `${where} is not in the file of known hosts; ${fix}`, { notAllowed: true })
  }
  const options = asArguments({
    StrictHostKeyChecking: 'yes',
    UserKnownHostsFile: file,
    GlobalKnownHostsFile: '/dev/null',
    UpdateHostKeys: 'no',
    CheckHostIP: 'no',
    PreferredAuthentications: 'publickey',
    IdentityAgent: agent === null ? 'none' : asPath(agent),
    ConnectTimeout: CONNECT_SECONDS,
  })
  const args = ['-F', '/dev/null', '-l', user, '-p', String(port), ...options]
  return { where, user, destination: address, args, hostKeys, hasProxy: false, knownHosts: knownHosts.path }
}

/** Logs in as `ssh HOST` does. Overrides only the values that the spec or the inventory names. */
async function usersLogin(host: Address, { variables }: SshKeys): Promise<Omit<Login, 'identities'>> {
  const { name, address, alias = address, keyFile } = host
  const given = [
    ...(host.user === undefined ? [] : ['-l', host.user]),
    ...asArguments({ Port: host.port, IdentityFile: keyFile && asPath(keyFile) }),
  ]
  const settingsOf = (one: string): Promise<string> => ask('ssh', ['-G', ...given, '--', one], variables)
  const ownPartOf = async (one: string): Promise<string[]> =>
    (await settingsOf(one))
      .toLowerCase()
      .split('\n')
      .filter((line) => !/^(controlpath|userknownhostsfile|identityagent) /.test(line))
      .map((line) => (line === `host ${one.toLowerCase()}` || line === `hostname ${one.toLowerCase()}` ? '' : line))
  const hasEntry = alias !== address && !isDeepStrictEqual(await ownPartOf(alias), await ownPartOf(NO_HOST))
  const destination = hasEntry ? alias : address
  const settings = await settingsOf(destination)
  const setting = (key: string): string => new RegExp(`^${key} (.*)`, 'm').exec(settings)?.[1] ?? ''
  const port = Number(setting('port'))
  const byName = name !== destination && isHostName(name) ? [{ HostKeyAlias: asKnown(name, port) }] : []
  const hasProxy = /^proxy(jump|command) /m.test(settings)
  // This limit would include the start of a proxy, which may first sign in to a cloud.
  const ConnectTimeout = Number(setting('connecttimeout')) || (hasProxy ? undefined : CONNECT_SECONDS)
  return {
    where: `${name} (${setting('hostname')}:${port})`,
    user: setting('user'),
    destination,
    args: [...given, ...asArguments({ ConnectTimeout })],
    hostKeys: [{}, ...byName],
    hasProxy,
    knownHosts: null,
  }
}

function asKnown(name: string, port: number): string {
  return (port === 22 ? name : `[${name}]:${port}`).toLowerCase()
}
