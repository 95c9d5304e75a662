import { chmod } from 'node:fs/promises'
import { expect, it, onTestFinished } from 'vitest'
import { loginTargets } from '../../../src/core/program/login-targets.ts'
import { chosenDriver } from '../../../src/local/init/chosen-driver.ts'
import { findPlatform } from '../../../src/local/init/find-platform.ts'
import { variablesFor } from '../../../src/providers/program/variables.ts'
import { signal } from '../../providers/machines-contract.ts'
import { aNode } from '../../support/builders.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'

const VCENTER = 'https://vc.test/sdk'
const GOVC = { GOVC_URL: 'vc.test', GOVC_USERNAME: 'ops', GOVC_PASSWORD: 'secret' }
const HCLOUD = { HCLOUD_TOKEN: 'secret' }
const PVE = { NODEROLL_PROGRAM_PVE_TOKEN: 'secret' }

it.each([
  ['vsphere', GOVC],
  ['hetzner', HCLOUD],
  ['proxmox', PVE],
  ['libvirt', {}],
  ['./copy-of-proxmox.mjs', PVE],
])('%s gets only its own login, and the CAs of the system', (program, login) => {
  const cas = { NODE_USE_SYSTEM_CA: '1', SSL_CERT_FILE: '/ca.pem' }

  expect(variablesFor(program, { ...GOVC, ...HCLOUD, ...PVE, ...cas })).toEqual({ ...login, ...cas })
})

it.each(['vc.test', 'https://VC.test:443/', 'ops@vsphere.local:se/c@ret@vc.test/sdk', 'https://ops:secret@vc.test\n'])(
  'finds the address in GOVC_URL=%j',
  (GOVC_URL) => expect(loginTargets('vsphere', ['https://vc.test'], { GOVC_URL })).toEqual({ targets: [VCENTER] }),
)

it.each([
  ['vsphere', [VCENTER], {}, 'GOVC_URL is not set'],
  ['vsphere', [], { GOVC_URL: 'http://ops:secret@vc.test' }, 'GOVC_URL is not valid'],
  ['vsphere', ['https://ops:secret@vc.test'], GOVC, 'without a user'],
  ['vsphere', [VCENTER, 'https://vc.test:8443'], GOVC, 'does not send'],
  ['hetzner', ['https://other.test/v1'], HCLOUD, 'does not send'],
  ['hetzner', [], { HCLOUD_ENDPOINT: 'http://other.test/v1' }, 'HCLOUD_ENDPOINT is not valid'],
] as const)('%s refuses the targets %j with %j', (name, targets, env, why) => {
  expect(loginTargets(name, targets, env)).toEqual({ refusal: expect.stringMatching(`^(?!.*secret).*${why}`) })
})

const platformOf = (providerId: string, env: Record<string, string>) =>
  findPlatform([aNode('w-1', { providerId: null }), aNode('w-2', { providerId })], env, signal())

it.each([
  ['hcloud://7', { ...GOVC, ...HCLOUD }, { program: 'hetzner' }],
  ['vsphere://4237', GOVC, { program: 'vsphere', targets: [VCENTER] }],
  ['vsphere://4237', { GOVC_URL: 'ops:secret@vc.test' }, { program: 'vsphere', targets: [VCENTER] }],
])('init finds the driver for %s with %j, as --program does', async (providerId, env, options) => {
  expect((await platformOf(providerId, env)).cloud?.options).toEqual(options)
  expect(chosenDriver({ program: options.program }, env)?.options).toEqual(options)
})

it.each([
  ['hcloud://7', GOVC, /Hetzner Cloud.* lacks HCLOUD_TOKEN /],
  ['vsphere://4237', { ...GOVC, GOVC_PASSWORD: '' }, /vSphere.* lacks GOVC_PASSWORD /],
  ['vsphere://4237', { ...GOVC, GOVC_URL: 'not valid' }, /GOVC_URL is not valid/],
  ['proxmox://home/101', PVE, /Proxmox.*lacks its URL.*--program proxmox --target URL$/],
  ['k3s://w-2', HCLOUD, /no known cloud.*--program with libvirt, proxmox, vsphere, hetzner/],
])('init uses SSH for %s with %j, and names what it lacks', async (providerId, env, why) => {
  expect(await platformOf(providerId, env)).toEqual({ cloud: null, whySsh: expect.stringMatching(why) })
})

it.each([
  ['proxmox', '--target https://pve1:8006'],
  ['vsphere', 'GOVC_URL is not set'],
])('init --program %s asks for the address', (program, advice) => {
  expect(() => chosenDriver({ program }, {})).toThrow(advice)
})

it("init --program prefers the user's executable to a built-in driver of that name, but no other file", async () => {
  const before = process.cwd()
  process.chdir(await folderWith({ hetzner: '' }))
  onTestFinished(() => process.chdir(before))

  expect(chosenDriver({ program: 'hetzner' }, {})?.options).toEqual({ program: 'hetzner' })
  await chmod('hetzner', 0o700)
  expect(chosenDriver({ program: 'hetzner' }, {})?.options).toEqual({ program: `${process.cwd()}/hetzner` })
})
