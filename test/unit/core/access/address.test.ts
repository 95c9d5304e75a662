import { describe, expect, it } from 'vitest'
import { isPlainAddress, isSameAddress } from '../../../../src/core/access/address.ts'

describe('the check for an address with only a scheme, host and port', () => {
  it.each(['https://10.0.0.5:2379', 'https://10.0.0.5:2379/', 'http://etcd-1.example.org', 'https://[fd00::1]:2379'])(
    'accepts %s',
    (text) => {
      expect(isPlainAddress(text)).toBe(true)
    },
  )

  it.each([
    ['a path', 'https://10.0.0.5:2379/v3'],
    ['a path after a backslash', 'http://169.254.169.254\\latest\\meta-data'],
    ['a query', 'https://10.0.0.5?x='],
    ['a fragment', 'https://10.0.0.5#'],
    ['a user name', 'https://10.0.0.5@169.254.169.254'],
    ['an encoded character', 'https://10.0.0.5%2fx'],
    ['a line break', 'https://10.0.0.5\n'],
    ['a wildcard port', 'https://10.0.0.5:*'],
    ['another scheme than http or https', 'file:///etc/passwd'],
    ['no scheme', '10.0.0.5:2379'],
  ])('refuses an address with %s', (_, text) => {
    expect(isPlainAddress(text)).toBe(false)
  })
})

describe('the check of an address against the access file', () => {
  it.each([
    ['the same address', 'https://10.0.0.5:6443', 'https://10.0.0.5:6443/', true],
    ['the default port is omitted', 'https://api.example.org', 'https://API.example.org:443', true],
    ['another port', 'https://10.0.0.5:6443', 'https://10.0.0.5:6444', false],
    ['another host', 'https://10.0.0.55:6443', 'https://10.0.0.5:6443', false],
    ['another scheme', 'http://10.0.0.5:6443', 'https://10.0.0.5:6443', false],
    ['all ports of the host are allowed', 'https://10.0.0.5:6443', 'https://10.0.0.5:*', true],
    ['all ports of another host are allowed', 'https://10.0.0.55:6443', 'https://10.0.0.5:*', false],
    ['all ports of the host are allowed, but not this path', 'https://10.0.0.5:6443/x', 'https://10.0.0.5:*', false],
    ['the same path', 'https://gateway/k8s/c-1/', 'https://gateway/k8s/c-1', true],
    ['a longer path', 'https://gateway/k8s/c-1/x', 'https://gateway/k8s/c-1', false],
  ])('compares scheme, host, port and path: %s', (_, address, listed, expected) => {
    expect(isSameAddress(address, listed)).toBe(expected)
  })
})
