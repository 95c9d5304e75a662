import { createHash, createHmac } from 'node:crypto'

/** One line of an OpenSSH `known_hosts` file. */
interface KnownHost {
  readonly isRevoked: boolean
  readonly matches: (name: string) => boolean
  readonly type: string
  /** The public key in base64. */
  readonly key: string
}

/** Reads an OpenSSH `known_hosts` file, also with hashed names. Ignores certificate authorities. */
export function parseKnownHosts(text: string): KnownHost[] {
  return text.split('\n').flatMap((line) => {
    const fields = line.trim().split(/\s+/)
    const marker = fields[0]?.startsWith('@') ? fields.shift() : undefined
    const [names = '', type, key] = fields
    if (type === undefined || key === undefined || names.startsWith('#') || (marker ?? '@revoked') !== '@revoked')
      return []
    return [{ isRevoked: marker === '@revoked', matches: matcherOf(names), type, key }]
  })
}

function matcherOf(names: string): KnownHost['matches'] {
  const [, salt, hash] = /^\|1\|([^|]+)\|(.+)$/.exec(names) ?? []
  if (salt !== undefined && hash !== undefined)
    return (name) => createHmac('sha1', Buffer.from(salt, 'base64')).update(name).digest('base64') === hash
  const patterns = names.toLowerCase().split(',')
  return (name) => {
    const found = patterns.filter((pattern) => fits(name, pattern.replace(/^!/, '')))
    return found.length > 0 && !found.some((pattern) => pattern.startsWith('!'))
  }
}

/** As in sshd(8), `*` stands for any text and `?` for one character. */
function fits(name: string, pattern: string): boolean {
  if (!/[*?]/.test(pattern)) return name === pattern
  const source = pattern
    .replace(/[^\w*?]/g, '\\$&')
    .replaceAll('?', '.')
    .replaceAll('*', '.*')
  return new RegExp(`^${source}$`).test(name)
}

/** Returns the keys of a server, or null if the file does not contain the server. `names` are its names and addresses. */
export function pinnedKeys(known: readonly KnownHost[], names: readonly string[], port: number) {
  const written = names.map((name) => (port === 22 ? name : `[${name}]:${port}`).toLowerCase())
  const found = known.filter(({ matches }) => written.some(matches))
  const accepted = found.filter(({ isRevoked }) => !isRevoked)
  if (accepted.length === 0) return null
  return {
    /** The signature algorithms for these keys. The server must choose one of them. */
    algorithms: [...new Set(accepted.flatMap(({ type }) => (type === 'ssh-rsa' ? RSA : type)))],
    /** Returns why this key is not accepted, or null. */
    whyRefused: (key: Buffer): string | null => {
      const text = key.toString('base64')
      // A revoked key is unsafe under each name and port of the host.
      if (known.some((one) => one.isRevoked && one.key === text))
        return 'its host key is revoked; create a new key on the host, and add it to the known_hosts file of the worker'
      if (accepted.some((one) => one.key === text)) return null
      const expected = accepted.map((one) => fingerprint(Buffer.from(one.key, 'base64'))).join(' or ')
      return `its host key has changed: expected ${expected}, but the server has ${fingerprint(key)}. If you expected this change, replace the key in the known_hosts file of the worker (NODEROLL_SSH_KNOWN_HOSTS)`
    },
  }
}

const RSA = ['rsa-sha2-512', 'rsa-sha2-256']

function fingerprint(key: Buffer): string {
  return `SHA256:${createHash('sha256').update(key).digest('base64').replace(/=+$/, '')}`
}
