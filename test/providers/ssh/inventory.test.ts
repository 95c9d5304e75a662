import { symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { filledIn } from '../../../src/providers/ssh/ansible/template.ts'
import { readHosts, readInventory } from '../../../src/providers/ssh/inventory.ts'
import { sshOptions } from '../../../src/providers/ssh/options.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'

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
  ['other group names', '[rack1]\nw-1\n[empty]\n[rack2]\nw-2', /only in rack1, rack2; .*\[nodes:children\]/],
  ['a plugin', 'plugin: amazon.aws.aws_ec2', /inventory plugin.*ansible-inventory --list/],
  ['a script', '#!/bin/sh\necho {}', /inventory script.*ansible-inventory --list/],
  ['an encrypted file', VAULT, /Ansible Vault.*ansible-inventory --list.*decrypted secrets.*init --ssh/],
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

it.each([
  ['masters', 'workers'],
  ['master', 'node'],
  ['master', 'nodes'],
  ['control_plane', 'worker'],
  ['ControlPlane', 'Worker-Nodes'],
  ['kube_control_plane', 'nodes'],
  ['k8s-masters', 'k8s_nodes'],
  ['rke2_servers', 'rke2_agents'],
  ['servers', 'agents'],
])('reads the groups %s and %s', async (control, worker) => {
  const hosts = await read({ hosts: `[${control}]\nc-1\n[${worker}]\nw-1\n[db_master]\ndb-1\n[control]\nlaptop` })
  expect(hosts.map(({ name, roles }) => `${name} ${roles}`)).toEqual(['c-1 control', 'w-1 worker'])
})

it.each([
  ['its own group has hosts', `${NODES}[workers]\nci-1`],
  ['its own group is empty', `${NODES}[masters]\n[master]\ndb-1`],
  ['a clearer name has hosts', '[workers]\nw-1\n[k8s_nodes]\nw-1\nc-1'],
  ['servers have no agents', '[workers]\nw-1\n[servers]\ndb-1'],
])('ignores a usual name if %s', async (_, hosts) => {
  expect(await read({ hosts })).toMatchObject([{ name: 'w-1' }])
})

it('lists the hosts of unknown groups, even with invalid variables', async () => {
  const hosts = `lost\n${NODES}[gpu]\ng-1\ng-2 ansible_host="{{ lookup('env', 'A') }}"`
  const folder = await folderWith({ hosts, 'host_vars/g-1': 'ansible_host: 192.0.2.7', 'group_vars/gpu': 'a: [' })

  expect((await readInventory(optionsFor(folder))).inventory.hosts.slice(1)).toEqual([
    { name: 'lost', host: { address: 'lost' }, unknownGroups: ['ungrouped'] },
    { name: 'g-1', host: { address: '192.0.2.7' }, unknownGroups: ['gpu'] },
    { name: 'g-2', host: { address: 'g-2' }, unknownGroups: ['gpu'] },
  ])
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

it('reads an inventory of k3s-ansible, whose other values need Jinja', async () => {
  const hosts = `k3s_cluster:
  children:
    server: { hosts: { 192.0.2.11: } }
    agent: { hosts: { 192.0.2.12: } }
  vars: { ansible_port: 22, ansible_user: debian, api_endpoint: "{{ hostvars[groups['server'][0]].ansible_host }}" }`

  expect(await read({ hosts })).toMatchObject([
    { address: '192.0.2.11', user: 'debian', roles: ['control'] },
    { address: '192.0.2.12', user: 'debian', roles: ['worker'] },
  ])
})

it('ignores the groups of k3s-ansible if those of Kubespray have a host', async () => {
  expect(await read({ hosts: '[kube_node]\nw-1\n[server]\ndb-1' })).toMatchObject([{ name: 'w-1' }])
})

it('names no user and no port unless the spec or the inventory does', async () => {
  const hosts = await readHosts(sshOptions.parse({ nodes: ['w-1=10.0.0.1', 'w-2=10.0.0.2:22'] }))
  expect(hosts.map(({ user, port }) => [user, port])).toEqual([
    [undefined, undefined],
    [undefined, 22],
  ])
})

const withArguments = (args: string): string => `${NODES}[all:vars]\ngate=b\nansible_ssh_common_args=${args}`

it.each([
  ['-o ProxyJump=me@b:2222', { address: 'b', user: 'me', port: 2222 }],
  ['-C -oproxyjump="{{ gate }}" -o StrictHostKeyChecking=no', { address: 'b' }],
  ['-o "ProxyJump [fd00::1]:22"', { address: 'fd00::1', port: 22 }],
  ['-J a,b', { address: 'b', jump: { address: 'a' } }],
  ['-o ProxyJump=none', undefined],
  ["-o UserKnownHostsFile={{ lookup('env', 'FILE') }}", undefined],
])('finds the jump host in %s', async (args, jump) => {
  expect(await read({ hosts: withArguments(args) })).toMatchObject([{ jump }])
})

it.each(['-o ProxyCommand="ssh -W %h:%p b"', '-J b:0', '-J {{ hostvars.b.ansible_host }}'])(
  'refuses the arguments %s, unless the spec names the jump host',
  async (args) => {
    const inventory = join(await folderWith({ hosts: withArguments(args) }), 'hosts')
    await expect(readHosts(sshOptions.parse({ inventory }))).rejects.toThrow(/cannot use; set machines.jump/)
    expect(await readHosts(sshOptions.parse({ inventory, jump: 'c' }))).toMatchObject([{ jump: { address: 'c' } }])
  },
)

it('connects through the group bastion of Kubespray', async () => {
  const hosts = '[kube_node]\nw-1\n[bastion]\nbastion ansible_host=192.0.2.1 ansible_user=me'
  expect(await read({ hosts })).toMatchObject([{ name: 'w-1', jump: { address: '192.0.2.1', user: 'me' } }])
})
