import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { evictions, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { itBeforeRelease } from '../../support/run/variants.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'

describeRollout('a rollout of services over SSH', { keepsWorker: true }, (bed) => {
  const ssh = new HostsBed(bed)

  async function expectClean(): Promise<void> {
    for (const node of await bed.nodes()) expect([marksOf(node), isCordoned(node)]).toEqual([[], false])
  }

  it('KTRW-09, KTRW-05, KTRW-04 restarts each changed service once, and nothing in a second rollout', async () => {
    await ssh.start({ nodes: ['w-1', 'w-2'] })
    await ssh.release.install({ nodes: { kubelet: { version: '1' }, containerd: { version: '1' } } })
    await bed.startWorker()

    const first = await ssh.roll()
    const second = await ssh.roll()

    expect(first).toMatchObject({ kind: 'completed', result: { done: { count: 2 }, state: 'Running' } })
    expect(second).toMatchObject({ kind: 'completed', result: { done: { count: 0 } } })
    expect(await ssh.startOrder('w-1')).toEqual(['containerd', 'kubelet'])
    expect(await ssh.starts('kubelet')).toEqual([1, 1])
    await expectClean()
  })

  it('KTRW-01 first only copies the files, and later restarts the services without the release', async () => {
    await ssh.start({ nodes: ['w-1', 'w-2'] })
    await ssh.release.install({ nodes: { kubelet: { version: '1' } } })
    await bed.startWorker()

    const prepared = await ssh.roll({ rollout: false })
    const startsAfterPrepare = await ssh.starts('kubelet')
    await ssh.release.remove()
    const { release: _, ...machines } = ssh.spec().machines as Record<string, string>
    const restarted = await ssh.roll({ machines: machines as never })

    expect(prepared).toMatchObject({ kind: 'completed', result: { outcome: 'stored' } })
    expect(startsAfterPrepare).toEqual([0, 0])
    expect(restarted).toMatchObject({ kind: 'completed', result: { done: { count: 2 } } })
    expect(await ssh.starts('kubelet')).toEqual([1, 1])
    await expectClean()
  })

  itBeforeRelease('KTRW-05 restarts a service whose files are new, but whose process is old', async () => {
    await ssh.start({ nodes: ['w-1'] })
    await ssh.release.install({ nodes: { kubelet: { version: '1' } } })
    await bed.startWorker()
    await ssh.roll()
    await ssh.release.install({ nodes: { kubelet: { version: '2' } } })
    // An earlier tool has replaced the program, but has not restarted the service.
    const program = join(ssh.hosts.host('w-1').root, 'usr/local/bin/kubelet')
    await writeFile(`${program}.new`, await readFile(join(ssh.release.folder, 'kubelet')), { mode: 0o755 })
    await ssh.hosts.host('w-1').run('mv /usr/local/bin/kubelet.new /usr/local/bin/kubelet')

    const end = await ssh.roll()

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 1 } } })
    expect(await ssh.starts('kubelet')).toEqual([2])
  })

  itBeforeRelease(
    'KTRW-07 drains a node before a restart of containerd, but not before a restart of the kubelet',
    async () => {
      await ssh.start({ nodes: ['w-1', 'w-2'] })
      await ssh.release.install({ nodes: { containerd: { version: '1' }, kubelet: { version: '1' } } })
      await bed.startWorker()
      await ssh.roll()
      await runWorkload(bed.kube.api, 'Deployment', 'web', { on: { 'kubernetes.io/os': 'linux' }, replicas: 2 })
      const position = await bed.kube.audit.mark()

      await ssh.release.install({ nodes: { containerd: { version: '1' }, kubelet: { version: '2' } } })
      expect(await ssh.roll()).toMatchObject({ kind: 'completed', result: { done: { count: 2 } } })
      const afterKubelet = await evictions(bed.kube, position)
      await ssh.release.install({ nodes: { containerd: { version: '2' }, kubelet: { version: '2' } } })
      expect(await ssh.roll()).toMatchObject({ kind: 'completed', result: { done: { count: 2 } } })

      expect(afterKubelet).toEqual([])
      expect((await evictions(bed.kube, position)).length).toBeGreaterThan(0)
      await expectClean()
    },
  )

  it('K2 restores the old files of a service that does not become healthy, and stops the rollout', async () => {
    await ssh.start({ nodes: ['w-1', 'w-2'] })
    await ssh.release.install({ nodes: { kubelet: { version: '1' } } })
    await bed.startWorker()
    await ssh.roll()

    await ssh.release.install({ nodes: { kubelet: { version: '2', command: '/bin/false' } } })
    const end = await ssh.roll()

    expect(end).toMatchObject({ kind: 'failed', type: 'MachineFailed' })
    expect(end).toMatchObject({ message: expect.stringMatching(/kubelet did not become healthy.*systemd reports/) })
    expect(await ssh.starts('kubelet', ['w-2'])).toEqual([1])
    expect(await ssh.hosts.host('w-1').run('systemctl is-active kubelet; tail -c 1 /usr/local/bin/kubelet')).toBe(
      'active\n1',
    )
    await expectClean()
  })

  itBeforeRelease(
    'updates a host with a long name from an inventory of Kubespray, after it has refused two bad releases',
    async () => {
      await ssh.start({ nodes: ['w-1'] })
      const { folder } = ssh.release
      await ssh.release.write('hosts', `[kube_node]\nw-1.example.test ansible_host=${ssh.hosts.host('w-1').address}`)
      const machines = { provider: 'ssh', inventory: join(folder, 'hosts'), release: folder }
      await bed.startWorker()
      const refusals = async (kubelet: string) => {
        await ssh.release.write('services.yaml', `nodes: { kubelet: ${kubelet} }`)
        return (await (await bed.startType('planRollout', ssh.spec({ machines }))).result()).refusals.join()
      }

      expect(await refusals('{ files: [{ from: absent, to: /x }] }')).toContain('absent does not exist on this worker')
      expect(await refusals('{ version: 1.99.0 }')).toContain('kubelet 1.99 would be newer than an API server')
      await ssh.release.install({ nodes: { kubelet: { version: '1' } } })
      expect(await ssh.roll({ machines })).toMatchObject({ kind: 'completed', result: { done: { count: 1 } } })
      await expectClean()
    },
  )

  itBeforeRelease(
    'K2 confirms an update that an earlier rollout left unconfirmed, so that a rollback returns to it',
    async () => {
      await ssh.start({ nodes: ['w-1'] })
      await ssh.release.install({ nodes: { kubelet: { version: '1' } } })
      await bed.startWorker()
      await ssh.roll()
      const host = ssh.hosts.host('w-1')
      await host.run('touch /var/lib/noderoll/kubelet/unconfirmed')
      await ssh.release.install({ nodes: { kubelet: { version: '2', command: '/bin/false' } } })

      expect(await ssh.roll()).toMatchObject({ kind: 'failed', type: 'MachineFailed' })
      expect(await host.run('systemctl is-active kubelet; tail -c 1 /usr/local/bin/kubelet')).toBe('active\n1')
      await expectClean()
    },
  )

  it('B29, KTRW-06 continues only after an unbroken period of good health checks', async () => {
    const names = ['w-1', 'w-2', 'w-3', 'w-4', 'w-5', 'w-6']
    await ssh.start({ nodes: names })
    // One health check succeeds 1 s after the start. All others fail until 2.5 s after the start.
    const age = '$(( $(date +%s%3N) - $(stat -c %.3Z /run/since | tr -d .) ))'
    const command = `[ ${age} -gt 2500 ] || { [ ${age} -gt 1000 ] && [ ! -e /run/once ] && touch /run/once; }`
    const unit = 'ExecStartPre=/bin/sh -c "touch /run/since"'
    const health = { command, interval: 0.2, period: 1, timeout: 10 }
    await ssh.release.install({ nodes: { kubelet: { version: '1', unit, health } } })
    await bed.startWorker()

    const end = await ssh.roll({}, { serial_nodes: 3 })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 6 } } })
    const startedAt = await Promise.all(names.map((name) => ssh.startedAt('kubelet', name)))
    expect(Math.min(...startedAt.slice(3)) - Math.min(...startedAt)).toBeGreaterThan(3_400)
  })
})
