import { describe, expect, it } from 'vitest'
import { deadline } from '../../support/deadline.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { OneHost } from '../../support/ssh/one-host.ts'

const ID = 'worker/w-1'
const HOOK = '/etc/kernel/postinst.d/unattended-upgrades'
const NEEDRESTART = '/usr/local/bin/needrestart'
const DNF = '/usr/local/bin/needs-restarting'
const ZYPPER = '/usr/local/bin/zypper'
const FLATCAR = '/usr/local/bin/update_engine_client'
const FORGET =
  'rm -rf /etc/kernel/postinst.d /run/reboot-required /usr/{,local/}{,s}bin/{needrestart,needs-restarting,zypper,update_engine_client}'

describe('the reboot of one host', () => {
  const one = new OneHost()

  it.each([
    ['unknown', '/tmp/nothing', ''],
    ['yes', '/run/reboot-required', ''],
    ['no', HOOK, 'touch /var/run/reboot-required'],
    ['yes', NEEDRESTART, 'echo NEEDRESTART-KSTA: 3'],
    ['unknown', NEEDRESTART, 'echo NEEDRESTART-KSTA: 0'],
    ['yes', DNF, 'echo Reboot is required to fully utilize these updates.; exit 1'],
    ['unknown', DNF, 'echo Error: rpmdb open failed; exit 1'],
    ['no', DNF, 'exit 0'],
    ['yes', ZYPPER, 'exit 102'],
    ['yes', FLATCAR, 'echo CURRENT_OP=UPDATE_STATUS_UPDATED_NEED_REBOOT'],
    ['no', FLATCAR, 'echo CURRENT_OP=UPDATE_STATUS_IDLE'],
    ['unknown', FLATCAR, 'exit 1'],
  ])('is required: %s, with %s: %s', async (kind, path, script) => {
    await one.sh(`bash -c '${FORGET}'; printf '#!/bin/sh\\n%s\\n' '${script}' >/tmp/new; install -D /tmp/new ${path}`)

    expect(await one.machines.rebootSignal(ID, deadline())).toMatchObject({ kind })
  })

  it('does not blame needrestart in a container, where it checks no kernel', async () => {
    await one.sh(`bash -c '${FORGET}'`)
    await one.hosts.host('w-1').write(NEEDRESTART, '#!/bin/sh\necho NEEDRESTART-VER: 3.6\n', 0o755)

    const why = expect.not.stringContaining('needrestart')
    expect(await one.machines.rebootSignal(ID, deadline())).toEqual({ kind: 'unknown', why })
  })

  it('does nothing if the host no longer has the boot id', async () => {
    await one.machines.reboot(ID, 'an earlier boot', deadline())

    expect(await one.sh('systemctl is-system-running || :')).toMatch(/starting|running|degraded/)
    expect(one.hosts.host('w-1').boots).toBe(1)
  })
})

describeRollout('a reboot of the hosts that ask for it', { keepsWorker: true }, (bed) => {
  it('leaves the other hosts running, and stops at a host that still asks after its reboot', async () => {
    const ssh = new HostsBed(bed)
    await ssh.start({ nodes: ['w-1', 'w-2', 'w-3'] })
    const { hosts } = ssh
    for (const host of hosts.hosts) {
      await host.run(`bash -c '${FORGET}'`)
      await host.write(HOOK, 'touch /var/run/reboot-required')
    }
    await hosts.host('w-2').run('touch /run/reboot-required')
    await hosts.host('w-3').write(ZYPPER, '#!/bin/sh\nexit 102\n', 0o755)
    await bed.startWorker()
    const nodes = hosts.hosts.map(({ name, address }) => `${name}=${address}`)

    const end = await bed.roll({ machines: { provider: 'ssh', nodes }, reboot: 'ifRequired', machineTimeout: '150s' })

    expect(end).toMatchObject({ type: 'MachineFailed', message: expect.stringContaining('w-3: the host still asks') })
    expect(hosts.hosts.map(({ boots }) => boots)).toEqual([1, 2, 2])
    expect((await bed.nodes()).filter(isCordoned)).toEqual([])
  })
})
