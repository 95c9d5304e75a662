import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { cp, readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { cacheFolder, fillOnce } from '../../../scripts/cache.mjs'
import { unpackPackages } from '../../../scripts/programs/host-packages.mjs'
import type { SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'
import { sayCommand } from '../../../src/core/findings/reader.ts'
import type { Rights } from '../../../src/providers/provider.ts'
import { sshEnvironment } from '../../../src/providers/ssh/environment.ts'
import { readHosts } from '../../../src/providers/ssh/inventory.ts'
import { sshOptions } from '../../../src/providers/ssh/options.ts'
import { SshClient } from '../../../src/providers/ssh/ssh-client.ts'
import { deadline } from '../../support/deadline.ts'
import { CommandBed } from '../../support/rollout/command.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'
import { startHosts } from '../../support/ssh/start-hosts.ts'
import { usersSetup } from '../../support/ssh/users-setup.ts'
import { workflowBundle } from '../../support/temporal/bundle.ts'
import { waitUntil } from '../../support/wait.ts'

const run = promisify(execFile)
const WHO = 'printf %s "$(printenv SUDO_USER || echo root)@$(hostname)"'

let hosts: SimulatedHosts
let address: string
let jump: string
let known: string

beforeAll(async () => {
  hosts = await startHosts(['w-1', 'jump'])
  address = hosts.host('w-1').address
  jump = hosts.host('jump').address
  known = await readFile(hosts.knownHostsFile, 'utf8')
  await addUser('core', '/bin/sh')
})
afterAll(() => hosts.close())

function addUser(name: string, shell: string): Promise<string> {
  const sudo = `echo '${name} ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/${name}`
  const keys = `cp -r ~root/.ssh ~${name}/; chown -R ${name} ~${name}`
  return hosts.host('w-1').run(`useradd -m -p x -s ${shell} ${name}; ${keys}; ${sudo}`)
}

/** Returns a function that runs a script on the first host of these options. */
async function shell(options: object, env: object, rights: Rights = 'shared') {
  const [host] = await readHosts(
    sshOptions.parse('inventory' in options ? options : { nodes: [`w-1=${address}`], ...options }),
  )
  if (host === undefined) throw new Error('the options have no host')
  const client = new SshClient(sshEnvironment({ ...env }, rights))
  return (script: string, args: string[] = [], input?: string) => client.run(host, script, args, deadline(), input)
}

const logIn = async (...args: Parameters<typeof shell>): Promise<string> => (await shell(...args))(WHO)
const refusal = (message: RegExp): object => ({ kind: 'refused', message: expect.stringMatching(message) })
const fileWith = async (text: string): Promise<string> => join(await folderWith({ file: text }), 'file')
const worker = (more: object = {}): object => ({ ...hosts.environment, ...more })
const knownAs = async (text: string): Promise<object> => worker({ NODEROLL_SSH_KNOWN_HOSTS: await fileWith(text) })
const keyOf = (of: string): string => new RegExp(`^${of} (.*)`, 'm').exec(known)?.[1] ?? ''

async function newKey(): Promise<string> {
  const file = join(await folderWith({}), 'key')
  await run('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', file])
  return file
}

async function agentWith(keys: readonly string[]): Promise<string> {
  const SSH_AUTH_SOCK = join(await folderWith({}), 'agent')
  const agent = spawn('ssh-agent', ['-D', '-a', SSH_AUTH_SOCK])
  onTestFinished(() => void agent.kill('SIGKILL'))
  await once(agent.stdout, 'data')
  await run('ssh-add', ['-q', ...keys], { env: { PATH: process.env.PATH, SSH_AUTH_SOCK } })
  return SSH_AUTH_SOCK
}

/** Until the end of the test, w-1 accepts connections only from the jump host. */
async function hideHost(): Promise<void> {
  await hosts.host('w-1').run(`echo 'sshd: ALL' > /etc/hosts.deny; echo 'sshd: ${jump}' > /etc/hosts.allow`)
  onTestFinished(async () => void (await hosts.host('w-1').run('rm /etc/hosts.deny /etc/hosts.allow')))
}

async function restrictKey(name: string, restriction: string): Promise<void> {
  const key = await readFile(`${hosts.keyFile}.pub`, 'utf8')
  await hosts.host(name).write('root/.ssh/authorized_keys', `${restriction} ${key}`, 0o600)
  onTestFinished(() => hosts.host(name).write('root/.ssh/authorized_keys', key, 0o600))
}

describe('a command with the rights of its user', () => {
  const files = (): string => `IdentityFile ${hosts.keyFile}\nUserKnownHostsFile ${hosts.knownHostsFile}`

  it('follows the entry for the name of a host, with its address, user and jump host', async () => {
    await hideHost()
    const entries = `Host w-1\nHostName ${address}\nUser core\nProxyJump gate\nHost gate\nHostName ${jump}\nUser root`
    const env = await usersSetup(`${files()}\n${entries}`)

    expect(await logIn({ nodes: ['w-1=unused.invalid'] }, env, 'own')).toBe('core@w-1')
  })

  it('follows the entry for the address, unless the spec names a user', async () => {
    const env = await usersSetup(`${files()}\nHost ${address}\nUser core\nRequestTTY force\nRemoteCommand tmux`)

    expect(await logIn({}, env, 'own')).toBe('core@w-1')
    expect(await logIn({ user: 'root' }, env, 'own')).toBe('root@w-1')
  })

  it('uses the address and the key of an inventory, although its name has an entry', async () => {
    const env = await usersSetup(`UserKnownHostsFile ${hosts.knownHostsFile}\nHost node1\nHostName ${jump}`)
    const line = `node1 ansible_host=${address} ansible_user=core ansible_ssh_private_key_file=${hosts.keyFile}`

    expect(await logIn({ inventory: await fileWith(`[nodes]\n${line}`) }, env, 'own')).toBe('core@w-1')
  })

  it('prints a command that reaches the host as root, through the jump host of the spec', async () => {
    const env = await usersSetup(`IdentityFile ${hosts.keyFile}\nUserKnownHostsFile ${hosts.knownHostsFile}`)
    const host = { name: 'w-1', address, port: 22, user: 'core', jump: { name: jump, address: jump } }

    const words = await new SshClient(sshEnvironment(env, 'own')).commandForPeople(host, deadline())

    // OpenSSH starts itself for the jump host, with the same configuration.
    const { stdout } = await run('sh', ['-c', `${sayCommand([...words, 'id', '-un'])} </dev/null`], { env })
    expect([words.slice(0, 3), stdout.trim()]).toEqual([['ssh', '-J', `root@${jump}`], 'root'])
  })

  it('stays logged in during a pause', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    onTestFinished(() => void vi.useRealTimers())
    const env = await usersSetup(`IdentityFile ${hosts.keyFile}\nUserKnownHostsFile ${hosts.knownHostsFile}`)
    const on = await shell({}, env, 'own')
    const first = await on('echo $SSH_CONNECTION')

    vi.advanceTimersByTime(60_000)

    expect(await on('echo $SSH_CONNECTION')).toBe(first)
  })

  it('logs in with a certificate', async () => {
    const [authority, key] = [await newKey(), await newKey()]
    await run('ssh-keygen', ['-q', '-s', authority, '-I', 'test', '-n', 'root', `${key}.pub`])
    await hosts
      .host('w-1')
      .run(`echo 'cert-authority ${await readFile(`${authority}.pub`)}' >> ~root/.ssh/authorized_keys`)
    const env = await usersSetup(`IdentityFile ${key}\nUserKnownHostsFile ${hosts.knownHostsFile}`)

    expect(await logIn({ user: 'root' }, env, 'own')).toBe('root@w-1')
  })

  it('finds a host key under the name of the host, and asks no question about an unknown one', async () => {
    const byName = `IdentityFile ${hosts.keyFile}\nUserKnownHostsFile ${await fileWith(`w-1 ${keyOf(address)}\n`)}`

    expect(await logIn({ user: 'root' }, await usersSetup(byName), 'own')).toBe('root@w-1')
    await expect(logIn({}, await usersSetup(''), 'own')).rejects.toMatchObject(refusal(/not known; .* run: ssh 10\./))
  })

  it('refuses a configuration that ssh cannot read', async () => {
    await expect(logIn({}, await usersSetup('Typo yes'), 'own')).rejects.toMatchObject(refusal(/option: typo/))
  })

  it('reads no configuration if NODEROLL_SSH_KNOWN_HOSTS is set, as in earlier releases', async () => {
    expect(await logIn({}, worker(await usersSetup('User core')), 'own')).toBe('root@w-1')
  })
})

describe('a shared worker', () => {
  it('reads no configuration, and needs its own file of known hosts', async () => {
    const env = await usersSetup('User core\nProxyCommand false\nStrictHostKeyChecking no')

    expect(await logIn({}, worker(env))).toBe('root@w-1')
    await expect(logIn({}, env)).rejects.toMatchObject(refusal(/NODEROLL_SSH_KNOWN_HOSTS: is missing/))
  })

  it.each([
    ['the name of the host', (key: string) => `W-1 ${key}`],
    ['a pattern', (key: string) => `10.*,!10.0.0.0 ${key}`],
    ['a file from Windows', (key: string) => `\uFEFF${address} ${key}\r\n`],
  ])('KTRW-10 accepts a host key for %s', async (_, line) => {
    expect(await logIn({}, await knownAs(line(keyOf(address))))).toBe('root@w-1')
  })

  it.each([
    ['no entry', () => `other ${keyOf(address)}`, /is not in the file of known hosts/],
    ['another key', () => `${address} ${keyOf(jump)}`, /its host key has changed to SHA256:/],
    ['a key that is revoked under another name', () => `${known}@revoked other ${keyOf(address)}`, /is revoked/],
  ])('KTRW-10 refuses a host with %s', async (_, text, message) => {
    await expect(logIn({}, await knownAs(text()))).rejects.toMatchObject(refusal(message))
  })

  it.each([
    'ansible_host=-oProxyCommand=>MARK',
    "ansible_host='$(touch MARK)'",
    'ansible_host=%d',
    'ansible_user=-oProxyCommand=>MARK',
    "ansible_user='a;touch MARK'",
    `ansible_ssh_common_args='-o ProxyCommand="touch MARK"'`,
    "ansible_ssh_common_args='-J `>MARK`'",
    "ansible_ssh_common_args='-J a;>MARK;@JUMP'",
  ])('runs no program for the inventory with %s', async (variable) => {
    const mark = join(await folderWith({}), 'mark')
    const line = `w-1 ansible_host=${address} ${variable.replace('MARK', mark).replace('JUMP', jump)}`
    const options = { inventory: await fileWith(`[nodes]\n${line}`) }

    await expect(logIn(options, await knownAs(`* ${keyOf(address)}`))).rejects.toMatchObject(
      refusal(/is not valid|noderoll cannot use/),
    )
    expect(existsSync(mark)).toBe(false)
  })

  it('uses a key file as a CI system saves it: readable for all, with CRLF, and without the last line end', async () => {
    const key = await fileWith((await readFile(hosts.keyFile, 'utf8')).trim().replaceAll('\n', '\r\n'))

    expect(await logIn({}, worker({ NODEROLL_SSH_KEY_FILE: key }))).toBe('root@w-1')
  })

  it('ignores the public key of an earlier key beside the key file', async () => {
    const key = await newKey()
    await cp(hosts.keyFile, key)

    expect(await logIn({}, worker({ NODEROLL_SSH_KEY_FILE: key }))).toBe('root@w-1')
  })

  it('prints the command that converts a key of PuTTY', async () => {
    const fill = (folder: string) => unpackPackages(['putty-tools'], folder, console.log)
    const tools = await fillOnce(join(cacheFolder(), 'putty-tools'), fill, console.log)
    const env = { PATH: `${tools}/usr/bin:${process.env.PATH}` }
    const key = join(await folderWith({}), 'my key.ppk')
    await run('puttygen', [hosts.keyFile, '-o', key], { env })

    const error = await logIn({}, worker({ NODEROLL_SSH_KEY_FILE: key })).catch(String)
    const [, command = 'false', converted] = /run: (.*)\. Then set NODEROLL_SSH_KEY_FILE to '(.*)'/.exec(error) ?? []
    await run('sh', ['-c', command], { env })

    expect(await logIn({}, worker({ NODEROLL_SSH_KEY_FILE: converted }))).toBe('root@w-1')
  })

  it.each([
    ['has an unknown host key', 22],
    ['is down', 23],
  ])('connects directly if the bastion of an inventory %s, but never past the jump host of a spec', async (_, port) => {
    const bastion = `[bastion]\nb ansible_host=${jump} ansible_port=${port}`
    const inventory = await fileWith(`[kube_node]\nw-1 ansible_host=${address}\n${bastion}`)
    const env = await knownAs(`${address} ${keyOf(address)}\n[${jump}]:23 ${keyOf(jump)}`)

    expect(await logIn({ inventory }, env)).toBe('root@w-1')
    await expect(logIn({ inventory, jump: `${jump}:${port}` }, env)).rejects.toThrow(jump)
    await hideHost()
    await expect(logIn({ inventory }, env)).rejects.toMatchObject({
      kind: 'unreachable',
      message: expect.stringMatching(/jump host of the inventory: .* Without it: .*machines.jump: none/),
    })
  })

  it('refuses an agent whose right key comes too late, unless a key file chooses it', async () => {
    const others = await Promise.all([1, 2, 3, 4, 5, 6].map(newKey))
    const SSH_AUTH_SOCK = await agentWith([...others, hosts.keyFile])
    const locked = join(await folderWith({}), 'a locked key %d')
    await cp(hosts.keyFile, locked)
    await run('ssh-keygen', ['-q', '-p', '-N', 'a passphrase', '-f', locked])

    await expect(logIn({}, worker({ SSH_AUTH_SOCK, NODEROLL_SSH_KEY_FILE: '' }))).rejects.toMatchObject(
      refusal(/too many wrong keys.*NODEROLL_SSH_KEY_FILE/),
    )
    expect(await logIn({}, worker({ SSH_AUTH_SOCK, NODEROLL_SSH_KEY_FILE: locked }))).toBe('root@w-1')
  })

  it('tries the agent if the host refuses the key file', async () => {
    const env = worker({ SSH_AUTH_SOCK: await agentWith([hosts.keyFile]), NODEROLL_SSH_KEY_FILE: await newKey() })

    expect(await logIn({}, env)).toBe('root@w-1')
  })

  it('uses the ProxyJump of an inventory', async () => {
    await hideHost()
    const variables = `[all:vars]\nansible_ssh_common_args='-o ProxyJump=root@${jump}'`
    const inventory = await fileWith(`[nodes]\nw-1 ansible_host=${address}\n${variables}`)

    expect(await logIn({ inventory }, worker())).toBe('root@w-1')
    await expect(logIn({ inventory, jump: 'none' }, worker())).rejects.toMatchObject({ kind: 'unreachable' })
  })

  it('refuses a jump host that forwards nothing, but waits for a closed port behind it', async () => {
    const closed = logIn({ jump, nodes: [`w-1=${address}:23`] }, await knownAs(`${known}[w-1]:23 ${keyOf(address)}`))
    await expect(closed).rejects.toMatchObject({ kind: 'unreachable', message: expect.stringContaining('refused') })

    await restrictKey('jump', 'no-port-forwarding')
    await expect(logIn({ jump }, worker())).rejects.toMatchObject(refusal(/AllowTcpForwarding/))
  })

  it('names the package if ssh is missing', async () => {
    await expect(logIn({}, worker({ PATH: await folderWith({}) }))).rejects.toMatchObject(refusal(/openssh-client/))
  })
})

describe('a login', () => {
  it('shows the notice of a cloud image that forbids root', async () => {
    await restrictKey('w-1', `command="echo 'Please login as the user ubuntu';exit 142"`)

    await expect(logIn({}, worker())).rejects.toMatchObject(refusal(/as the user ubuntu.*machines\.user/))
  })

  it('passes arguments and input unchanged if the login shell is tcsh', async () => {
    const unpack = (folder: string) => unpackPackages(['tcsh'], folder, console.error)
    const tcsh = join(await fillOnce(join(cacheFolder(), 'hosts-tcsh'), unpack, console.error), 'usr/bin/tcsh')
    await hosts.host('w-1').write('/usr/local/bin/tcsh', await readFile(tcsh), 0o755)
    await addUser('bsd', '/usr/local/bin/tcsh')
    const text = `a!b 'ü' "$HOME" \\\n\`id\`\n`

    expect(await (await shell({ user: 'bsd' }, worker()))('printf %s "$1"; cat', [text], text)).toBe(text + text)
  })

  it('tells a script that ends with code 255 from a lost connection', async () => {
    await expect((await shell({}, worker()))('echo no >&2; exit 255')).rejects.toMatchObject(refusal(/^w-1: no$/))
  })

  it('serves all commands, and is renewed after a power cut', async () => {
    const sh = await shell({}, worker())
    const client = () => sh('echo "$SSH_CLIENT"')
    const [first, ...others] = await Promise.all([client(), client(), client()])
    expect(others).toEqual([first, first])

    await hosts.host('w-1').cutPower()
    await hosts.host('w-1').boot()

    expect(await waitUntil(client, { for: 'a new connection' })).not.toBe(first)
  })

  it('leaves no process and no file after noderoll is killed during a command', async () => {
    const folder = await folderWith({})
    const source = (name: string) => new URL(`../../../src/providers/ssh/${name}.ts`, import.meta.url)
    const host = JSON.stringify({ name: 'w-1', address, jump: { name: 'jump', address: jump } })
    const program = `
      import { sshEnvironment } from '${source('environment')}'
      import { SshClient } from '${source('ssh-client')}'
      await new SshClient(sshEnvironment(process.env)).run(${host}, 'touch /run/begun; sleep 999', [], new AbortController().signal)`
    const env = { ...worker(), PATH: process.env.PATH, TMPDIR: folder }
    const noderoll = spawn(process.execPath, ['--input-type=module', '-e', program], { env })
    const folders = async () => (await readdir(folder)).filter((name) => name.startsWith('noderoll-ssh-'))
    const processes = async () => (await run('ps', ['-eww', '-o', 'args'])).stdout.includes(`${folder}/noderoll-ssh-`)
    await waitUntil(() => hosts.host('w-1').run('ls /run/begun'), { for: 'the command' })
    const modes = await Promise.all(
      (await folders()).map(async (name) => (await stat(join(folder, name))).mode & 0o777),
    )
    expect([modes, await processes()]).toEqual([[0o700, 0o700], true])

    noderoll.kill('SIGKILL')

    await waitUntil(async () => !(await processes()) && (await folders()).length === 0, { for: 'the cleanup' })
  })
})

describeRollout('noderoll run with the SSH configuration of its user', {}, (bed) => {
  it('reboots a host with the spec of init, and without a variable', async () => {
    await bed.startCluster({ workers: 1 })
    const host = hosts.host('w-1')
    await bed.cluster.kubelets.runOn([host])
    const entry = `Host w-1\nHostName ${address}\nUser core\nIdentityFile ${hosts.keyFile}`
    const commands = await CommandBed.open({
      ...(await usersSetup(`${entry}\nUserKnownHostsFile ${hosts.knownHostsFile}`)),
      KUBECONFIG: bed.target().kubernetes.kubeconfig ?? '',
      TEMPORAL_ADDRESS: bed.address,
      TEMPORAL_NAMESPACE: bed.namespace,
      NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath,
    })
    onTestFinished(() => commands.close())
    const { boots } = host

    const init = await commands.run(['init', '--ssh', '--file', '-'])
    await commands.file('rollout.yaml', `${init.stdout}\nverify: { testPod: false }\n`)
    const { code, stderr } = await commands.run(['run', '--file', 'rollout.yaml', '--reboot', '--yes'])

    expect(code, stderr).toBe(0)
    expect(host.boots).toBe(boots + 1)
  })
})
