// VMs on the simulated Hetzner Cloud that are also test hosts, so that both specs of `init` reach them. It needs root.
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { outputOf } from '../archive/unpacked-archive.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'
import { commandsFor } from '../rollout/run-commands.ts'
import { startHosts } from '../ssh/start-hosts.ts'
import { usersSetup } from '../ssh/users-setup.ts'
import { withControlNodes } from './first-user.ts'
import { startOnHetzner } from './layout.ts'

const SHORT_WAITS = { verify: { settle: 0, timeout: '90s' }, workloads: { recovery: 'ignore' } }
const PATCHED = '/etc/patched'

/** `sizes` names the nodes c-1, c-2, … and w-1, w-2, …. */
export async function ownerOfBothSpecs(bed: RolloutBed, sizes: Readonly<Record<string, string>>) {
  const hosts = await startHosts(Object.keys(sizes))
  onTestFinished(() => hosts.close())
  const layout = hosts.hosts.map(({ name, address }) => [name, { ip: address, offering: sizes[name] }])
  const platform = await startOnHetzner(bed, Object.fromEntries(layout))
  await bed.cluster.kubelets.runOn(hosts.hosts)
  let switching: Promise<unknown> = Promise.resolve()
  bed.cluster.cloud.machineChanges.subscribe(({ name, power }) => {
    const host = hosts.host(name)
    switching = switching.then(async () => (power === 'running' ? host.isOn || host.boot() : host.cutPower()))
  })
  const login = await usersSetup(`User root\nIdentityFile ${hosts.keyFile}\nUserKnownHostsFile ${hosts.knownHostsFile}`)
  const commands = await commandsFor(
    {},
    { ...platform.env, ...login, KUBECONFIG: await bed.kube.kubeconfigFile('admin') },
  )
  await mkdir(join(commands.folder, 'task'))
  await commands.file('task/check', `#!/bin/sh\n[ -e ${PATCHED} ] && echo current || echo 'outdated: 1 update'\n`)
  await commands.file('task/apply', `#!/bin/sh\ntouch ${PATCHED}\n`)

  const run = async (spec: object, command: string) => {
    await commands.file('rollout.yaml', { ...spec, ...SHORT_WAITS, etcd: bed.target().etcd })
    return commands.run([command, '--yes'])
  }
  const init = async (...flags: string[]) => outputOf(await commands.run(['init', ...flags, '--file', '-']))
  return {
    run,
    /** With the pool of the control nodes, and one size replaced. */
    specWith: async (from: string, to: string) => parse(withControlNodes(await init()).replaceAll(from, to)),
    sizes: async () => Object.values(await platform.states()).map((state) => state.replace('running ', '')),
    /** A small task stands for the updates of a month. Returns the number of hosts that have got it. */
    async patch(): Promise<number> {
      for (const host of hosts.hosts) await host.run(`rm -f ${PATCHED}`)
      outputOf(await run({ ...parse(await init('--ssh')), task: { path: './task', reboot: 'never' } }, 'run'))
      const found = await Promise.all(hosts.hosts.map((host) => host.run(`ls ${PATCHED} 2>/dev/null || :`)))
      return found.filter((text) => text.includes(PATCHED)).length
    },
  }
}
