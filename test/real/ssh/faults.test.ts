import { expect, it } from 'vitest'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { itBeforeRelease } from '../../support/run/variants.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('a rollout of services over SSH with faults', { keepsWorker: true }, (bed) => {
  const ssh = new HostsBed(bed)

  async function expectClean(): Promise<void> {
    for (const node of await bed.nodes()) expect([marksOf(node), isCordoned(node)]).toEqual([[], false])
  }

  /** Starts two hosts that run version 1 of the kubelet, and a release with version 2. */
  async function start(): Promise<void> {
    await ssh.start({ nodes: ['w-1', 'w-2'] })
    await ssh.release.install({ nodes: { kubelet: { version: '1' } } })
    await bed.startWorker()
    expect(await ssh.roll()).toMatchObject({ kind: 'completed', result: { done: { count: 2 } } })
    await ssh.release.install({ nodes: { kubelet: { version: '2' } } })
  }

  it('KTRW-03, KTRW-10 restarts nothing if one host is off, and names this host', async () => {
    await start()
    await ssh.hosts.host('w-2').cutPower()

    const end = await ssh.roll({ machineTimeout: '1s' })

    expect(end).toMatchObject({ kind: 'failed', message: expect.stringMatching(/could not connect to w-2 \(.*:22\)/) })
    expect(await ssh.starts('kubelet', ['w-1'])).toEqual([1])
    await expectClean()
  })

  it('KTRW-10 refuses a host whose host key has changed', async () => {
    await start()
    await ssh.hosts.host('w-2').changeHostKey()

    const end = await ssh.roll()

    expect(end).toMatchObject({ kind: 'failed', message: expect.stringMatching(/w-2 .*: its host key has changed/) })
    expect(await ssh.starts('kubelet', ['w-1'])).toEqual([1])
    await expectClean()
  })

  itBeforeRelease('KTRW-10 restarts nothing if the disk of a host is full', async () => {
    await start()
    await ssh.hosts.host('w-2').run('mount -t tmpfs -o size=16k tmpfs /var/lib/noderoll')

    const end = await ssh.roll()

    expect(end).toMatchObject({ kind: 'failed', message: expect.stringMatching(/w-2: .*No space left on device/) })
    expect(await ssh.starts('kubelet')).toEqual([1, 1])
    await expectClean()
  })

  itBeforeRelease('K3 finishes the update of a host that loses its power during the restart', async () => {
    await start()
    const ready = '/var/lib/ready'
    await ssh.release.install({
      nodes: { kubelet: { version: '3', health: { command: `test -e ${ready}`, timeout: 20, precheck: false } } },
    })
    const [first, second] = ssh.hosts.hosts
    await second?.run(`touch ${ready}`)

    const rollout = await bed.start(ssh.spec())
    await waitUntil(async () => (await ssh.starts('kubelet', ['w-1']))[0] === 2, {
      for: 'the restart of the kubelet',
      timeoutMs: 180_000,
    })
    await first?.cutPower()
    await first?.boot()
    await first?.run(`touch ${ready}`)
    const end = await bed.endOf(rollout)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 2 } } })
    for (const host of ssh.hosts.hosts)
      expect(await host.run('systemctl is-active kubelet; tail -c 1 /usr/local/bin/kubelet')).toBe('active\n3')
    await expectClean()
  })

  itBeforeRelease(
    'K2 restores the old files of a service that a terminated rollout has updated, but not verified',
    async () => {
      await start()
      const health = { command: 'test "$(tail -c 1 /usr/local/bin/kubelet)" = 1', timeout: 4 }
      await ssh.release.install({ nodes: { kubelet: { version: '3', health } } })
      const terminated = await bed.start(ssh.spec())
      await waitUntil(async () => (await ssh.starts('kubelet', ['w-1']))[0] === 2, {
        for: 'the restart of the kubelet',
      })
      await terminated.terminate()

      const end = await ssh.roll()

      expect(end).toMatchObject({ kind: 'failed', type: 'MachineFailed' })
      const [host] = ssh.hosts.hosts
      expect(await host?.run('systemctl is-active kubelet; tail -c 1 /usr/local/bin/kubelet')).toBe('active\n1')
      await expectClean()
    },
  )
})
