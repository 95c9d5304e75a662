import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ensureControlPlane } from '../../../scripts/programs/control-plane.mjs'
import {
  type EmbeddedKubernetes,
  type Pausable,
  startEmbeddedKubernetes,
} from '../../../simulation/kubernetes/embedded-kubernetes.ts'
import { freePort } from '../run/ports.ts'
import { AuditLog, type AuditRecord } from './audit.ts'
import { ControlPlaneClient } from './control-plane.ts'

/** True if tests use the embedded Kubernetes (`npm test`) and not a real control plane (`npm run test:real`). */
export function onlyEmbedded(): boolean {
  return process.env.NODEROLL_KUBERNETES !== 'real'
}

/** A component of the control plane that a test can pause, kill and restart. */
export interface ControlPlanePart {
  readonly name: string
  readonly pid: number
  /** Simulates a machine that hangs: connections stay open, but requests get no response. */
  pause(): void
  resume(): void
  kill(): Promise<void>
  restart(): Promise<void>
}

/** The embedded Kubernetes, with the same interface as a real control plane. This allows tests to run on both. */
export class EmbeddedControlPlane extends ControlPlaneClient {
  override readonly audit: AuditLog
  readonly apiServer: ControlPlanePart
  readonly etcd: ControlPlanePart
  readonly controllerManager: ControlPlanePart
  readonly scheduler: ControlPlanePart
  readonly #embedded: EmbeddedKubernetes

  constructor(embedded: EmbeddedKubernetes, users: readonly string[], kubectl: string) {
    const { url, ca } = embedded
    super({
      ...{ name: 'embedded', url, urls: [url], ca, auditLog: '', kubectl, version: 'v1.36.0' },
      tokens: Object.fromEntries(users.map((user) => [user, embedded.token(user)])),
      folder: mkdtempSync(join(tmpdir(), 'noderoll-embedded-')),
    })
    this.#embedded = embedded
    this.audit = new EmbeddedAuditLog(embedded)
    this.apiServer = {
      ...{ name: 'kube-apiserver', pid: process.pid },
      pause: () => embedded.pause(),
      resume: () => embedded.resume(),
      kill: () => embedded.down(),
      restart: () => embedded.up(),
    }
    this.etcd = part('etcd-1', embedded.storage)
    this.controllerManager = part('kube-controller-manager', embedded.controllerManager)
    this.scheduler = part('kube-scheduler', embedded.scheduler)
  }

  get adminToken(): string {
    return this.token('admin')
  }

  override async storedTypes(types: readonly string[]): Promise<readonly string[]> {
    const stored = this.#embedded.storedTypes()
    return types.filter((type) => stored.includes(type))
  }

  override close(): void {
    super.close()
    void this.#embedded.close()
    rmSync(this.access.folder, { recursive: true, force: true })
  }
}

/**
 * Starts the embedded Kubernetes with the same users as the real control plane: `admin`, `noderoll` (without groups)
 * and `kubelet`.
 */
export async function embeddedControlPlane(): Promise<EmbeddedControlPlane> {
  const users = [{ name: 'noderoll' }, { name: 'kubelet', groups: ['system:masters', 'system:nodes'] }]
  const [embedded, kubectl] = await Promise.all([
    startEmbeddedKubernetes({ users, port: await freePort() }),
    pathOfKubectl(),
  ])
  return new EmbeddedControlPlane(embedded, ['admin', ...users.map(({ name }) => name)], kubectl)
}

/** The audit log of the embedded API server. It is in memory, so each request appears in it immediately. */
class EmbeddedAuditLog extends AuditLog {
  readonly #embedded: EmbeddedKubernetes

  constructor(embedded: EmbeddedKubernetes) {
    super({ file: '', urls: [], ca: '', token: '' })
    this.#embedded = embedded
  }

  override async mark(): Promise<number> {
    return this.#embedded.audit.end
  }

  protected override async records(position: number): Promise<readonly AuditRecord[]> {
    return this.#embedded.audit.since(position)
  }
}

/** Returns a component of the embedded Kubernetes. It has no process of its own, so `kill` only pauses it. */
function part(name: string, pausable: Pausable): ControlPlanePart {
  const pause = () => pausable.pause()
  const resume = () => pausable.resume()
  return {
    ...{ name, pid: process.pid, pause, resume },
    kill: async () => pause(),
    restart: async () => resume(),
  }
}

/** Returns the path of kubectl, or an empty string if the tests use no real control plane. */
async function pathOfKubectl(): Promise<string> {
  if (process.env.NODEROLL_TEST_PARTS === 'none' || onlyEmbedded()) return ''
  return join((await ensureControlPlane()).dir, 'kubectl')
}
