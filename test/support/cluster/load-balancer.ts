import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { ensureHaproxy } from '../../../scripts/programs/cluster-programs.mjs'
import { ProcessGroup } from '../run/processes.ts'
import { waitUntil } from '../wait.ts'
import type { Cluster } from './cluster.ts'
import { PORT, type Workload } from './workloads.ts'

const EXCLUDED = 'node.kubernetes.io/exclude-from-external-load-balancers'
const SYNC_MS = 500

/** Each change of a node's health needs two checks. The cloud follows a label only after `lagSeconds`. */
interface Pace {
  readonly checkSeconds: number
  readonly lagSeconds: number
}

const QUICK: Pace = { checkSeconds: 1, lagSeconds: 0 }
/** The checks of a Network Load Balancer on AWS. A label takes as long as these checks. */
export const AS_A_CLOUD: Pace = { checkSeconds: 10, lagSeconds: 20 }

/**
 * Runs `action` with a real HAProxy in front of a workload, whose Service gets `externalTrafficPolicy: Local`. Like the
 * load balancer of a cloud, it checks kube-proxy's health port on each node, and uses no node that has the label.
 */
export async function behindBalancer<T>(
  cluster: Cluster,
  { name }: Workload,
  action: () => Promise<T>,
  { checkSeconds, lagSeconds }: Pace = QUICK,
): Promise<T> {
  const path = `/api/v1/namespaces/default/services/${name}`
  const { spec } = await cluster.api.ok('PATCH', path, {
    spec: { type: 'LoadBalancer', externalTrafficPolicy: 'Local' },
  })
  // HAProxy runs on the bridge of the hosts, where no kube-proxy can take a shortcut.
  const ip = cluster.hosts.ownAddress
  const processes = new ProcessGroup('haproxy')
  const [socket, settings] = [join(processes.folder, 'admin'), join(processes.folder, 'haproxy.cfg')]
  await writeFile(
    settings,
    `global
  maxconn 200
  stats socket ${socket} level admin
listen nodes
  bind ${ip}:${PORT}
  retries 0
  timeout connect 3s
  timeout check 3s
  timeout client 10s
  timeout server 10s
  option httpchk GET /healthz
  default-server check port ${spec.healthCheckNodePort} inter ${checkSeconds}s rise 2 fall 2
${cluster.nodes.map((node) => `  server ${node.name} ${node.address}:${spec.ports[0].nodePort} disabled\n`).join('')}`,
  )
  const files = await ensureHaproxy()
  const ended = new AbortController()
  try {
    await processes.start({
      name: 'haproxy',
      program: join(files, 'usr/sbin/haproxy'),
      args: ['-db', '-f', settings],
      env: { LD_LIBRARY_PATH: join(files, 'usr/lib/x86_64-linux-gnu') },
      ready: async () => void (await waitUntil(() => send(socket, 'show info').then(() => true), { for: 'HAProxy' })),
    })
    await cluster.api.ok('PATCH', `${path}/status`, {
      status: { loadBalancer: { ingress: [{ ip, ipMode: 'Proxy' }] } },
    })
    const [result] = await Promise.all([
      action().finally(() => ended.abort()),
      followLabels(cluster, socket, lagSeconds * 1000, ended.signal),
    ])
    return result
  } finally {
    await processes.stop()
  }
}

/** Does the work of a cloud controller. An added node gets requests only after it has passed its health checks. */
async function followLabels(cluster: Cluster, socket: string, lagMs: number, ended: AbortSignal): Promise<void> {
  const wasExcluded = new Map<string, boolean>()
  const queue: { readonly atMs: number; readonly command: string }[] = []
  for (; !ended.aborted; await sleep(SYNC_MS)) {
    for (const { metadata } of await cluster.nodeObjects()) {
      const isExcluded = EXCLUDED in (metadata.labels ?? {})
      if (wasExcluded.get(metadata.name) === isExcluded) continue
      const atMs = wasExcluded.has(metadata.name) ? performance.now() + lagMs : 0
      wasExcluded.set(metadata.name, isExcluded)
      const changes = isExcluded ? ['state maint'] : ['state drain', 'health down', 'state ready']
      queue.push({ atMs, command: changes.map((change) => `set server nodes/${metadata.name} ${change}`).join('; ') })
    }
    const dueCount = queue.filter(({ atMs }) => atMs <= performance.now()).length
    for (const { command } of queue.splice(0, dueCount)) await send(socket, command)
  }
}

async function send(socket: string, command: string): Promise<void> {
  const connection = connect(socket).resume()
  connection.write(`${command}\n`)
  await once(connection, 'close')
}
