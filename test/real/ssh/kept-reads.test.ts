import { expect, it } from 'vitest'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { startLocalWorker } from '../../support/rollout/local-worker.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'

describeRollout('a release of services whose hosts change after their read', {}, (bed) => {
  const ssh = new HostsBed(bed)

  async function start(): Promise<void> {
    await ssh.start({ nodes: ['w-1', 'w-2', 'w-3'] })
    await ssh.release.install({ nodes: { kubelet: { version: '1' } } })
    await bed.startWorker()
  }

  it('KTRW-05 restarts each service once with two workers', async () => {
    await start()
    const second = await startLocalWorker({ address: bed.address, namespace: bed.namespace, taskQueue: bed.taskQueue })

    const end = await ssh.roll({ overrideMaxUnavailable: 2 }).finally(() => second.stop())

    expect(end).toMatchObject({ kind: 'completed', result: { account: { changed: 3 } } })
    expect(await ssh.starts('kubelet')).toEqual([1, 1, 1])
  })

  it('repairs a file that another tool has changed, and passes a host that loses its power', async () => {
    await start()
    await ssh.roll()
    await ssh.hosts.host('w-2').run('chmod 700 /usr/local/bin/kubelet')
    bed.beforeStep = async (step, { node }) => {
      if (step !== 'installServices' || node?.node !== 'w-2') return
      await ssh.hosts.host('w-1').run('chmod 700 /usr/local/bin/kubelet')
      await ssh.hosts.host('w-3').cutPower()
    }

    const end = await ssh.roll({ nodes: ['w-1', 'w-2'], preflight: { tolerateUnready: 1 } })

    expect(end).toMatchObject({ kind: 'completed', result: { account: { changed: 2, notChecked: 1 } } })
    expect(await ssh.hosts.host('w-1').run('stat -c %a /usr/local/bin/kubelet')).toBe('755')
  })
})
