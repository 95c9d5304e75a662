import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'
import { followFile } from '../../support/ssh/follow-file.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { BAD, copyTask, installK3s, NEW, OLD } from '../../support/ssh/k3s-stand-in.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('the example for k3s', {}, (bed) => {
  it('stops at the first of two agents, takes it back, and upgrades both without a reboot', async () => {
    const ssh = new HostsBed(bed)
    await ssh.start({ nodes: ['w-1', 'w-2'] })
    const { hosts } = ssh.hosts
    const path = await folderWith({})
    await copyTask(ssh.hosts, path)
    for (const host of hosts) await installK3s(host, 'agent')
    const running = (): Promise<string[]> => Promise.all(hosts.map((host) => host.run('cat /srv/running')))
    followFile(hosts, '/srv/running', (name, kubeletVersion) => bed.cluster.kubelets.script(name, { kubeletVersion }))
    await waitUntil(async () => (await bed.nodes()).every((node) => JSON.stringify(node).includes(OLD)), { for: OLD })
    await bed.startWorker()
    const machines = { provider: 'ssh', nodes: hosts.map(({ name, address }) => `${name}=${address}`) }
    const roll = (kubernetesVersion: string, more: object = {}) =>
      bed.roll({ machines, task: { path, kubernetesVersion, reboot: 'never' }, machineTimeout: '120s', ...more })
    const done = { result: { outcome: 'done' } }

    expect(await roll(BAD)).toMatchObject({ kind: 'failed', message: expect.stringContaining('w-1') })
    // As after a start that has failed later.
    await hosts[0]?.run(`echo v${BAD} >/srv/running`)
    await waitUntil(async () => JSON.stringify(await bed.node('w-1')).includes(`"v${BAD}"`), { for: BAD })
    await writeFile(join(path, 'releases'), 'file:///nowhere\n')
    expect(await roll(OLD, { nodes: ['w-1'] })).toMatchObject(done)
    expect([await running(), (await bed.nodes()).filter(isCordoned)]).toEqual([[`v${OLD}`, `v${OLD}`], []])

    await copyTask(ssh.hosts, path)
    for (const host of hosts) await host.run('touch /run/reboot-required')
    expect(await roll(NEW)).toMatchObject(done)

    expect([await running(), hosts.map(({ boots }) => boots)]).toEqual([
      [`v${NEW}`, `v${NEW}`],
      [1, 1],
    ])
  })
})
