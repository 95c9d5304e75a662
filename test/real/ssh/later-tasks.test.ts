import { expect, it } from 'vitest'
import { Living } from '../../rollout/living/living.ts'
import { leftOpenBy } from '../../support/open-change/ends.ts'
import { follow, remedyOf } from '../../support/open-change/remedies.ts'
import { addLateBarePod, PODS } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'
import { aPackage } from '../../support/ssh/example-packages.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { OwnTask } from '../../support/ssh/own-task.ts'
import { startWithPackages } from '../../support/ssh/patch-bed.ts'
import { untilHold } from '../../support/steering/holds.ts'

/** For work that leaves no other trace, such as the restart of a service. */
const ONCE_FOR_A_CHANGE = {
  check: 'if [ -f "$NODEROLL_STATE/$NODEROLL_CHANGE" ]; then echo current; else echo "outdated: not restarted"; fi',
  apply: '[ ! -e /etc/fails ]; touch "$NODEROLL_STATE/$NODEROLL_CHANGE"',
}

describeRollout('a task after an unfinished one', { judgesItself: true }, (bed) => {
  const [ops, ssh] = [new Living(bed), new HostsBed(bed)]

  it('gives new versions a canary and an approval, and is done only when each host has them', async () => {
    const { repository, spec } = await startWithPackages(ssh, 'apt', aPackage('openssl', 1))
    await bed.startWorker()
    const installed = () => Promise.all(ssh.hosts.hosts.map((host) => repository.installedOn(host)))
    const patchTo = async (version: number) => {
      await repository.publish([aPackage('openssl', version)])
      const stages = [{ nodes: 1 }, { approval: true }]
      const handle = await ops.begin({ ...spec, stages })
      await ops.untilHold(handle, 'approval')
      const atApproval = await installed()
      const { stage } = await untilHold(handle, 'approval')
      await handle.executeUpdate('approve', { args: [{ stage, by: 'ops' }] })
      return [atApproval, await ops.end(handle)]
    }
    addLateBarePod(bed, 'debug', 'w-2')
    expect(await patchTo(2)).toEqual([['openssl=2', 'openssl=1'], 'DrainRefused'])
    await ops.api.ok('DELETE', `${PODS}/debug`, { gracePeriodSeconds: 0 })

    expect(await patchTo(3), ops.said).toEqual([['openssl=2', 'openssl=3'], 'done'])
    expect(await installed()).toEqual(['openssl=3', 'openssl=3'])
  })

  it.each([
    ['leaves out the finished host', 0, [1, 2]],
    ['repeats the finished host after a month', 30, [2, 2]],
  ])('that remembers the id of its change %s in a retry', async (_, days, applied) => {
    await ssh.start({ nodes: ['w-1', 'w-2'] })
    await bed.startWorker()
    const task = await OwnTask.create(ssh, ONCE_FOR_A_CHANGE)
    await ssh.hosts.host('w-2').run('touch /etc/fails')
    expect(await ops.run(task.spec()), ops.said).toBe('MachineFailed')
    await ssh.hosts.host('w-2').run('rm /etc/fails')
    await ops.letDaysPass(days)

    expect([await ops.run(task.spec()), await task.applied()], ops.said).toEqual(['done', applied])
  })

  it('that remembers the id of its change closes it with a series of limits, and then begins anew', async () => {
    await ssh.start({ nodes: ['w-1', 'w-2', 'w-3'] })
    await bed.startWorker()
    const task = await OwnTask.create(ssh, ONCE_FOR_A_CHANGE)

    for (const _ of ssh.hosts.hosts) await ops.run(task.spec({ limit: 1 }))

    expect([leftOpenBy(ops.last), await task.applied()], ops.said).toEqual([[], [1, 1, 1]])
    expect([await ops.run(task.spec()), await task.applied()], ops.said).toEqual(['done', [2, 2, 2]])
  })

  it('works for a named host beside a failed task, and skips a dead host after one acceptance', async () => {
    await ssh.start({ nodes: ['w-1', 'w-2', 'w-3'] })
    await bed.startWorker()
    const [first, urgent] = [await OwnTask.create(ssh), await OwnTask.create(ssh)]
    const hasFile = (name: string) => ssh.hosts.host(name).run('ls /etc/wanted 2>/dev/null | wc -l').then(Number)
    beforeNth(bed, 'verifyHealth', 1, async () => {
      await ssh.hosts.host('w-1').cutPower()
      await ops.die('w-1')
    })
    bed.expiresAt = /^verifyHealth/
    expect(await ops.run(first.spec()), ops.said).toBe('VerifyFailed')
    bed.expiresAt = null

    expect(await ops.run(urgent.spec({ nodes: ['w-3'] })), ops.said).toBe('done')
    expect([await hasFile('w-2'), await hasFile('w-3'), leftOpenBy(ops.last).length]).toEqual([0, 1, 1])
    expect(await ops.run(first.spec({ nodes: ['w-2'] }))).toBe('SettingsRefused')
    await follow(bed, remedyOf(ops.last, 'accept'), first.spec())

    for (const task of [first, urgent]) {
      await ops.run(task.spec())
      expect(ops.last, ops.said).toMatchObject({ result: { outcome: 'done', skipped: [{ name: 'w-1' }] } })
    }
    expect(await hasFile('w-2')).toBe(1)
  })
})
