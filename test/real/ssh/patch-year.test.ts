import { expect, it, onTestFinished } from 'vitest'
import { DEFAULT_KERNEL } from '../../../simulation/hosts/boot-loader.ts'
import type { ExamplePackage } from '../../../simulation/hosts/packages/package-format.ts'
import { Living } from '../../rollout/living/living.ts'
import { follow, remedyOf } from '../../support/open-change/remedies.ts'
import { untilReadiness } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'
import { aKernel, installKernel, kernelsOn } from '../../support/ssh/example-kernels.ts'
import { aPackage, Barrier } from '../../support/ssh/example-packages.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { installPackages, startWithPackages } from '../../support/ssh/patch-bed.ts'
import { startRepository } from '../../support/ssh/start-repository.ts'

describeRollout('a year with the recipe patch', {}, (bed) => {
  const [ops, ssh] = [new Living(bed), new HostsBed(bed)]

  // After each "done", the judge compares the packages and the running kernels with the repository.
  it('keeps the hosts current in twelve monthly patches', { timeout: 1_200_000 }, async () => {
    await ssh.start({ nodes: ['w-1', 'w-2', 'w-3'] })
    const packages = ['libc6', 'openssl', 'kubelet'].map((name) => aPackage(name, 0))
    const { repository, spec, first, second } = await installPackages(ssh, 'apt', ...packages)
    const { hosts } = ssh.hosts
    const kubernetes = await startRepository(ssh.hosts, 'apt')
    onTestFinished(() => kubernetes.close())
    await kubernetes.publish([aPackage('kubelet', 1)])
    await repository.publish(aKernel('apt', 0))
    for (const host of hosts) {
      await repository.addSignedTo(host, 'example', 'valid')
      await kubernetes.addSignedTo(host, 'kubernetes', 'valid')
      await installKernel(host, 'apt', 4)
    }
    await bed.startWorker()
    const month = async (number: number, ...more: ExamplePackage[]): Promise<void> => {
      if (number > 1) await ops.letDaysPass(30)
      await repository.publish([aPackage('openssl', number), ...more])
    }
    const patch = async (outcome = 'done'): Promise<void> => expect(await ops.run(spec), ops.said).toBe(outcome)
    const rebootsOfPatch = async (): Promise<number[]> => {
      const before = hosts.map(({ boots }) => boots)
      await patch()
      return hosts.map(({ boots }, at) => boots - Number(before[at]))
    }
    const countWith = async (text: string): Promise<number> =>
      (await Promise.all(hosts.map((host) => repository.installedOn(host)))).filter((all) => all.includes(text)).length

    await month(1, ...aKernel('apt', 1))
    expect(await rebootsOfPatch()).toEqual([1, 1, 1])

    await month(2)
    expect(await rebootsOfPatch()).toEqual([0, 0, 0])

    // The operator cancels the run, and does not repeat it.
    const barrier = new Barrier('libc6')
    await month(3, aPackage('libc6', 3, { after: barrier.script }))
    await barrier.close(first)
    const handle = await ops.begin(spec)
    await barrier.reached(first)
    await handle.cancel()
    await barrier.open(first)
    expect([await ops.end(handle), await countWith('openssl=3')], ops.said).toEqual(['canceled', 1])

    await month(4, ...aKernel('apt', 4))
    await patch()

    // A bad package, and its repair.
    await month(5, aPackage('libc6', 5, { after: 'exit 1' }))
    await patch('MachineFailed')
    expect(await countWith('libc6=5')).toBe(1)
    await repository.publish([aPackage('libc6', 6)])
    await patch()

    // An administrator updates one host, and forgets its reboot.
    await month(6, ...aKernel('apt', 6))
    await second.run('apt-mark hold kubelet && apt-get -q update && apt-get -q -y dist-upgrade')
    expect(await rebootsOfPatch()).toEqual([1, 1, 1])

    // The key of Kubernetes expires, and stays expired.
    await month(7)
    for (const host of hosts) await kubernetes.addSignedTo(host, 'kubernetes', 'expired')
    await patch()
    expect(ops.said).toContain('its signing key has expired')

    await month(8)
    await repository.addSignedTo(second, 'example', 'expired')
    await patch('SettingsRefused')
    expect(ops.said).toMatch(/w-2: repository .* key has expired/)
    await repository.addSignedTo(second, 'example', 'valid')
    await patch()

    // One host boots its old kernel. The operator pins it, as the error says.
    await month(9, ...aKernel('apt', 9))
    await first.run(`uname -r >${DEFAULT_KERNEL}`)
    await patch('MachineFailed')
    expect(ops.said).toContain('it runs kernel 6.1.0-6-amd64, but 6.1.0-9-amd64 is installed')
    expect(await countWith('openssl=9')).toBe(1)
    await first.run(/run '(.*?)' on the host/.exec(ops.said)?.[1] ?? 'false')
    await patch('SettingsRefused')
    await follow(bed, remedyOf(ops.last, 'accept'), spec)
    await patch()
    await first.run(`rm ${DEFAULT_KERNEL} /etc/noderoll/pinned-kernel`)

    // A host dies in its patch, and returns two months later.
    await month(10, ...aKernel('apt', 10))
    beforeNth(bed, 'verifyHealth', 1, () => first.cutPower().then(() => ops.die('w-1')))
    bed.expiresAt = /^verifyHealth.*w-1/
    await patch('VerifyFailed')
    bed.expiresAt = null
    bed.breaksOnPurpose('w-1', 'its host has died')
    await follow(bed, remedyOf(ops.last, 'accept'), spec)
    await patch()

    await month(11, ...aKernel('apt', 11))
    await patch()
    expect(ops.last).toMatchObject({ result: { skipped: [{ name: 'w-1' }] } })

    await month(12, ...aKernel('apt', 12))
    bed.cluster.kubelets.script('w-1', { neverReady: false })
    await first.boot()
    await untilReadiness(bed, 'w-1', true)
    await patch()

    expect([await countWith('openssl=12'), await countWith('kubelet=0'), await ops.cordoned()]).toEqual([3, 3, []])
    expect([await kernelsOn(first), await kernelsOn(second)]).toEqual([
      [10, 12],
      [11, 12],
    ])
  })

  it('has a judge who objects to an old package after "done"', async () => {
    const { repository, spec, second } = await startWithPackages(ssh, 'apt', aPackage('openssl', 1))
    await repository.publish([aPackage('openssl', 2)])
    await second.run('apt-mark hold openssl')
    await bed.startWorker()

    expect(await ops.run(spec), ops.said).toBe('done')

    expect((await bed.judge?.verdict())?.message).toContain('done, but w-2 has openssl 1, not 2.')
  })
})
