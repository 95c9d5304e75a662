import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { SimulatedHosts } from '../../simulation/hosts/simulated-hosts.ts'
import { startHosts } from '../support/ssh/start-hosts.ts'

let hosts: SimulatedHosts

beforeAll(async () => {
  hosts = await startHosts(['a', 'b'])
})

afterAll(() => hosts.close())

it('a simulated host does not see the control groups of another host', async () => {
  await hosts.host('a').run('systemd-run --unit=only-on-a sleep 600')

  const list = 'ls /sys/fs/cgroup/system.slice'
  expect(await hosts.host('a').run(list)).toContain('only-on-a.service')
  expect(await hosts.host('b').run(list)).not.toContain('only-on-a.service')
})

it('a simulated host can write only the kernel settings of its own network, and has no route out', async () => {
  const host = hosts.host('a')

  expect(await host.run('find /proc/sys -type f -writable | cut -d/ -f4 | sort -u')).toBe('net')
  expect(await host.run('ip route show default')).toBe('')
})

it('a simulated host keeps its files after a shutdown, but not its boot id or its routes', async () => {
  const host = hosts.host('b')
  const readBootId = () => host.run('cat /proc/sys/kernel/random/boot_id')
  const oldBootId = await readBootId()
  await host.run('echo kept > /etc/note && ip route add blackhole 192.0.2.0/24')

  await host.shutDown()
  await host.boot()

  expect(await host.run('cat /etc/note; ip route show type blackhole')).toBe('kept')
  expect(await readBootId()).not.toBe(oldBootId)
})

it('simulated hosts leave no control group and no network behind', async () => {
  const others = await startHosts(['c'])
  const id = `${others.bridge}1`
  const parent = (await readFile(join(others.folder, 'cgroups'), 'utf8')).trim()
  const paths = [join(parent, id), `/run/netns/${id}`, `/sys/class/net/${others.bridge}`]
  const before = paths.filter(existsSync)

  await others.close()

  expect(before).toEqual(paths)
  expect(paths.filter(existsSync)).toEqual([])
})
