import { expect, it } from 'vitest'
import { DEFAULT_KERNEL } from '../../../simulation/hosts/boot-loader.ts'
import { Recorder } from '../../compatibility/recording/recorder.ts'
import { PATIENT } from '../../compatibility/upgrade-bed.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { aKernel, installKernel, kernelsOn } from '../../support/ssh/example-kernels.ts'
import { aPackage } from '../../support/ssh/example-packages.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { startWithPackages } from '../../support/ssh/patch-bed.ts'

describeRollout('the scenes on hosts', {}, (bed) => {
  const [ssh, record] = [new HostsBed(bed), new Recorder(bed)]

  it('a task that fails, its repair with a reboot, and a plain reboot', async () => {
    const { repository, spec, first, second } = await startWithPackages(ssh, 'apt', aPackage('openssl', 1))
    await repository.publish(aKernel('apt', 1))
    await Promise.all([first, second].map((host) => installKernel(host, 'apt', 4)))
    await repository.publish([aPackage('openssl', 2, { after: 'exit 1' })])
    await record.startWorker()

    await record.rollout('task-fails', spec, 'MachineFailed')
    await record.objects('task-failed', /kind.{5}task/)
    await record.objects('offer-of-a-host', /waysBack.*host.{3}\{.{2}bootId/)
    await record.files('unfinished-patch', first, /effect\/before/)
    await repository.publish([aPackage('openssl', 3, { after: 'touch /run/reboot-required' })])
    await record.rollout('task', spec)
    await record.objects('patched', /lastPatch.*renewTime/)
    await record.rollout('reboot-over-ssh', { ...spec, task: undefined, reboot: true, nodes: ['w-1'] })

    expect([first.boots, second.boots]).toEqual([4, 3])
  })

  it('a patch of a host with a pinned kernel', async () => {
    const { repository, spec, first } = await startWithPackages(ssh, 'apt', aPackage('openssl', 1))
    await repository.publish(aKernel('apt', 1))
    await installKernel(first, 'apt', 4)
    await first.run(`mkdir -p /etc/noderoll; uname -r | tee ${DEFAULT_KERNEL} >/etc/noderoll/pinned-kernel`)
    await repository.publish([aPackage('openssl', 2), ...aKernel('apt', 2)])
    await record.startWorker()

    await record.rollout('pinned-kernel', spec)
    await record.files('pinned-kernel', first, /pinned-kernel.*effect\/after/)

    expect(await kernelsOn(first)).toEqual([1])
  })

  it('a trial that passes over a host with a pinned kernel', async () => {
    const { repository, spec, first, second } = await startWithPackages(ssh, 'apt', aPackage('openssl', 1))
    await repository.publish(aKernel('apt', 1))
    await Promise.all([first, second].map((host) => installKernel(host, 'apt', 4)))
    await first.run(`mkdir -p /etc/noderoll; uname -r | tee ${DEFAULT_KERNEL} >/etc/noderoll/pinned-kernel`)
    await repository.publish([aPackage('openssl', 2), ...aKernel('apt', 2)])
    await record.startWorker()

    await record.rollout('old-kernels', { ...spec, limit: 1 })
    await record.objects('old-kernels', /oldKernels/)

    expect([await kernelsOn(first), await kernelsOn(second)]).toEqual([[1], [1, 2]])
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
