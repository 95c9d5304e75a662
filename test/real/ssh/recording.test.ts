import { expect, it } from 'vitest'
import { Recorder } from '../../compatibility/recording/recorder.js'
import { PATIENT } from '../../compatibility/upgrade-bed.js'
import { describeRollout } from '../../support/rollout/describe-rollout.js'
import { aPackage } from '../../support/ssh/example-packages.js'
import { HostsBed } from '../../support/ssh/hosts-bed.js'
import { startWithPackages } from '../../support/ssh/patch-bed.js'

describeRollout('the scenes on hosts', {}, (bed) => {
  const [ssh, record] = [new HostsBed(bed), new Recorder(bed)]

  it('a task that fails, its repair with a reboot, and a plain reboot', async () => {
    const { repository, spec, first, second } = await startWithPackages(ssh, 'apt', aPackage('openssl', 1))
    await repository.publish([aPackage('openssl', 2, { after: 'exit 1' })])
    await record.startWorker()

    await record.rollout('task-fails', spec, 'MachineFailed')
    await record.objects('task-failed', /kind.{5}task/)
    await record.files('unfinished-patch', first)
    await repository.publish([aPackage('openssl', 3, { after: 'touch /run/reboot-required' })])
    await record.rollout('task', spec)
    await record.rollout('reboot-over-ssh', { ...spec, task: undefined, reboot: true, nodes: ['w-1'] })

    expect([first.boots, second.boots]).toEqual([3, 2])
  })

  it('an update of services, and one that is rolled back', async () => {
    await ssh.start({ nodes: ['w-1', 'w-2'] })
    await ssh.release.install({ nodes: { kubelet: { version: '1' } } })
    await record.startWorker()

    await record.rollout('services', ssh.spec(PATIENT))
    await ssh.release.install({
      nodes: { kubelet: { version: '2', health: { command: 'false', precheck: false, timeout: 2 } } },
    })
    await record.rollout('services-restored', ssh.spec(PATIENT), 'MachineFailed')

    expect(await ssh.starts('kubelet')).toEqual([3, 1])
  })
})
