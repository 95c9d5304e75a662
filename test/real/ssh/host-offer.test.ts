import { expect, it } from 'vitest'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { leftOpenBy } from '../../support/open-change/ends.ts'
import { warningsOf } from '../../support/plan-sentences.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf } from '../../support/rollout/jobs.ts'
import type { RolloutEnd } from '../../support/rollout/rollout-end.ts'
import { addService } from '../../support/ssh/add-service.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { OwnTask } from '../../support/ssh/own-task.ts'

describeRollout('the services and mounts of a host', { keepsWorker: true }, (bed) => {
  const ssh = new HostsBed(bed)
  const DONE = { result: { outcome: 'done' } }
  const stop = (text: RegExp): object => ({ type: 'VerifyFailed', message: expect.stringMatching(text) })
  const cordoned = async (): Promise<unknown[]> =>
    (await bed.nodes()).filter(isCordoned).map((one) => one.metadata.name)

  async function start(nodes: string[], setup: string): Promise<void> {
    await ssh.start({ nodes })
    await Promise.all([bed.startWorker(), ...ssh.hosts.hosts.map((host) => host.run(setup))])
  }

  function reboot(more: Partial<RolloutRequest> = {}): Promise<RolloutEnd> {
    const { release: _, ...machines } = ssh.spec().machines
    return bed.roll({ machines, reboot: true, machineTimeout: '150s', ...more })
  }

  async function accept(end: RolloutEnd): Promise<RolloutEnd> {
    const { release: _, ...machines } = ssh.spec().machines
    const request = {
      spec: { ...bed.target(), machines },
      id: leftOpenBy(end)[0]?.failure?.id,
      by: 'ops',
      reason: 'known',
    }
    return bed.endOf(await bed.startType('acceptFailure', request))
  }

  it('CKS-30, CKS-31 stop a task that breaks keepalived at the first host, until a person allows the loss', async () => {
    await start(['w-1', 'w-2'], addService('keepalived', '[ ! -e /etc/wanted ] && exec sleep infinity'))
    const task = await OwnTask.create(ssh, { apply: 'touch /etc/wanted; systemctl restart keepalived' })
    bed.expiresAt = /keepalived.service .* has failed/
    const STOP = stop(
      /keepalived.service ran before the change, but has failed.* add keepalived.service to verify.mayLose/s,
    )

    expect(await task.roll()).toMatchObject(STOP)
    const retry = await task.roll()
    expect([retry, await cordoned(), await task.applied()]).toMatchObject([STOP, ['w-1'], [2, 0]])

    expect(await accept(retry)).toMatchObject({ result: { losses: ['service keepalived.service on w-1'] } })
    expect([await task.roll(), await cordoned()]).toMatchObject([STOP, ['w-2']])
    expect(await task.roll({ verify: { settle: 0, mayLose: ['keepalived.service'] } })).toMatchObject(DONE)
    expect(await cordoned()).toEqual([])
  })

  it('CKS-30 stop a reboot at a oneshot service that fails, after a plan that names a disabled service', async () => {
    const firewall = addService('ufw', 'mkdir /etc/has-run', 'Type=oneshot\nRemainAfterExit=yes')
    await start(
      ['w-1', 'w-2'],
      `${firewall}${addService('exporter', 'exec sleep infinity')}systemctl -q disable exporter`,
    )
    const { release: _, ...machines } = ssh.spec().machines
    const verify = { settle: 0, mayLose: ['exporter.service'] }
    const warned = async (more: Partial<RolloutRequest>): Promise<string[]> =>
      warningsOf(await planOf(bed, bed.spec({ machines, ...more }))).filter((text) => text.includes('reboot'))
    const task = await OwnTask.create(ssh)

    expect(await warned({ reboot: true })).toEqual([
      expect.stringMatching(/^exporter.service runs on w-1, w-2, but .*systemctl enable exporter.service/),
    ])
    expect(await warned({ reboot: true, verify })).toEqual([])
    expect(await warned({ task: { path: task.path, reboot: 'never' } })).toEqual([])

    bed.expiresAt = /ufw.service .* has failed/
    expect(await reboot({ verify })).toMatchObject(stop(/ufw.service ran before the change, but has failed/))
    expect([await cordoned(), ssh.hosts.host('w-2').boots]).toEqual([['w-1'], 1])
  })

  it('CKS-30 stop a reboot at a missing disk, and keep that node cordoned until its repair', async () => {
    const disk = "mkdir /data; echo 'tmpfs /data tmpfs nofail 0 0' >/etc/fstab; mount /data"
    await start(['w-1', 'w-2'], disk)
    await ssh.hosts.host('w-1').run('sed -i s/nofail/nofail,unknown-option/ /etc/fstab')
    bed.expiresAt = /no longer mounted/
    const STOP = stop(/w-1.*\/data is no longer mounted/)

    expect(await reboot()).toMatchObject(STOP)
    const retry = await reboot()
    expect([retry, ssh.hosts.host('w-2').boots]).toMatchObject([STOP, 1])

    expect(await accept(retry)).toMatchObject({ result: { nodes: ['w-1'] } })

    bed.expiresAt = null
    await ssh.hosts.host('w-1').run('sed -i s/,unknown-option// /etc/fstab; mount /data')
    expect([await reboot({ nodes: ['w-1'] }), await cordoned()]).toMatchObject([DONE, []])
  })
})
