import { Readable } from 'node:stream'
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import type { SimulatedHost, SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'
import { tolerantClient } from '../../../src/client/tolerant-client.ts'
import { sshEnvironment } from '../../../src/providers/ssh/environment.ts'
import { SshClient } from '../../../src/providers/ssh/ssh-client.ts'
import { SudoPassword } from '../../../src/providers/ssh/sudo/password.ts'
import { deadline } from '../../support/deadline.ts'
import { CommandBed } from '../../support/rollout/command.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { allowTestPod } from '../../support/rollout/test-pod-role.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'
import { startHosts } from '../../support/ssh/start-hosts.ts'
import { usersSetup } from '../../support/ssh/users-setup.ts'
import { workflowBundle } from '../../support/temporal/bundle.ts'

const SECRET = 'hunter2'
const PASSWORD = `${SECRET} 'ä" $(id) \\n%s`
/** sudo on w-3 asks for no password. */
const NAMES = ['w-1', 'w-2', 'w-3']
/** Each failure leaves a line. */
const PAM = `auth [success=2 default=ignore] pam_unix.so nodelay
auth optional pam_exec.so seteuid quiet log=/srv/failed /bin/true
auth requisite pam_deny.so
auth required pam_permit.so
account required pam_unix.so
session required pam_permit.so
`
/** sudo asks again after a wrong password, and PAM also counts that unanswered question. */
const ONCE = 2

let hosts: SimulatedHosts

beforeAll(async () => {
  hosts = await startHosts(NAMES)
  for (const host of hosts.hosts) {
    await host.run('useradd -m core; cp -r ~root/.ssh ~core/; chown -R core ~core')
    await host.write('/etc/pam.d/sudo', PAM)
    const rule = `core ALL=(ALL) ${host.name === 'w-3' ? 'NOPASSWD:' : ''} ALL`
    await host.write('/etc/sudoers.d/core', `Defaults !fqdn, logfile=/var/log/sudo.log, loglinelen=0\n${rule}\n`, 0o440)
  }
})

beforeEach(async () => {
  for (const host of hosts.hosts) await setPassword(host, PASSWORD)
})

afterAll(() => hosts.close())

async function setPassword(host: SimulatedHost, password: string): Promise<void> {
  await host.write('/srv/password', `core:${password}\n`)
  await host.run('chpasswd -c SHA512 </srv/password && rm /srv/password && : >/srv/failed && : >/var/log/sudo.log')
}

const failedAttempts = (): Promise<number[]> =>
  Promise.all(NAMES.map(async (name) => Number(await hosts.host(name).run('wc -l </srv/failed'))))

const wrongPasswords = (): Promise<string[]> =>
  Promise.all(hosts.hosts.map((host) => host.run("sed -n '/incorrect password attempt/p' /var/log/sudo.log")))

function shellWith(password: string): (name: string, input?: Readable | string) => Promise<string> {
  const client = new SshClient(sshEnvironment(hosts.environment), new SudoPassword(password))
  return (name, input) =>
    client
      .run({ name, address: hosts.host(name).address, user: 'core' }, 'id -u; cat', [], deadline(), input)
      .catch(String)
}

describe('sudo with a password', () => {
  it('gives a script exactly its input, whether sudo asks or not', async () => {
    const run = shellWith(PASSWORD)
    const large = 'line\n'.repeat(100_000)

    for (const name of NAMES) {
      expect(await run(name)).toBe('0\n')
      expect(await run(name, Readable.from([large]))).toBe(`0\n${large}`)
    }
    await hosts.host('w-1').write('/etc/sudoers.d/later', 'core ALL=(ALL) NOPASSWD: ALL\n', 0o440)
    onTestFinished(async () => void (await hosts.host('w-1').run('rm /etc/sudoers.d/later')))
    expect(await run('w-1', 'input')).toBe('0\ninput')
    expect(await failedAttempts()).toEqual([0, 0, 0])
  })

  it('tries a wrong password once, on one host', async () => {
    const run = shellWith('wrong')
    const refusal = expect.stringMatching(/did not accept the password .* 1 incorrect password attempt.* no other host/)

    for (const _ of [1, 2]) expect(await Promise.all(NAMES.map((name) => run(name)))).toEqual([refusal, refusal, '0\n'])

    expect((await failedAttempts()).sort()).toEqual([0, 0, ONCE])
  })

  it('tries it once on a host with another password, and goes on with the others', async () => {
    await setPassword(hosts.host('w-2'), 'another')
    const run = shellWith(PASSWORD)
    await run('w-1')

    for (const said of [...(await Promise.all([run('w-2'), run('w-2')])), await run('w-2')])
      expect(said).toContain('Other hosts accept it')

    expect(await run('w-1')).toBe('0\n')
    expect(await failedAttempts()).toEqual([0, ONCE, 0])
  })

  it('stops using a password that has changed', async () => {
    const run = shellWith(PASSWORD)
    for (const name of NAMES) await run(name)
    for (const host of hosts.hosts) await setPassword(host, 'new')

    for (const name of ['w-1', 'w-2']) expect(await run(name)).toContain('password of user core on w-1')

    expect(await failedAttempts()).toEqual([ONCE, 0, 0])
  })
})

describeRollout('the commands, if sudo needs a password', {}, (bed) => {
  it('read it from a file or ask once, and leave it nowhere', async () => {
    await bed.startCluster({ workers: NAMES.length, kubelets: { leaseRenewMs: 300 } })
    await bed.cluster.kubelets.runOn(hosts.hosts)
    const entries = hosts.hosts.map(({ name, address }) => `Host ${name}\nHostName ${address}\n`).join('')
    const login = `Host *\nUser core\nIdentityFile ${hosts.keyFile}\nUserKnownHostsFile ${hosts.knownHostsFile}`
    const commands = await CommandBed.open({
      ...(await usersSetup(entries + login)),
      KUBECONFIG: bed.target().kubernetes.kubeconfig ?? '',
      TEMPORAL_ADDRESS: bed.address,
      TEMPORAL_NAMESPACE: bed.namespace,
      NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath,
    })
    onTestFinished(() => commands.close())
    const record = '#!/bin/sh\n{ cat; env; ps axeww; } >>/var/log/seen\n'
    const task = await folderWith({
      check: `${record}[ -e /etc/wanted ] && echo current || echo 'outdated: no file'\n`,
      apply: `${record}touch /etc/wanted /run/reboot-required\n`,
    })
    const files = await folderWith({ right: `${PASSWORD}\r\n`, wrong: SECRET })
    const plan = async (...args: string[]): Promise<string> => {
      const { code, stdout, stderr } = await commands.run(['plan', '--task', task, ...args])
      return `${code} ${stdout} ${stderr}`.replace(/\s+/g, ' ')
    }
    await commands.run(['init', '--ssh'])
    await allowTestPod(bed)

    expect(await plan('--local')).toMatch(/^3 .*add --ask-become-pass/)
    expect(await plan('-K')).toMatch(/^2 .*add --local/)
    expect(await plan('--local', '-K')).toMatch(/^2 .*without a terminal/)
    const refused = await plan('--local', '--become-password-file', `${files}/wrong`)
    expect(refused).toMatch(/^3 .*sudo did not accept the password/)
    expect(await plan('--local', '--become-password-file', `${files}/right`)).toMatch(/^0 /)
    const failedBefore = await failedAttempts()
    expect([...failedBefore].sort()).toEqual([0, 0, ONCE])
    const wrongBefore = await wrongPasswords()
    expect(wrongBefore.filter((lines) => lines !== '')).toHaveLength(1)
    const screen = commands.screen(['run', '--task', task, '-K'])
    await screen.shows('Password for sudo')
    screen.type(`${PASSWORD}x\u007f\r`)
    await screen.shows('[y/N]')
    screen.type('y\r')
    expect(await screen.ended, screen.everything().join('\n')).toBe(0)

    expect(hosts.hosts.map(({ boots }) => boots)).toEqual([2, 2, 2])
    expect(await wrongPasswords()).toEqual(wrongBefore)
    // A reboot can leave one question unanswered.
    for (const [at, failed] of (await failedAttempts()).entries())
      expect(failed - (failedBefore[at] ?? 0)).toBeLessThanOrEqual(1)
    expect(refused + screen.bytes).not.toContain(SECRET)
    expect(await commands.runProgram('grep', ['-r', SECRET, '.'])).toMatchObject({ code: 1 })
    for (const host of hosts.hosts) {
      const places = '/var/log/seen /var/log/sudo.log /var/lib/noderoll ~core'
      expect(await host.run(`journalctl -o export | grep -rl ${SECRET} - ${places} || echo $?`)).toBe('1')
    }
    let histories = ''
    for await (const { history } of tolerantClient(bed.client).workflow.list().intoHistories())
      histories += textIn(history)
    expect(histories).toContain('awaitTask')
    expect(histories).toContain(task)
    expect(histories).not.toContain(SECRET)
  })
})

function textIn(value: unknown): string {
  if (value instanceof Uint8Array) return Buffer.from(value).toString()
  return typeof value === 'object' && value !== null ? Object.values(value).map(textIn).join(' ') : String(value)
}
