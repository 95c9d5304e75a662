import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { cacheFolder, fillOnce } from '../../../scripts/cache.mjs'
import { unpackPackages } from '../../../scripts/programs/host-packages.mjs'
import { sshEnvironment } from '../../../src/providers/ssh/environment.ts'
import { SshClient } from '../../../src/providers/ssh/ssh-client.ts'
import { deadline } from '../../support/deadline.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { OwnTask } from '../../support/ssh/own-task.ts'
import { usersSetup } from '../../support/ssh/users-setup.ts'

const run = promisify(execFile)
const PATIENT = { batchTimeout: '20m', machineTimeout: '150s', verify: { timeout: '2m', settle: 0 } }

/** The rules of "ufw limit", 8 s before sshd. The simulation itself uses port 22. */
const RULE = 'iptables-legacy -A INPUT -p tcp --dport 2222 -m conntrack --ctstate NEW -m recent'
const LIMITED_SSHD = `[Unit]
After=ssh.service
[Service]
ExecStartPre=/bin/sh -ec '${RULE} --set; ${RULE} --update --seconds 30 --hitcount 6 -j REJECT; sleep 8'
ExecStart=/usr/sbin/sshd -D -p 2222
[Install]
WantedBy=multi-user.target
`

describeRollout('hosts with a usual hardening', {}, (bed) => {
  async function oneHost() {
    const ssh = new HostsBed(bed)
    await ssh.start({ nodes: ['w-1'] })
    return { ssh, host: ssh.hosts.host('w-1') }
  }

  it('reboots a host whose firewall limits new SSH connections', async () => {
    const { ssh, host } = await oneHost()
    const unpack = (folder: string) => unpackPackages(['iptables'], folder, console.error)
    const iptables = await fillOnce(join(cacheFolder(), 'iptables'), unpack, console.error)
    await run('cp', ['-a', `${iptables}/usr/.`, `${host.root}/usr/`])
    await host.write('etc/systemd/system/limited.service', LIMITED_SSHD)
    await host.run('systemctl daemon-reload; systemctl enable --now limited')
    await run('sed', ['-i', `s/^${host.address}/[&]:2222/`, ssh.hosts.knownHostsFile])
    await bed.startWorker()
    const nodes = [`w-1=${host.address}:2222`]

    const end = await bed.roll({ ...PATIENT, reboot: true, machines: { provider: 'ssh', nodes } })

    expect(end).toMatchObject({ kind: 'completed' })
    expect(await host.run('iptables-legacy -nL INPUT')).toContain('REJECT')
  }, 240_000)

  it('keeps waiting for apply while sudo fails for three seconds', async () => {
    const { ssh, host } = await oneHost()
    await host.run('useradd -m -p x core; cp -r ~root/.ssh ~core/; chown -R core ~core')
    await host.run("echo 'core ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/core")
    const apply = 'sleep 3; mv /etc/sudoers.d/core /etc; sleep 3; mv /etc/core /etc/sudoers.d; touch /etc/wanted'
    const spec = (await OwnTask.create(ssh, { apply })).spec(PATIENT)
    await bed.startWorker()

    const end = await bed.endOf(await bed.start({ ...spec, machines: { ...spec.machines, user: 'core' } }))

    expect(end).toMatchObject({ kind: 'completed' })
    expect((await bed.node('w-1')).spec.unschedulable).toBeFalsy()
  })

  it('logs in from an account without a shell, through a proxy that needs 11 s', async () => {
    const { hosts } = (await oneHost()).ssh
    const { address } = hosts.host('w-1')
    const env = await usersSetup(`IdentityFile ${hosts.keyFile}
UserKnownHostsFile ${hosts.knownHostsFile}
ProxyCommand sh -c 'sleep 11; exec ssh -o ProxyCommand=none -W %h:%p %h'`)
    const client = new SshClient(sshEnvironment({ ...env, SHELL: '/usr/sbin/nologin' }, 'own'))

    expect(await client.run({ name: 'w-1', address }, 'hostname', [], deadline())).toBe('w-1\n')
  })
})
