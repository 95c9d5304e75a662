import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { ensureVm } from '../../../scripts/programs/vm/vm.mjs'
import { sayCommand } from '../../../src/core/findings/reader.ts'
import { remediesOf } from '../../support/open-change/remedies.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { waitsWhere } from '../../support/rollout/pod-faults.ts'
import { aPackage } from '../../support/ssh/example-packages.ts'
import { RealVm } from '../../support/ssh/real-vm.ts'
import { startHosts } from '../../support/ssh/start-hosts.ts'
import { startRepository } from '../../support/ssh/start-repository.ts'
import { usersSetup } from '../../support/ssh/users-setup.ts'

/** An emulated machine needs about four minutes for a case, and more on a busy computer. */
const SLOW = { timeout: 1_800_000 }
const LIMITS = { machineTimeout: '10m', batchTimeout: '25m', preflight: { timeout: '5m' }, releaseTimeout: '5m' }
const NEWEST_KERNEL = 'linux-version list | linux-version sort | tail -n 1'

describeRollout('the recipe patch on a VM with GRUB and a real kernel update', {}, (bed) => {
  beforeAll(() => ensureVm(), SLOW.timeout)

  /** w-1 is the VM. w-2 is a light host with one update, which shows whether the rollout has gone on. */
  async function start() {
    const hosts = await startHosts(['w-2'])
    onTestFinished(() => hosts.close())
    const second = hosts.host('w-2')
    const [vm, repository] = await Promise.all([RealVm.start(hosts), startRepository(hosts, 'apt')])
    onTestFinished(() => repository.close())
    await repository.publish([aPackage('openssl', 1)])
    await repository.installOn(second, ['openssl'])
    await repository.publish([aPackage('openssl', 2)])
    await bed.startCluster({ workers: 2, kubelets: { leaseRenewMs: 2_000 } })
    await bed.cluster.kubelets.runOn([vm, second])
    Object.assign(process.env, hosts.environment)
    await bed.startWorker()
    const machines = { provider: 'ssh', nodes: [vm.entry, `w-2=${second.address}`] }
    return {
      vm,
      hosts,
      patch: () => bed.roll({ machines, task: 'patch', verify: { timeout: '5m', settle: 0 }, ...LIMITS }),
      onSecond: () => repository.installedOn(second),
    }
  }

  it('boots the new kernel', SLOW, async () => {
    const { vm, patch, onSecond } = await start()
    const old = await vm.run(NEWEST_KERNEL)

    const end = await patch()

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', account: { total: 2, changed: 2 } } })
    const newest = await vm.run(NEWEST_KERNEL)
    expect(newest).not.toBe(old)
    expect(vm.kernels).toEqual([old, newest])
    expect(await vm.run('dpkg --audit')).toBe('')
    expect(await onSecond()).toBe('openssl=2')
    expect((await bed.nodes()).map(isCordoned)).toEqual([false, false])
  })

  it('boots the old kernel by the printed command, and the new one after the end of its pin', SLOW, async () => {
    const { vm, hosts, patch } = await start()
    const old = await vm.run(NEWEST_KERNEL)
    const breaking = vm.booted.subscribe(() =>
      bed.cluster.kubelets.script('w-1', { neverReady: vm.kernels.at(-1) !== old }),
    )
    bed.expiresAt = waitsWhere((wait) => /^verifyHealth.*not ready/.test(wait) && vm.kernels.length === 2)

    const stop = await patch()

    bed.expiresAt = null
    const newest = await vm.run(NEWEST_KERNEL)
    expect(stop).toMatchObject({
      result: { openChanges: [{ failure: { hosts: [{ effect: { kernel: { from: old, to: newest } } }] } }] },
    })
    const { command = [] } = remediesOf(stop).find(({ text }) => text.includes('old kernel')) ?? {}
    const login = await usersSetup(`IdentityFile ${hosts.keyFile}\nUserKnownHostsFile ${hosts.knownHostsFile}`)
    await promisify(execFile)('sh', ['-c', `${sayCommand(command)} </dev/null`], { env: login })
    expect(await patch()).toMatchObject({ result: { outcome: 'done' } })
    expect(vm.kernels).toEqual([old, newest, old])

    breaking()
    await vm.run('rm /etc/noderoll/pinned-kernel')
    expect(await patch()).toMatchObject({ result: { outcome: 'done' } })
    expect(vm.kernels).toEqual([old, newest, old, newest])
  })

  it('stops at a host that boots its old kernel again', SLOW, async () => {
    const { vm, patch, onSecond } = await start()
    const old = await vm.run(NEWEST_KERNEL)
    await vm.run(`echo 'GRUB_DEFAULT="1>Debian GNU/Linux, with Linux ${old}"' >/etc/default/grub.d/old.cfg`)

    const end = await patch()

    const message = expect.stringContaining(`runs kernel ${old}, but ${await vm.run(NEWEST_KERNEL)} is installed`)
    expect(end).toMatchObject({ kind: 'failed', message, result: { account: { changed: 0, outOfDate: 2 } } })
    expect(vm.kernels).toEqual([old, old])
    expect(await onSecond()).toBe('openssl=1')
    // The node works with its old kernel, so it returns to service.
    expect((await bed.nodes()).map(isCordoned)).toEqual([false, false])
  })
})
