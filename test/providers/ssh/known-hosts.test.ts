import { expect, it } from 'vitest'
import { parseKnownHosts, pinnedKeys } from '../../../src/providers/ssh/known-hosts.js'

const KEY = Buffer.from('a public key')
const OTHER = Buffer.from('another public key')
const line = (names: string, key = KEY, type = 'ssh-ed25519') => `${names} ${type} ${key.toString('base64')} comment`

it.each([
  ['a name', line('cp-1'), null],
  ['an address in a list', line('cp-9,10.0.0.1'), null],
  ['another key', line('cp-1', OTHER), 'its host key has changed: expected SHA256:'],
  ['a second key', [line('cp-1', OTHER), line('10.0.0.1')].join('\n'), null],
  ['a pattern', line('CP-?,db-*'), null],
  ['a key that is revoked for all hosts', [line('cp-1'), line('@revoked *')].join('\n'), 'its host key is revoked'],
  ['a revoked key of another host', [line('10.0.*'), line('@revoked *', OTHER)].join('\n'), null],
  ['a revoked key', [line('cp-1'), line('@revoked cp-1')].join('\n'), 'its host key is revoked'],
])('checks the key of a host with %s', (_, text, why) => {
  const found = pinnedKeys(parseKnownHosts(text), ['cp-1', '10.0.0.1'], 22)?.whyRefused(KEY)
  expect(found).toEqual(why === null ? null : expect.stringContaining(why))
})

it.each([
  ['a comment', `# ${line('cp-1')}`],
  ['a pattern that excludes it', line('cp-*,!cp-1')],
  ['a line with a misspelt marker', line('@revoke cp-1')],
  ['a revocation', line('@revoked *')],
  ['another port', line('[cp-1]:2222')],
  ['a certificate authority', line('@cert-authority cp-1')],
])('does not know a host that is only in %s', (_, text) => {
  expect(pinnedKeys(parseKnownHosts(text), ['cp-1'], 22)).toBeNull()
})

it('reads a name that ssh-keygen -H has hashed', () => {
  const key = 'AAAAC3NzaC1lZDI1NTE5AAAAII/tuGsgx8owbJeKfnItbDBERLPgOX9mII2D1JChvM0D'
  const text = `|1|26DqpyZYeKwUqr1ycSl4xRm+abs=|dM0BKSvHwAcjpmLT01S0fJt5WGo= ssh-ed25519 ${key}`
  const keys = pinnedKeys(parseKnownHosts(text), ['cp-1'], 2222)
  expect(keys?.whyRefused(Buffer.from(key, 'base64'))).toBeNull()
  expect(keys?.algorithms).toEqual(['ssh-ed25519'])
})
