import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'

const EXAMPLE = new URL('../../../examples/containerd-config/task/', import.meta.url)
const SOCKET = '/run/containerd/example.sock'

describeRollout('the example of an own task', {}, (bed) => {
  it('refuses a bad file, and restarts a real containerd once with a good one', async () => {
    const ssh = new HostsBed(bed)
    await ssh.start({ nodes: ['w-1'] })
    const host = ssh.hosts.host('w-1')
    const program = (name: string) => readFile(new URL(name, EXAMPLE), 'utf8')
    const task = await folderWith({ check: await program('check'), apply: await program('apply'), 'config.toml': '[' })
    await bed.startWorker()
    const machines = { provider: 'ssh', nodes: [`w-1=${host.address}`] }
    const roll = () => bed.roll({ machines, task: { path: task, reboot: 'never' }, machineTimeout: '120s' })

    expect(await roll()).toMatchObject({ kind: 'failed', message: expect.stringContaining('cannot read config.toml') })

    await writeFile(join(task, 'config.toml'), `version = 2\n[grpc]\naddress = "${SOCKET}"\n`)
    for (const _ of ['rollout', 'rerun']) expect(await roll()).toMatchObject({ result: { outcome: 'done' } })

    expect(await host.run(`ctr --address ${SOCKET} version`)).toContain('Server:')
    expect(await ssh.starts('containerd')).toEqual([1])
    expect((await bed.nodes()).filter(isCordoned)).toEqual([])
  })
})
