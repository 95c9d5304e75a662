// k3s as hetzner-k3s and kube-hetzner install it: each Node reports its private address first, and the kubeconfig has the
// public address of the first server. Both kinds are on the loopback here, and only the public ones answer.
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import type { Socket } from 'node:net'
import { pipeline } from 'node:stream'
import { connect, createServer } from 'node:tls'
import { onTestFinished } from 'vitest'
import type { SimulatedMachine } from '../../../simulation/cloud/cloud-state.ts'
import { selfSigned } from '../kubernetes/certificates.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'
import { waitUntil } from '../wait.ts'
import type { Installed } from './first-user.ts'
import { type Layout, startOnHetzner } from './layout.ts'

const PROVIDED_BY = 'instance.hetzner.cloud/provided-by'
const ROLES = { 'node-role.kubernetes.io/control-plane': 'true', 'node-role.kubernetes.io/etcd': 'true' }
const SERVER = { apiServer: null, etcd: null, nodeLabels: ROLES }
const SERVERS = { 'c-1': SERVER, 'c-2': SERVER, 'c-3': SERVER }

export const HETZNER_K3S: Layout = { ...SERVERS, 'w-1': {} }

export const KUBE_HETZNER: Layout = {
  ...SERVERS,
  'w-1': {},
  'w-2': { offering: 'cx33' },
  'w-3': { offering: 'cx33', nodeLabels: { 'node.kubernetes.io/server-usage': 'storage' } },
  'w-4': { offering: 'cx43' },
  'w-5': { offering: 'cax21', nodeLabels: { 'kubernetes.io/arch': 'arm64' } },
  'w-6': { providerId: 'hrobot://321', nodeLabels: { [PROVIDED_BY]: 'robot' } },
}

export async function startK3s(bed: RolloutBed, layout: Layout): Promise<Installed> {
  const network = `127.${randomInt(20, 250)}`
  const nodes = Object.entries(layout).map(([name, node], at) => {
    const addresses = { ip: `${network}.1.${at + 1}`, externalIp: `${network}.2.${at + 1}` }
    return [name, { ...node, ...addresses, nodeLabels: { [PROVIDED_BY]: 'cloud', ...node.nodeLabels } }]
  })
  const platform = await startOnHetzner(bed, Object.fromEntries(nodes))
  const { machines, kubelets } = bed.cluster
  for (const { name } of machines) kubelets.script(name, { kubeletVersion: 'v1.36.0+k3s1' })
  await waitUntil(async () => (await bed.nodes()).every((node) => JSON.stringify(node).includes('+k3s1')), {
    for: 'the version of k3s',
  })
  const servers = machines.filter(({ type }) => type === 'control')
  const addresses = servers.flatMap(({ externalIp }) => externalIp ?? [])
  const certificate = await selfSigned('k3s', addresses)
  for (const server of servers) await serveApi(bed, server, certificate)
  const kubeconfig = await bed.kube.kubeconfigFile('admin', `https://${addresses[0]}:6443`, { ca: certificate.cert })
  return { bed, platform, env: { KUBECONFIG: kubeconfig } }
}

/** Forwards the public address of a server to the API, while its machine runs. */
async function serveApi({ kube, cluster }: RolloutBed, machine: SimulatedMachine, certificate: object): Promise<void> {
  const api = { host: '127.0.0.1', port: Number(new URL(kube.url).port), ca: kube.access.ca }
  const server = createServer(certificate, (client) => pipeline(client, connect(api), client, () => undefined))
  const sockets: Socket[] = []
  const disconnect = (): void => {
    for (const socket of sockets.splice(0)) socket.destroy()
  }
  server.on('connection', (socket) => (machine.power === 'running' ? sockets.push(socket) : socket.destroy()))
  cluster.cloud.machineChanges.subscribe(() => machine.power === 'running' || disconnect())
  onTestFinished(() => {
    server.close()
    disconnect()
  })
  await once(server.listen(6443, machine.externalIp), 'listening')
}
