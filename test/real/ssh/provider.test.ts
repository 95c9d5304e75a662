import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { ExampleRelease } from '../../../simulation/hosts/example-release.ts'
import type { SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'
import type { Deadline } from '../../../src/ports/deadline.ts'
import { sshEnvironment } from '../../../src/providers/ssh/environment.ts'
import { SshMachines } from '../../../src/providers/ssh/machines.ts'
import { sshOptions } from '../../../src/providers/ssh/options.ts'
import { SshClient } from '../../../src/providers/ssh/ssh-client.ts'
import { startHosts } from '../../support/ssh/start-hosts.ts'
import { waitUntil } from '../../support/wait.ts'

const ID = 'worker/w-1'
const signal = new AbortController().signal as Deadline

let hosts: SimulatedHosts
let release: ExampleRelease

describe('the provider ssh', () => {
  beforeAll(async () => {
    hosts = await startHosts(['w-1', 'jump'])
    release = await ExampleRelease.create()
  })
  afterEach(() => hosts.host('w-1').run('systemctl stop kubelet; rm -rf /var/lib/noderoll /usr/local/bin/kubelet'))
  afterAll(async () => {
    await hosts.close()
    await release.remove()
  })

  function machines(options: object = {}, environment: object = hosts.environment): SshMachines {
    const nodes = [`w-1=${hosts.host('w-1').address}`]
    return new SshMachines(
      sshOptions.parse({ nodes, release: release.folder, ...options }),
      sshEnvironment({ ...environment }),
    )
  }

  async function prepared(unit = '', options?: object, environment?: object) {
    await release.install({ nodes: { kubelet: { version: '1', unit } } })
    const provider = machines(options, environment)
    await provider.prepare(signal, async () => undefined)
    const [service] = await provider.servicesOf(ID, signal)
    if (service === undefined) throw new Error('the release has no service')
    return { provider, service }
  }

  const starts = async () =>
    Number(await hosts.host('w-1').run("journalctl -q -o cat -u kubelet | grep -c '^Started' || :"))

  it('KTRW-05 restarts a service once, although three attempts ask for it at the same time', async () => {
    const { provider, service } = await prepared()
    const before = await starts()

    await Promise.all([1, 2, 3].map(() => provider.update(ID, service, 'job', signal)))

    expect((await starts()) - before).toBe(1)
    expect(await provider.servicesOf(ID, signal)).toMatchObject([{ behind: [], isOnTrial: true }])
  })

  it('does not know the outcome if the connection is lost, and the update still completes', async () => {
    const host = hosts.host('w-1')
    const { provider, service } = await prepared(
      `ExecStartPre=/bin/sh -c 'touch /run/begun; until test -e /run/go; do sleep 0.1; done'`,
    )
    const before = await starts()

    const lost = expect(provider.update(ID, service, 'job', signal)).rejects.toMatchObject({ kind: 'unreachable' })
    await waitUntil(() => host.run('test -e /run/begun'), { for: 'the start of the service' })
    await host.run('pkill -f "[s]shd: root@notty"')

    await lost
    await host.run('touch /run/go')
    // A request can still get the old connection, until its `ssh` process has ended.
    await waitUntil(() => provider.servicesOf(ID, signal), { for: 'a new connection' })
    await provider.update(ID, service, 'job', signal)
    expect(await provider.servicesOf(ID, signal)).toMatchObject([{ behind: [] }])
    expect((await starts()) - before).toBe(1)
  })

  it('does not know the outcome of a script that was killed', async () => {
    const host = { name: 'w-1', address: hosts.host('w-1').address, port: 22, user: 'root' }

    const killed = new SshClient(sshEnvironment({ ...hosts.environment })).run(host, 'kill -9 $$', [], signal)

    await expect(killed).rejects.toMatchObject({ kind: 'unreachable' })
  })

  it('connects through a jump host, as a user with sudo', async () => {
    const host = hosts.host('w-1')
    await host.run(
      "useradd -m -p x core; cp -r ~/.ssh ~core/; chown -R core ~core; echo 'core ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/core",
    )
    // The host accepts connections only from the jump host.
    const { address } = hosts.host('jump')
    await host.run(`echo 'sshd: ALL' > /etc/hosts.deny; echo 'sshd: ${address}' > /etc/hosts.allow`)
    onTestFinished(() => host.run('rm /etc/hosts.deny /etc/hosts.allow').then(() => undefined))

    const { provider, service } = await prepared('', { user: 'core', jump: `root@${address}` })
    await provider.update(ID, service, 'job', signal)

    expect(await provider.servicesOf(ID, signal)).toMatchObject([{ behind: [] }])
  })

  it('uses the keys of an SSH agent', async () => {
    const run = promisify(execFile)
    const { stdout } = await run('ssh-agent', ['-s'])
    const [, socket = ''] = /SSH_AUTH_SOCK=([^;]+)/.exec(stdout) ?? []
    const [, pid = ''] = /SSH_AGENT_PID=(\d+)/.exec(stdout) ?? []
    await run('ssh-add', ['-q', hosts.keyFile], { env: { ...process.env, SSH_AUTH_SOCK: socket } })
    const { NODEROLL_SSH_KNOWN_HOSTS } = hosts.environment

    const found = (await machines({}, { NODEROLL_SSH_KNOWN_HOSTS, SSH_AUTH_SOCK: socket }).list(signal)).machines
    process.kill(Number(pid))

    expect(found).toMatchObject([{ id: ID, power: 'running' }])
  })

  it('refuses a key that the host does not accept, and says what to check', async () => {
    const other = `${hosts.keyFile}-other`
    await promisify(execFile)('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', other])

    const [found] = (await machines({}, { ...hosts.environment, NODEROLL_SSH_KEY_FILE: other }).list(signal)).machines

    expect(found?.whyUnknown).toMatch(/does not accept the SSH key for user root; check NODEROLL_SSH_KEY_FILE/)
  })
})
