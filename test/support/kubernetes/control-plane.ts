import { randomUUID } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ensureControlPlane } from '../../../scripts/programs/control-plane.mjs'
import { KubeApi, type KubeApiAccess } from '../../../simulation/kube-api.ts'
import { freePort } from '../run/ports.ts'
import { type ManagedProcess, ProcessGroup } from '../run/processes.ts'
import { waitUntil } from '../wait.ts'
import { AuditLog } from './audit.ts'
import { Balancer } from './balancer.ts'
import { CONTROLLER_MANAGER, type Files, SCHEDULER, type User, writeFiles } from './control-plane-files.ts'
import { storedTypes } from './etcd-call.ts'
import { startEtcd } from './etcd-processes.ts'
import { kubeconfigText } from './kubeconfig.ts'
import type { PeerNetwork } from './peer-network.ts'

export const RATE_FLAGS = ['--kube-api-qps=500', '--kube-api-burst=1000']
export const MONITOR_FLAGS = ['--node-monitor-period=1s', '--node-monitor-grace-period=40s']

export interface ControlPlaneOptions {
  /** The name of the context in the kubeconfig. */
  name?: string
  /** Additional users. The user `admin` always exists. */
  users?: User[]
  /** If false, do not start a controller manager. `args` override its default command-line arguments. */
  controllerManager?: boolean | { args: string[] }
  scheduler?: boolean | { args: string[] }
  /** The number of additional API servers that use the same etcd. */
  extraApiServers?: number
  etcdMembers?: number
  /** The network between the etcd members. By default, the members connect to each other directly. */
  network?: PeerNetwork
  /** If true, each etcd member has its own API server. Clients connect to the API servers through a load balancer. */
  stacked?: boolean
  apiServerArgs?: string[]
  /** If true, the API server refuses each pod until a controller has created its ServiceAccount. */
  checksAccounts?: boolean
  etcdArgs?: string[]
  /** Another version of the programs `kube-…`, and their folder. */
  kubernetes?: { dir: string; version: string }
}

/** The data that a process needs to connect to a running control plane. */
export interface ControlPlaneAccess {
  name: string
  url: string
  urls: string[]
  /** The CA certificate of all API servers, in PEM format. */
  ca: string
  /** The token of each user. The user `admin` belongs to the group `system:masters`. */
  tokens: Record<string, string>
  auditLog: string
  /** The client URL of each etcd member. */
  etcdUrls?: string[]
  /** The URL of each etcd member's metrics, in the order of `etcdUrls`. */
  etcdMetricsUrls?: string[]
  /** The folder with data, configuration and logs. It is deleted when the control plane stops. */
  folder: string
  /** The path of the program `kubectl`. */
  kubectl: string
  version: string
}

/** A client for a running control plane. The control plane may have been started by another process. */
export class ControlPlaneClient {
  readonly access: ControlPlaneAccess
  readonly audit: AuditLog
  /** Sends requests as the user `admin`. */
  readonly api: KubeApi

  constructor(access: ControlPlaneAccess) {
    this.access = access
    this.api = this.apiOf('admin')
    this.audit = new AuditLog({
      file: access.auditLog,
      urls: access.urls,
      ca: access.ca,
      token: this.token('admin'),
    })
  }

  get url(): string {
    return this.access.url
  }

  get kubectl(): string {
    return this.access.kubectl
  }

  token(user: string): string {
    const token = this.access.tokens[user]
    if (token === undefined) throw new Error(`the control plane ${this.access.name} has no user ${user}`)
    return token
  }

  /** Returns the `types` that have objects, for example `v1/pods`. If there is no etcd URL, returns all `types`. */
  async storedTypes(types: readonly string[]): Promise<readonly string[]> {
    const [url] = this.access.etcdUrls ?? []
    return url === undefined ? types : await storedTypes(url, types)
  }

  apiOf(user: string, url = this.url): KubeApi {
    return new KubeApi(this.accessOf(user, url))
  }

  accessOf(user: string, url = this.url): KubeApiAccess {
    return { url, ca: this.access.ca, token: this.token(user) }
  }

  /** Returns a kubeconfig. If `serverUrl` is the URL of a proxy, `ca` must be the CA certificate of this proxy. */
  kubeconfig(user = 'admin', serverUrl = this.url, options: { ca?: string; context?: string } = {}): string {
    const { name, ca } = this.access
    return kubeconfigText({ user, token: this.token(user), server: serverUrl, ca, context: name, ...options })
  }

  /** Writes a kubeconfig to a file and returns its path. The file is deleted when the control plane stops. */
  async kubeconfigFile(...options: Parameters<ControlPlaneClient['kubeconfig']>): Promise<string> {
    const path = join(this.access.folder, `${randomUUID()}.kubeconfig`)
    await writeFile(path, this.kubeconfig(...options), { mode: 0o600 })
    return path
  }

  close(): void {
    this.audit.close()
    this.api.close()
  }
}

/** A control plane that this process has started. Tests can pause or kill its parts. */
export class ControlPlane extends ControlPlaneClient {
  readonly apiServers: ManagedProcess[]
  readonly etcd: ManagedProcess[]
  readonly controllerManager: ManagedProcess | undefined
  readonly scheduler: ManagedProcess | undefined
  readonly #processes: ProcessGroup
  readonly #balancer: Balancer | undefined

  constructor(access: ControlPlaneAccess, parts: Parts) {
    super(access)
    this.apiServers = parts.apiServers
    this.etcd = parts.etcd
    this.controllerManager = parts.controllerManager
    this.scheduler = parts.scheduler
    this.#processes = parts.processes
    this.#balancer = parts.balancer
  }

  get apiServer(): ManagedProcess {
    const [first] = this.apiServers
    if (!first) throw new Error('a control plane without an API server')
    return first
  }

  async stop(options: { keepLogs?: boolean } = {}): Promise<void> {
    this.close()
    await this.#balancer?.close()
    await this.#processes.stop({ keepFolder: options.keepLogs ?? false })
  }
}

interface Parts {
  processes: ProcessGroup
  balancer: Balancer | undefined
  apiServers: ManagedProcess[]
  etcd: ManagedProcess[]
  controllerManager: ManagedProcess | undefined
  scheduler: ManagedProcess | undefined
}

/** Starts a real etcd, kube-apiserver, kube-controller-manager and kube-scheduler. This takes about 5 s. */
export async function startControlPlane(options: ControlPlaneOptions = {}): Promise<ControlPlane> {
  const programs = await ensureControlPlane()
  for (let attempt = 1; ; attempt++) {
    const processes = new ProcessGroup('control-plane')
    try {
      return await start(options, programs, processes)
    } catch (error) {
      await processes.stop()
      // Retry if another process has taken the port since `freePort` returned it.
      if (attempt === 3 || !String(error).includes('address already in use')) throw error
    }
  }
}

async function start(
  options: ControlPlaneOptions,
  programs: { dir: string; version: string },
  processes: ProcessGroup,
): Promise<ControlPlane> {
  const files = await writeFiles(processes.folder, options.users ?? [])
  const { kubernetes = programs } = options
  const program = (name: string) => join(name.startsWith('kube-') ? kubernetes.dir : programs.dir, name)
  const { endpoints, metrics, etcd } = await startEtcd(processes, program('etcd'), options)

  const ports: number[] = []
  const count = options.stacked ? endpoints.length : 1 + (options.extraApiServers ?? 0)
  for (let n = 0; n < count; n++) ports.push(await freePort())
  const balancer = options.stacked ? await Balancer.start(ports) : undefined
  const urls = ports.map((port) => `https://127.0.0.1:${port}`)
  const access: ControlPlaneAccess = {
    name: options.name ?? 'test',
    url: balancer?.url ?? (urls[0] as string),
    urls,
    etcdUrls: endpoints,
    etcdMetricsUrls: metrics,
    ca: files.ca,
    tokens: files.tokens,
    auditLog: files.auditLog,
    folder: processes.folder,
    kubectl: program('kubectl'),
    version: kubernetes.version,
  }
  const client = new ControlPlaneClient(access)
  const apiServers = await Promise.all(
    ports.map((port, index) =>
      processes.start({
        name: index === 0 ? 'kube-apiserver' : `kube-apiserver-${index + 1}`,
        program: program('kube-apiserver'),
        args: [
          ...apiServerArgs(files, options.stacked ? endpoints.slice(index, index + 1) : endpoints, port),
          ...(options.checksAccounts ? [] : ['--disable-admission-plugins=ServiceAccount']),
          ...(options.apiServerArgs ?? []),
        ],
        ready: () => apiServerReady(client.apiOf('admin', urls[index])),
      }),
    ),
  )

  const startController = async (
    name: string,
    user: string,
    args: string[],
    ready: () => Promise<void> = async () => undefined,
  ) => {
    const kubeconfig = await client.kubeconfigFile(user)
    const common = ['--kubeconfig', kubeconfig, '--leader-elect=false', '--secure-port=0']
    return await processes.start({
      name,
      program: program(name),
      args: [...common, ...RATE_FLAGS, ...args],
      ready,
    })
  }
  const wanted = options.controllerManager ?? true
  const controllerManagerArgs = [
    `--service-account-private-key-file=${files.serviceAccountKey}`,
    // Without this option, the controller manager would create a folder outside the test's folder.
    `--flex-volume-plugin-dir=${join(processes.folder, 'flexvolume')}`,
    ...MONITOR_FLAGS,
    ...(typeof wanted === 'object' ? wanted.args : []),
  ]
  const schedulerArgs = typeof options.scheduler === 'object' ? options.scheduler.args : []
  const [controllerManager, scheduler] = await Promise.all([
    wanted === false
      ? undefined
      : startController('kube-controller-manager', CONTROLLER_MANAGER, controllerManagerArgs, () =>
          controllersReady(client.api),
        ),
    options.scheduler === false ? undefined : startController('kube-scheduler', SCHEDULER, schedulerArgs),
  ])
  client.close()
  return new ControlPlane(access, { processes, balancer, apiServers, etcd, controllerManager, scheduler })
}

function apiServerArgs(files: Files, etcdServers: readonly string[], port: number): string[] {
  return [
    `--etcd-servers=${etcdServers.join(',')}`,
    '--bind-address=127.0.0.1',
    '--advertise-address=127.0.0.1',
    `--secure-port=${port}`,
    `--tls-cert-file=${files.cert}`,
    `--tls-private-key-file=${files.key}`,
    `--token-auth-file=${files.tokenFile}`,
    '--authorization-mode=Node,RBAC',
    '--service-account-issuer=https://kubernetes.default.svc',
    `--service-account-key-file=${files.serviceAccountKey}`,
    `--service-account-signing-key-file=${files.serviceAccountKey}`,
    '--service-cluster-ip-range=10.96.0.0/16',
    // Do not store the address of the API server in an Endpoints object. Kubernetes rejects 127.0.0.1 there, and tests
    // do not need the object.
    '--endpoint-reconciler-type=none',
    '--allow-privileged=true',
    `--audit-policy-file=${files.auditPolicy}`,
    `--audit-log-path=${files.auditLog}`,
    // Write each entry of the audit log before sending the response. Never rotate the log, because tests read the file
    // from a saved position.
    '--audit-log-mode=blocking',
    '--audit-log-maxsize=100000',
  ]
}

/** Waits until a controller has created the default ServiceAccount, which shows that the controllers are running. */
async function controllersReady(api: KubeApi): Promise<void> {
  const path = '/api/v1/namespaces/default/serviceaccounts/default'
  await waitUntil(async () => (await api.call('GET', path)).status === 200, {
    for: 'the controller manager to work',
    timeoutMs: 60_000,
  })
}

/** Waits until the API server has created its default objects. This is a few seconds after `/readyz` returns 200. */
export async function apiServerReady(api: KubeApi): Promise<void> {
  const paths = [
    '/readyz',
    '/apis/scheduling.k8s.io/v1/priorityclasses/system-node-critical',
    '/api/v1/namespaces/default',
  ]
  try {
    for (const path of paths) {
      await waitUntil(async () => (await api.call('GET', path)).status === 200, {
        for: `${path} to answer 200`,
        timeoutMs: 60_000,
      })
    }
  } finally {
    api.close()
  }
}
