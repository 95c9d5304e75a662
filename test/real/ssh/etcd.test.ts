import { once } from 'node:events'
import { appendFile, copyFile, readFile } from 'node:fs/promises'
import { type AddressInfo, connect, createServer } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { ensureControlPlane } from '../../../scripts/programs/control-plane.mjs'
import type { SimulatedHost, SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'
import { whyDown, whyNoQuorum } from '../../../src/core/cluster/quorum.ts'
import type { EtcdMember } from '../../../src/core/model/etcd.ts'
import type { NodeRecord } from '../../../src/core/model/node.ts'
import { leaderIn } from '../../../src/core/safety/etcd-view.ts'
import type { Cluster } from '../../../src/ports/cluster.ts'
import type { ControlPlane } from '../../../src/ports/etcd.ts'
import { PROVIDERS } from '../../../src/providers/table.ts'
import { aNode } from '../../support/builders.ts'
import { deadline } from '../../support/deadline.ts'
import { selfSigned } from '../../support/kubernetes/certificates.ts'
import { startHosts } from '../../support/ssh/start-hosts.ts'
import { waitUntil } from '../../support/wait.ts'

const NAMES = ['cp-1', 'cp-2', 'cp-3']
const PKI = '/etc/pki-test'
const TLS = { 'cert-file': `${PKI}/etcd.crt`, 'key-file': `${PKI}/etcd.key`, 'trusted-ca-file': `${PKI}/etcd.crt` }
const PATIENT = { timeoutMs: 120_000 }

let hosts: SimulatedHosts
let nodes: NodeRecord[]

const flags = (options: object): string =>
  Object.entries(options)
    .map(([name, value]) => `--${name}=${value}`)
    .join(' ')

/** As with Kubespray, the name of a member is not that of its host. */
function optionsOf({ name, address }: SimulatedHost): Record<string, string> {
  return {
    name: `etcd-${name}`,
    'data-dir': '/var/lib/etcd',
    'listen-client-urls': name === 'cp-3' ? 'https://0.0.0.0:2379' : `https://${address}:2379,https://127.0.0.1:2379`,
    'advertise-client-urls': `https://${address}:2379`,
    'listen-peer-urls': `http://${address}:2380`,
    'initial-advertise-peer-urls': `http://${address}:2380`,
    'initial-cluster': hosts.hosts.map((one) => `etcd-${one.name}=http://${one.address}:2380`).join(','),
  }
}

async function startService(host: SimulatedHost, name: string, lines: string): Promise<void> {
  await host.write(`/etc/systemd/system/${name}.service`, `[Service]\nTimeoutStopSec=1\n${lines}\n`)
  await host.run(`systemctl daemon-reload; systemctl restart ${name}`)
}

/** Each member needs a client certificate, and gets its options in another way. */
async function startMembers(): Promise<void> {
  const [first, second, third] = hosts.hosts as [SimulatedHost, SimulatedHost, SimulatedHost]
  // Like a static pod, this member sees its certificates at a path that the host does not have.
  const moved = flags({ ...optionsOf(first), ...TLS }).replaceAll(PKI, '/mnt')
  await startService(first, 'etcd', `BindPaths=${PKI}:/mnt\nExecStart=/usr/local/bin/etcd --client-cert-auth ${moved}`)
  const variables = Object.entries({ ...optionsOf(second), ...TLS, 'client-cert-auth': true }).map(
    ([name, value]) => `Environment=ETCD_${name.toUpperCase().replaceAll('-', '_')}=${value}`,
  )
  await startService(second, 'etcd', `${variables.join('\n')}\nExecStart=/usr/local/bin/etcd`)
  const security = { ...TLS, 'client-cert-auth': true }
  const config = { ...optionsOf(third), 'enable-grpc-gateway': true, 'client-transport-security': security }
  await third.write('/etc/etcd.yaml', JSON.stringify(config))
  await startService(third, 'etcd', 'ExecStart=/usr/local/bin/etcd --config-file /etc/etcd.yaml')
  const events = { 'listen-client-urls': 'http://127.0.0.1:2383', 'advertise-client-urls': 'http://127.0.0.1:2383' }
  const others = { 'data-dir': '/var/lib/events', 'listen-peer-urls': 'http://127.0.0.1:2382' }
  await startService(second, 'events', `ExecStart=/usr/local/bin/etcd ${flags({ ...events, ...others })}`)
}

async function startApiServer(host: SimulatedHost): Promise<void> {
  const options = {
    'etcd-servers': 'https://127.0.0.1:2379',
    'etcd-cafile': TLS['cert-file'],
    'etcd-certfile': TLS['cert-file'],
    'etcd-keyfile': TLS['key-file'],
    'advertise-address': host.address,
    'secure-port': 7443,
    'anonymous-auth': false,
    'tls-cert-file': `${PKI}/api.crt`,
    'tls-private-key-file': `${PKI}/api.key`,
    'client-ca-file': `${PKI}/client.crt`,
    'kubelet-client-certificate': `${PKI}/client.crt`,
    'kubelet-client-key': `${PKI}/client.key`,
    'authorization-mode': 'RBAC',
    'service-account-issuer': 'https://kubernetes.default.svc',
    'service-account-key-file': `${PKI}/api.crt`,
    'service-account-signing-key-file': `${PKI}/api.key`,
  }
  await startService(host, 'api', `Restart=always\nExecStart=/usr/local/bin/kube-apiserver ${flags(options)}`)
}

const entryOf = (name: string): string => `${name}=${hosts.host(name).address}`

/** Forwards a port of this machine to the SSH server of a host, as the router of CloudStack does. */
async function forwardedPort({ address }: SimulatedHost): Promise<string> {
  const server = createServer((client) => pipeline(client, connect(22, address), client, () => undefined))
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  const { port } = server.address() as AddressInfo
  const known = (await readFile(hosts.knownHostsFile, 'utf8'))
    .split('\n')
    .find((line) => line.startsWith(`${address} `))
  await appendFile(hosts.knownHostsFile, `${known?.replace(address, `[127.0.0.1]:${port}`)}\n`)
  return `127.0.0.1:${port}`
}

/** With `listed`, the machines are hosts over SSH. Without it, they belong to another provider. */
async function open(options: Record<string, string[]> = {}, listed?: Record<string, string[]>): Promise<ControlPlane> {
  const cluster = { recentNodes: async () => nodes } as unknown as Cluster
  const machines = listed && (await PROVIDERS.machines.ssh.load())({ provider: 'ssh', options: listed }, cluster)
  return (await PROVIDERS.etcd.ssh.load())({ provider: 'ssh', options }, cluster, machines)
}

const ofMachines = (names = NAMES): Promise<ControlPlane> => open({}, { masters: names.map(entryOf) })

/** Waits until exactly these members are up, and returns why each member is down. */
function whenUp(plane: ControlPlane, names: readonly string[]): Promise<Record<string, string | null>> {
  return waitUntil(
    async () => {
      const view = await plane.members(deadline())
      if (view.kind === 'unknown') throw new Error(view.why)
      const up = view.members.filter((member) => whyDown(member) === null).map(({ name }) => name)
      if (up.sort().join() !== names.join()) throw new Error(JSON.stringify(view))
      return Object.fromEntries(view.members.map((member) => [member.name, whyDown(member)]))
    },
    { for: `the members ${names}`, ...PATIENT },
  )
}

function post(host: SimulatedHost, path: string, body: object): Promise<string> {
  const tls = `--cacert ${PKI}/etcd.crt --cert ${PKI}/etcd.crt --key ${PKI}/etcd.key`
  return host.run(`curl -fsS --noproxy '*' ${tls} -d '${JSON.stringify(body)}' https://127.0.0.1:2379/v3/${path}`)
}

describe('etcd and the API servers, asked through SSH', () => {
  beforeAll(async () => {
    const { dir } = await ensureControlPlane()
    hosts = await startHosts(NAMES)
    Object.assign(process.env, hosts.environment)
    const addresses = hosts.hosts.map(({ address }) => address)
    for (const name of ['etcd', 'api', 'client']) {
      const { cert, key } = await selfSigned(name, addresses)
      for (const host of hosts.hosts) {
        await host.write(`${PKI}/${name}.crt`, cert)
        await host.write(`${PKI}/${name}.key`, key, 0o600)
      }
    }
    for (const { root } of hosts.hosts) await copyFile(join(dir, 'etcd'), join(root, 'usr/local/bin/etcd'))
    await copyFile(join(dir, 'kube-apiserver'), join(hosts.host('cp-1').root, 'usr/local/bin/kube-apiserver'))
    await startMembers()
    await startApiServer(hosts.host('cp-1'))
    const nodeOf = async ({ name, address }: SimulatedHost): Promise<NodeRecord> => {
      const bootId = await hosts.host(name).run('cat /proc/sys/kernel/random/boot_id')
      return aNode(name, { controlPlane: true, addresses: [address], bootId })
    }
    nodes = await Promise.all(hosts.hosts.map(nodeOf))
  })
  afterAll(() => hosts.close())

  it('CKS-13 finds members with flags, variables or a file, and moves the leadership', async () => {
    const plane = await ofMachines()
    expect(Object.keys(await whenUp(plane, NAMES)).sort()).toEqual(NAMES)

    // An election on a busy machine can come between the two calls.
    const { from, to } = await waitUntil(
      async () => {
        const from = leaderIn(await plane.members(deadline())) ?? ''
        const handed = await plane.handOverFrom(from, deadline())
        if (handed.kind !== 'handedOver') throw new Error(JSON.stringify(handed))
        const status = JSON.parse(await post(hosts.host(handed.to), 'maintenance/status', {}))
        return status.leader === status.header.member_id && { from, to: handed.to }
      },
      { for: 'another leader', ...PATIENT },
    )

    expect(to).not.toBe(from)
  })

  it('CKS-13 asks an API server that refuses anonymous requests', async () => {
    const plane = await ofMachines()

    await expect.poll(() => plane.apiServer('cp-1', deadline()), { timeout: 120_000 }).toEqual({ kind: 'ok' })
    expect(await plane.apiServerVersion?.('cp-1', deadline())).toMatch(/^v1\.\d+\.\d+/)
    expect(await plane.apiServerVersion?.('cp-2', deadline())).toBeNull()
    expect(await plane.apiServer('cp-2', deadline())).toEqual({
      kind: 'unknown',
      why: 'no kube-apiserver runs on cp-2',
    })
  })

  it('CKS-13 reports an alarm', async () => {
    const plane = await ofMachines()
    const host = hosts.host('cp-3')
    const memberID = JSON.parse(await post(host, 'maintenance/status', {})).header.member_id
    const alarmsOf = ({ name, alarms }: EtcdMember): string[] => alarms.map((alarm) => `${name} ${alarm}`)

    await post(host, 'maintenance/alarm', { action: 'ACTIVATE', memberID, alarm: 'NOSPACE' })
    try {
      const alarms = async () =>
        plane.members(deadline()).then((view) => 'members' in view && view.members.flatMap(alarmsOf))
      await expect.poll(alarms, { timeout: 120_000 }).toEqual(['cp-3 NOSPACE'])
    } finally {
      await post(host, 'maintenance/alarm', { action: 'DEACTIVATE', memberID, alarm: 'NOSPACE' })
    }
  })

  it('CKS-13 also asks a member whose host is listed only as a worker', async () => {
    const plane = await open({}, { masters: [entryOf('cp-1'), entryOf('cp-2')], nodes: [entryOf('cp-3')] })

    expect(await whenUp(plane, NAMES)).toEqual({ 'cp-1': null, 'cp-2': null, 'cp-3': null })
  })

  it('CKS-13 finds the hosts of another provider by their Nodes', async () => {
    expect(await whenUp(await open(), NAMES)).toEqual({ 'cp-1': null, 'cp-2': null, 'cp-3': null })
  })

  it('CKS-13 asks through forwarded ports, and takes no answer from a host that is another node', async () => {
    const [first, second, third] = await Promise.all(hosts.hosts.map(forwardedPort))
    const right = await open({ hosts: [`cp-1=${first}`, `cp-2=${second}`, `cp-3=${third}`] })
    const wrong = await open({ hosts: [`cp-1=${first}`, `cp-2=${second}`, `cp-3=${first}`] })

    await whenUp(right, NAMES)
    const down = await whenUp(wrong, ['cp-1', 'cp-2'])

    expect(down['cp-3']).toContain('the SSH address of cp-3 leads to the node cp-1; correct its address and port')
    expect(await wrong.apiServer('cp-3', deadline())).toMatchObject({ kind: 'unknown' })
  })

  it('CKS-13 says what is missing: a host in the spec, or curl on a host', async () => {
    const host = hosts.host('cp-3')
    const unlisted = await whenUp(await ofMachines(['cp-1', 'cp-2']), ['cp-1', 'cp-2'])
    await host.run('mv /usr/bin/curl /usr/bin/curl.away')
    const noCurl = await whenUp(await ofMachines(), ['cp-1', 'cp-2']).finally(() =>
      host.run('mv /usr/bin/curl.away /usr/bin/curl'),
    )

    expect(unlisted['etcd-cp-3']).toBe('is unreachable: the spec does not list its host')
    expect(noCurl['cp-3']).toContain('install curl')
  })

  it('CKS-13 counts a stopped member as down, although a second etcd runs on its host', async () => {
    const plane = await ofMachines()
    await hosts.host('cp-2').run('systemctl stop etcd')

    const down = await whenUp(plane, ['cp-1', 'cp-3'])

    expect(down['cp-2']).toBe('is unreachable: no etcd runs on cp-2')
    expect(whyNoQuorum(NAMES, await plane.members(deadline()), ['cp-1'])).not.toBeNull()
    expect(await (await ofMachines(['cp-2'])).members(deadline())).toEqual({
      kind: 'unknown',
      why: expect.stringContaining('no etcd runs on cp-2. If etcd runs on other hosts, add them to machines.etcd'),
      hasAdvice: true,
    })
  })
})
