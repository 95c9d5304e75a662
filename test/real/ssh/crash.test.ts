import { expect, it } from 'vitest'
import { rollWithKills } from '../../faults/rollout/roll-with-kills.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'

const after = (activity: string) => ({ activity, phase: 'after', afterMs: 0 }) as const
const during = (activity: string, afterMs: number) => ({ activity, phase: 'in', afterMs }) as const

/** The steps of a successful rollout that change something, in their order. Worker nodes need no preflight step. */
const POINTS = [
  after('takeLease'),
  after('storeSettings'),
  during('prepareHosts', 50),
  after('chooseNodes'),
  after('cordonNodes'),
  after('drainNode'),
  // Kill the worker process before, during and after the restart of the first service.
  ...[60, 150, 400].map((afterMs) => during('installServices', afterMs)),
  after('confirmServices'),
  after('release'),
]

describeRollout('a rollout of services over SSH during crashes', {}, (bed) => {
  const ssh = new HostsBed(bed)

  it('KTRW-05, CKS-24 restarts each service once, although a worker is killed at each kind of step', async () => {
    const names = ['w-1', 'w-2', 'w-3', 'w-4', 'w-5', 'w-6']
    await ssh.start({ nodes: names })
    await ssh.release.install({ nodes: { containerd: { version: '1' }, kubelet: { version: '1' } } })

    const fired = await rollWithKills(bed, ssh.spec({ machineTimeout: '120s', batchTimeout: '180s' }), POINTS)

    expect(fired).toEqual(POINTS)
    for (const name of names) expect(await ssh.startOrder(name)).toEqual(['containerd', 'kubelet'])
    expect((await bed.nodes()).filter(isCordoned)).toEqual([])
  })

  it('K2, CKS-24 restores the old files, although a worker is killed during the rollback', async () => {
    await ssh.start({ nodes: ['w-1'] })
    await ssh.release.install({ nodes: { kubelet: { version: '1' } } })
    await bed.startWorker()
    await ssh.roll()
    await bed.stopWorker()
    await ssh.release.install({ nodes: { kubelet: { version: '2', command: '/bin/false' } } })

    const ended = bed.endOf(await bed.start(ssh.spec({ machineTimeout: '60s' })))
    const killPoint = { activity: 'revertServices', phase: 'in', afterMs: 100 } as const
    const worker = await bed.startWorkerProcess(bed.namespace, { killPoint })
    await worker.exited()
    await bed.startWorker()

    expect(await ended).toMatchObject({ kind: 'failed', type: 'MachineFailed' })
    const command = 'systemctl is-active kubelet; tail -c 1 /usr/local/bin/kubelet'
    expect(await ssh.hosts.host('w-1').run(command)).toBe('active\n1')
    expect((await bed.nodes()).filter(isCordoned)).toEqual([])
  })
})
