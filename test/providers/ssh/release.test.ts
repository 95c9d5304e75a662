import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { Release } from '../../../src/providers/ssh/release.ts'

const HOST = {
  name: 'w-1',
  address: '10.0.0.1',
  port: 22,
  user: 'root',
  roles: ['worker'] as const,
  variables: { zone: 'a', secret: 'x1-secret' },
}

let folder: string

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'noderoll-release-'))
  await writeFile(join(folder, 'kubelet'), 'program')
  await writeFile(join(folder, 'kubelet.yml'), 'node: {{ inventory_hostname }} {{ansible_host}} {{ zone }}')
})
afterEach(() => rm(folder, { recursive: true }))

async function wanted(services: string) {
  await writeFile(join(folder, 'services.yaml'), services)
  return (await Release.read(folder)).wanted(HOST)
}

it('KTRW-04 fills in the values of the host, the defaults of each service, and the order of the updates', async () => {
  const found = await wanted(`
nodes:
  other: {}
  kube-proxy: {}
  kubelet:
    files: [{ from: kubelet.yml, to: '/etc/{{ inventory_hostname }}.yml', template: true, mode: '0600' }]
    health: { timeout: 60 }
  containerd: {}
`)

  expect(found.map(({ name, drain }) => [name, drain])).toEqual([
    ['containerd', true],
    ['kubelet', false],
    ['kube-proxy', true],
    ['other', false],
  ])
  expect(found[1]).toMatchObject({
    files: [{ path: '/etc/w-1.yml', mode: '600', owner: 'root:root' }],
    health: {
      command: expect.stringContaining('10248/healthz'),
      delaySeconds: 5,
      intervalSeconds: 1,
      timeoutSeconds: 60,
    },
  })
  const sum = found[1]?.files[0]?.sha256 ?? ''
  const release = await Release.read(folder)
  await release.wanted(HOST)
  expect(await release.open(sum, new AbortController().signal as never)).toBe('node: w-1 10.0.0.1 a')
})

it('reads services.yaml as people type it', async () => {
  const found = await wanted(`
masters:
nodes:
  a: { version: 1.30, drain: yes, health: { timeout: 1m30s }, files: { from: kubelet, to: /x, mode: 0755 } }
  b:
---
`)

  expect(found).toMatchObject([
    { version: '1.30', drain: true, health: { timeoutSeconds: 90 }, files: [{ path: '/x', mode: '755' }] },
    { name: 'b', files: [] },
  ])
})

it.each([
  [
    'a relative path on the host',
    'nodes: { kubelet: { files: [{ from: kubelet, to: usr/bin/x }] } }',
    /services\.yaml has mistakes: to must be an absolute path without spaces, not usr\/bin\/x/,
  ],
  ['a file without services', 'masters:', /lists no service/],
  [
    'a mode that can be decimal or octal',
    'nodes: { a: { files: [{ from: kubelet, to: /x, mode: 420 }] } }',
    /mode: must be in quotes/,
  ],
  ['a word instead of true', 'nodes: { a: { drain: maybe } }', /drain: must be true or false \(.*services\.yaml:1\)/],
  ['a folder as a file', 'nodes: { a: { files: [{ from: ., to: /x }] } }', /is not a file/],
  [
    'two contents for one path',
    'nodes: { a: { files: [{ from: kubelet, to: /x }] }, b: { files: [{ from: kubelet.yml, to: /x }] } }',
    /lists \/x twice/,
  ],
  [
    'an unknown field',
    'nodes: { kubelet: { file: [] } }',
    /services\.yaml has mistakes: nodes\.kubelet\.file: .*did you mean files/,
  ],
  ['an invalid service name', 'nodes: { kube let: {} }', /nodes\.kube let: is not a valid name of a systemd service/],
  [
    'a URL without checksum',
    "nodes: { kubelet: { files: [{ from: 'https://dl.k8s.io/x', to: /x }] } }",
    /Also set sha256/,
  ],
  [
    'a URL without TLS',
    "nodes: { kubelet: { files: [{ from: 'http://dl.k8s.io/x', to: /x }] } }",
    /must be an https:\/\/ address/,
  ],
  [
    'a missing file',
    'nodes: { kubelet: { files: [{ from: absent, to: /x }] } }',
    /absent does not exist on this worker/,
  ],
  [
    'another checksum',
    `nodes: { kubelet: { files: [{ from: kubelet, to: /x, sha256: '${'0'.repeat(64)}' }] } }`,
    /but services\.yaml expects 0000/,
  ],
  [
    'an unknown variable',
    "nodes: { kubelet: { files: [{ from: kubelet, to: '/{{ rack }}' }] } }",
    /no value for host w-1/,
  ],
])('refuses %s', async (_, services, message) => {
  await expect(wanted(services)).rejects.toThrow(message)
})

it('refuses a file outside of the folder, also through a link', async () => {
  const outside = await mkdtemp(join(tmpdir(), 'noderoll-outside-'))
  await writeFile(join(outside, 'secret'), 'x')
  await mkdir(join(folder, 'files'))
  await symlink(join(outside, 'secret'), join(folder, 'files/link'))
  for (const from of [`../${outside.split('/').at(-1)}/secret`, 'files/link'])
    await expect(wanted(`nodes: { kubelet: { files: [{ from: ${from}, to: /x }] } }`)).rejects.toThrow(
      /outside of the folder/,
    )
  await rm(outside, { recursive: true })
})
