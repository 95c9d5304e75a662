import { symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { filledIn } from '../../../src/providers/ssh/ansible/template.js'
import { readHosts } from '../../../src/providers/ssh/inventory.js'
import { sshOptions } from '../../../src/providers/ssh/options.js'
import { folderWith } from '../../support/ssh/folder-with.js'

const NODES = '[nodes]\nw-1\n'
const VAULT = '$ANSIBLE_VAULT;1.1;AES256\n3030\n'
const optionsFor = (folder: string) => sshOptions.parse({ inventory: join(folder, 'hosts') })
const read = async (files: Record<string, string>) => readHosts(optionsFor(await folderWith(files)))

it.each([
  ['a child group that does not exist', '[nodes:children]\nrack-a\n', /line 2: this group does not exist/],
  ['variables of a group that does not exist', `${NODES}[node:vars]\na=1`, /line 3: this group does not exist/],
  ['an unknown kind of section', '[nodes:var]\n', /line 1: a section must be/],
  ['a circle of groups', '[a:children]\nnodes\n[nodes:children]\na', /contain each other/],
  ['an open quote', '[nodes]\nw-1 a="x1-secret', /line 2: a quote is not closed/],
  ['a word after a host', '[nodes]\nw-1 x1-secret', /line 2: a variable must be NAME=VALUE/],
  ['a range without an end', '[nodes]\nw-[1:]', /range of hosts is not valid/],
  ['a range with the step 0', '[nodes]\nw-[1:3:0]', /range of hosts is not valid/],
  ['a port that is no number', '[nodes]\nw-1 ansible_port=ssh', /ansible_port of host w-1 is not a valid port/],
  ['a list of hosts in YAML', 'nodes:\n  hosts: [w-1]', /nodes.hosts: .*not a list/],
  ['other group names', '[agent]\nw-1', /make your groups children of these groups/],
  ['a plugin', 'plugin: amazon.aws.aws_ec2', /inventory plugin.*ansible-inventory --list/],
  ['a script', '#!/bin/sh\necho {}', /inventory script.*ansible-inventory --list/],
  ['an encrypted file', VAULT, /Ansible Vault.*ansible-inventory --list/],
  ['a lookup in the user', `${NODES}[all:vars]\nansible_user={{ lookup('env', 'x1-secret') }}`, /ansible_user.*lookup/],
])('refuses %s', async (_, hosts, message) => {
  const reading = read({ hosts })
  await expect(reading).rejects.toThrow(message)
  await expect(reading).rejects.not.toThrow('x1-secret')
})

it('refuses encrypted variables only if they belong to a host of the cluster', async () => {
  const hosts = `${NODES}[databases]\ndb-1`
  await expect(read({ hosts, 'group_vars/all/vault.yml': VAULT })).rejects.toThrow(/vault.yml is encrypted/)
  expect(await read({ hosts, 'group_vars/databases': VAULT })).toMatchObject([{ name: 'w-1' }])
})

it('reads the output of ansible-inventory --list beside encrypted variables', async () => {
  const hosts = JSON.stringify({ _meta: { hostvars: { 'w-1': { ansible_port: 23 } } }, nodes: { hosts: ['w-1'] } })
  expect(await read({ hosts, 'group_vars/all': VAULT })).toMatchObject([{ name: 'w-1', port: 23 }])
})

it('refuses an encrypted value only if a text uses it', async () => {
  const hosts = await read({ hosts: NODES, 'host_vars/w-1': 'zone: a\ntoken: !vault |\n  $ANSIBLE_VAULT;1.1\n' })
  const fill = (text: string) => hosts.map((host) => filledIn(text, host, 'env'))
  expect(fill('{{ zone }}')).toEqual(['a'])
  expect(() => fill('{{ token }}')).toThrow('env uses {{ token }}, but its value is encrypted with Ansible Vault')
})

it('refuses variables outside of the folder of the inventory', async () => {
  const folder = await folderWith({ 'prod/hosts': NODES, 'other/all.yml': 'a: 1' })
  await symlink('../other', join(folder, 'prod/group_vars'))
  await expect(readHosts(optionsFor(join(folder, 'prod')))).rejects.toThrow(/group_vars is a link that leaves/)
})

it('ignores the groups of Kubespray if the inventory has the group nodes', async () => {
  expect(await read({ hosts: `${NODES}[kube_control_plane]\ncp-1` })).toMatchObject([{ name: 'w-1' }])
})

it('notices a changed file of variables', async () => {
  const folder = await folderWith({ hosts: NODES, 'group_vars/all': 'ansible_user: a' })
  const options = optionsFor(folder)
  await readHosts(options)
  await writeFile(join(folder, 'group_vars/all'), 'ansible_user: b')
  expect(await readHosts(options)).toMatchObject([{ user: 'b' }])
})

it.each(['\uFEFF[nodes]\r\nw-1\r\n', '# note\rnodes:\r  hosts: w-1\r'])('reads the line ends in %j', async (hosts) => {
  expect(await read({ hosts })).toMatchObject([{ name: 'w-1' }])
})
