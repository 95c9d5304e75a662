import { mkdir, rm, truncate, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, expect, it, vi } from 'vitest'
import { valuesIn } from '../../../src/providers/ssh/ansible/yaml.ts'
import { readHosts } from '../../../src/providers/ssh/inventory.ts'
import { sshOptions } from '../../../src/providers/ssh/options.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'

const NODES = '[nodes]\nw-1\n'
const times = <T>(length: number, make: (at: number) => T): T[] => Array.from({ length }, (_, at) => make(at))
const read = async (files: Record<string, string>) =>
  readHosts(sshOptions.parse({ inventory: await folderWith(files) }))
const doubling = (first: string): string =>
  `${NODES}[all:vars]\nansible_user={{ v40 }}\nv0=${first}\n${times(40, (at) => `v${at + 1}={{ v${at} }}{{ v${at} }}`).join('\n')}`

afterEach(() => void vi.useRealTimers())

it('reads the list of 5,000 hosts', async () => {
  const hosts = times(5_000, (at) => `w-${at}`)
  const hostvars = Object.fromEntries(hosts.map((name, at) => [name, { ansible_port: at + 1, text: 'x'.repeat(999) }]))

  const found = await read({ 'hosts.json': JSON.stringify({ _meta: { hostvars }, nodes: { hosts } }) })

  expect(found).toHaveLength(5_000)
  expect(found.at(-1)).toMatchObject({ name: 'w-4999', port: 5_000 })
})

it.each([
  String.raw`{"a": [1, -2, 1.0, 1.30, 1e3, 1.5e+3, 12345678901234567890], "b": "1.0 \" 2.0 \\", "c": {"d": null, "e": true}}`,
  '{a: yes, "b": 0644, c: 1.0}',
])('reads %s as the parser of YAML does', (text) => {
  expect(valuesIn(text)).toEqual(valuesIn(`---\n${text}`))
})

it.each([
  ['uses variables more than 10000 times', doubling('')],
  ['its value has more than 4 MiB', doubling('x'.repeat(9_000))],
  ['a range has more than 100000 hosts', '[nodes]\nw-[1:1000000]'],
  ['the inventory has more than 100000 hosts', '[nodes]\nw-[1:60000]\nx-[1:60000]'],
  ['more than 4 MiB, and is not valid JSON', 'a: b\n'.repeat(900_000)],
  ['more than 16 MiB of YAML and INI', '#'.repeat(17_000_000)],
])('refuses: %s', async (why, hosts) => {
  await expect(read({ hosts })).rejects.toThrow(why)
})

it('does not read broken JSON as INI', async () => {
  await expect(read({ 'hosts.json': '// prod\n{\n"nodes": {}\n}' })).rejects.toThrow('line 1 is not valid YAML')
})

it('refuses a file of 1 GB in the folder', async () => {
  const inventory = await folderWith({ hosts: NODES, 'etcd.db': '' })
  await truncate(join(inventory, 'etcd.db'), 1e9)

  await expect(readHosts(sshOptions.parse({ inventory }))).rejects.toThrow(
    'etcd.db, the inventory has more than 80 MiB',
  )
})

it.each([
  [1, 0],
  [120, 3_000],
])('notices edited, new and deleted files among %i old ones after %i ms', async (count, afterMs) => {
  const variables = Object.fromEntries(times(count, (at) => [`host_vars/w-${at + 1}`, 'a: b']))
  const folder = await folderWith({ hosts: NODES, ...variables })
  vi.useFakeTimers({ toFake: ['Date', 'performance'], now: Date.now() + 600_000 })
  const options = sshOptions.parse({ inventory: join(folder, 'hosts') })
  const later = () => {
    vi.advanceTimersByTime(afterMs)
    return readHosts(options)
  }
  expect(new Set([...(await Promise.all([later(), later()])), await later()]).size).toBe(1)

  await writeFile(join(folder, 'host_vars/w-1'), 'ansible_user: core')
  expect(await later()).toMatchObject([{ user: 'core' }])
  await rm(join(folder, 'host_vars/w-1'))
  expect(await later()).toMatchObject([{ user: undefined }])
  await mkdir(join(folder, 'group_vars'))
  await writeFile(join(folder, 'group_vars/all'), 'ansible_port: 2222')
  expect(await later()).toMatchObject([{ port: 2222 }])
})
