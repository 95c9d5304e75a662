import { stringify } from 'yaml'
import { bootstrap } from './bootstrap.ts'
import { CertificateAuthority } from './certificate.ts'
import type { ControllerLoop } from './controllers/controller-loop.ts'
import { startControllers } from './controllers/controllers.ts'
import type { JsonObject } from './objects/api-object.ts'
import { Registry } from './objects/registry.ts'
import { apiVersionOf } from './objects/resource.ts'
import { Store } from './objects/store.ts'
import { ApiServer } from './server/api-server.ts'
import { AuditLog } from './server/audit-log.ts'
import { Gate } from './server/gate.ts'
import { TlsListener } from './server/tls-listener.ts'
import { MASTERS, Users } from './server/users.ts'

export interface EmbeddedKubernetesOptions {
  /** Users besides `admin`. Members of `system:masters` may do everything. Other users need Roles or ClusterRoles. */
  readonly users?: readonly { readonly name: string; readonly groups?: readonly string[] }[]
  /** Objects to create at the start, for example Roles and their bindings. */
  readonly objects?: readonly JsonObject[]
  /** Default: any free port. */
  readonly port?: number
  /**
   * Number of recent changes that the server keeps for watches. If a client misses more changes, it must list the
   * objects again. Default: 10,000.
   */
  readonly historyKept?: number
}

/** A component that a test can pause. A paused component does nothing until `resume`. */
export interface Pausable {
  pause(): void
  resume(): void
}

export interface EmbeddedKubernetes {
  readonly url: string
  /** The certificate of the CA that clients must trust, in PEM format. */
  readonly ca: string
  readonly audit: AuditLog
  readonly controllerManager: Pausable
  readonly scheduler: Pausable
  /** Simulates etcd. While etcd is paused, requests for objects wait, and `/readyz/etcd` returns an error. */
  readonly storage: Pausable
  /** Returns the types of all stored objects, for example `apps/v1/deployments`. */
  storedTypes(): string[]
  token(user: string): string
  /** Returns a kubeconfig in YAML with one context. `name` is the name of that context. */
  kubeconfig(options?: { readonly user?: string; readonly name?: string; readonly server?: string }): string
  /**
   * Makes the API server hang: it accepts connections, but sends no responses and no watch events. The controllers also
   * stop until `resume`.
   */
  pause(): void
  resume(): void
  /** Stops the API server: closes all connections and refuses new ones. The stored objects stay. */
  down(): Promise<void>
  /** Starts the API server again on the same port. Clients have to start their watches again. */
  up(): Promise<void>
  close(): Promise<void>
}

const ADMIN = 'admin'
const HISTORY_KEPT = 10_000

/** Starts a small Kubernetes cluster without nodes in this process: the API over HTTPS, controllers and a scheduler. */
export async function startEmbeddedKubernetes(options: EmbeddedKubernetesOptions = {}): Promise<EmbeddedKubernetes> {
  const embedded = new Embedded(options)
  await embedded.up()
  return embedded
}

class Embedded implements EmbeddedKubernetes {
  readonly ca: string
  readonly audit = new AuditLog()
  readonly controllerManager: ControllerLoop
  readonly scheduler: ControllerLoop
  readonly storage: Pausable = {
    pause: () => this.#set(this.#storing, false),
    resume: () => this.#set(this.#storing, true),
  }
  readonly #store: Store
  readonly #users: Users
  readonly #server: ApiServer
  readonly #listener: TlsListener
  /** This gate is closed while the API server hangs. */
  readonly #answering = new Gate()
  /** This gate is closed while the simulated etcd hangs. */
  readonly #storing = new Gate()
  /** This gate is closed while the controllers cannot use the API server, for example because the server is down. */
  readonly #reachable = new Gate()
  #isUp = false

  constructor({ users = [], objects = [], port = 0, historyKept = HISTORY_KEPT }: EmbeddedKubernetesOptions) {
    const authority = new CertificateAuthority('embedded Kubernetes')
    this.ca = authority.cert
    this.#users = new Users([{ name: ADMIN, groups: [MASTERS] }, ...users])
    this.#store = new Store(historyKept)
    const registry = new Registry(this.#store)
    const { controllerManager, scheduler } = startControllers(registry, this.#reachable)
    this.controllerManager = controllerManager
    this.scheduler = scheduler
    bootstrap(registry, objects)
    const gate = this.#answering
    const storage = this.#storing
    this.#server = new ApiServer({ registry, users: this.#users, audit: this.audit, gate, storage })
    const certificate = authority.issue('kube-apiserver', ['127.0.0.1', 'localhost'])
    this.#listener = new TlsListener(certificate, gate, port, (incoming, response) => {
      void this.#server.handle(incoming, response)
    })
  }

  get url(): string {
    return this.#listener.url
  }

  storedTypes(): string[] {
    return this.#store.resources().map((resource) => `${apiVersionOf(resource)}/${resource.plural}`)
  }

  token(user: string): string {
    return this.#users.tokenOf(user)
  }

  kubeconfig({ user = ADMIN, name = 'embedded', server = this.url } = {}): string {
    const cluster = { server, 'certificate-authority-data': Buffer.from(this.ca).toString('base64') }
    return stringify({
      ...{ apiVersion: 'v1', kind: 'Config', 'current-context': name },
      clusters: [{ name, cluster }],
      users: [{ name: user, user: { token: this.token(user) } }],
      contexts: [{ name, context: { cluster: name, user } }],
    })
  }

  pause(): void {
    this.#set(this.#answering, false)
  }

  resume(): void {
    this.#set(this.#answering, true)
  }

  async down(): Promise<void> {
    this.#isUp = false
    this.#settle()
    this.#server.die()
    await this.#listener.stop()
    // If the API server was paused, end the pause, so that the server answers requests after the next start.
    this.#answering.open()
    this.#store.forgetHistory()
  }

  async up(): Promise<void> {
    if (this.#isUp) return
    await this.#listener.start()
    this.#isUp = true
    this.#settle()
  }

  async close(): Promise<void> {
    this.controllerManager.close()
    this.scheduler.close()
    await this.down()
  }

  #set(gate: Gate, isOpen: boolean): void {
    if (isOpen) gate.open()
    else gate.shut()
    this.#settle()
  }

  #settle(): void {
    if (this.#isUp && this.#answering.isOpen && this.#storing.isOpen) this.#reachable.open()
    else this.#reachable.shut()
  }
}
