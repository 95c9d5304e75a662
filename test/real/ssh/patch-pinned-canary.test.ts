import { expect, it } from 'vitest'
import { pretendBootTools } from '../../../simulation/hosts/boot-loader.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { addService } from '../../support/ssh/add-service.ts'
import { aKernel, installKernel, releaseOf } from '../../support/ssh/example-kernels.ts'
import { aPackage } from '../../support/ssh/example-packages.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { installPackages } from '../../support/ssh/patch-bed.ts'
import { untilHold } from '../../support/steering/holds.ts'

describeRollout('a host that went back from a kernel', { judgesItself: true }, (bed) => {
  it('is no canary for the next kernel', { timeout: 400_000 }, async () => {
    const ssh = new HostsBed(bed)
    await ssh.start({ nodes: ['w-1', 'w-2', 'w-3'] })
    const { repository, spec, first } = await installPackages(ssh, 'apt', aPackage('zlib', 1))
    const { hosts } = ssh.hosts
    const works = `[ $(cat /run/kernel) != ${releaseOf('apt', 2)} ] && exec sleep infinity`
    await repository.publish(aKernel('apt', 1))
    await Promise.all([bed.startWorker(), ...hosts.map((host) => installKernel(host, 'apt', 9))])
    await first.run(addService('keepalived', works, '[Unit]\nAfter=ssh.service'))
    const staged = { ...spec, stages: [{ nodes: 1, soak: '1s' }, { approval: true }] }
    await repository.publish(aKernel('apt', 2))
    bed.expiresAt = /^verifyHealth.*keepalived/
    expect(await bed.endOf(await bed.start(staged))).toMatchObject({ type: 'VerifyFailed' })
    bed.expiresAt = null
    await pretendBootTools(first)
    await first.run('/var/lib/noderoll/tasks/patch/state/revert-kernel')
    await repository.publish(aKernel('apt', 3))

    const retry = await bed.start(staged)
    const hold = await untilHold(retry, 'approval')

    const kernels = await Promise.all(hosts.map((host) => host.run('uname -r')))
    expect(kernels).toEqual([1, 3, 1].map((kernel) => releaseOf('apt', kernel)))
    expect(JSON.stringify(hold)).toContain('observed w-2 for')
    await retry.cancel()
    await bed.endOf(retry)
  })
})
