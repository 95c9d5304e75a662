import { beforeAll } from 'vitest'
import { ensureSkippingServer } from '../../../scripts/programs/temporal-server.mjs'
import { freeze, thaw } from '../freeze.ts'
import { cleanCluster } from '../kubernetes/clean.ts'
import { ControlPlaneClient } from '../kubernetes/control-plane.ts'
import { type ControlPlanePart, embeddedControlPlane, onlyEmbedded } from '../kubernetes/embedded-control-plane.ts'
import type { TemporalAccess } from '../temporal/temporal.ts'
import { waitUntil } from '../wait.ts'
import { SLOTS, type SlotAccess } from './slots.ts'
import { fromTestBed } from './test-bed.ts'

export { cleanCluster }

/** A process of this test file's control plane, which tests can pause, kill and restart. */
class SlotProcess {
  readonly name: string
  readonly #act: (action: string) => Promise<number | undefined>
  #pid: number | undefined

  constructor(name: string, pid: number | undefined, act: (action: string) => Promise<number | undefined>) {
    this.name = name
    this.#pid = pid
    this.#act = act
  }

  get pid(): number {
    if (this.#pid === undefined) throw new Error(`${this.name} is not running`)
    return this.#pid
  }

  /** Simulates a machine that hangs: connections stay open, but requests get no response. */
  pause(): void {
    freeze(this.pid)
  }

  resume(): void {
    thaw(this.pid)
  }

  async kill(): Promise<void> {
    this.#pid = await this.#act('kill')
  }

  /** Restarts the process on the same port, and waits until it is ready. */
  async restart(): Promise<void> {
    this.#pid = await this.#act('restart')
  }
}

/** The control plane of the current test file. No other test file uses it at the same time. */
export class RealControlPlane extends ControlPlaneClient {
  readonly apiServer: ControlPlanePart
  readonly etcd: ControlPlanePart
  readonly controllerManager: ControlPlanePart
  readonly scheduler: ControlPlanePart

  constructor(slot: SlotAccess, ask: (path: string) => Promise<SlotAccess>) {
    super(slot.access)
    const part = (name: string) => {
      const pidIn = ({ processes }: SlotAccess) => processes.find((one) => one.name === name)?.pid
      return new SlotProcess(name, pidIn(slot), async (action) => pidIn(await ask(`${name}/${action}`)))
    }
    this.apiServer = part('kube-apiserver')
    this.etcd = part('etcd-1')
    this.controllerManager = part('kube-controller-manager')
    this.scheduler = part('kube-scheduler')
  }

  get adminToken(): string {
    return this.token('admin')
  }
}

/**
 * Returns an empty control plane. In `npm test`, this is the embedded Kubernetes. The user `noderoll` has only the
 * permissions that RBAC grants; `admin` and `kubelet` may do everything.
 */
export async function realControlPlane(): Promise<RealControlPlane> {
  if (onlyEmbedded()) return await embeddedControlPlane()
  const path = `control-plane/${slot()}`
  const controlPlane = new RealControlPlane(await ask<SlotAccess>(path), (action) => ask(`${path}/${action}`))
  await cleanCluster(controlPlane)
  await revokeNoderoll(controlPlane)
  return controlPlane
}

const RBAC = '/apis/rbac.authorization.k8s.io/v1'

/**
 * Removes all permissions that an earlier test file granted to the user `noderoll`. They could hide a missing
 * permission in the next tests.
 */
async function revokeNoderoll(controlPlane: ControlPlaneClient): Promise<void> {
  const { api } = controlPlane
  const roles = await api.list(`${RBAC}/rolebindings`)
  const clusterRoles = await api.list(`${RBAC}/clusterrolebindings`)
  const ofNoderoll = [...roles, ...clusterRoles].filter(({ subjects = [] }) =>
    subjects.some(({ name }: { name: string }) => name === 'noderoll'),
  )
  for (const { metadata } of ofNoderoll) {
    const where = metadata.namespace === undefined ? '' : `/namespaces/${metadata.namespace}`
    const plural = metadata.namespace === undefined ? 'clusterrolebindings' : 'rolebindings'
    await api.ok('DELETE', `${RBAC}${where}/${plural}/${metadata.name}`)
  }
  const noderoll = controlPlane.apiOf('noderoll')
  await waitUntil(async () => (await noderoll.call('GET', '/api/v1/nodes')).status === 403, {
    for: 'RBAC to refuse noderoll',
  })
  noderoll.close()
}

/** The first build of that server takes ten minutes of CPU time, beside other tests. */
const BUILD_MS = 3_600_000
let fileSkipsTime = false

/** Call it at the top of a test file that skips time. The whole file then gets the server that can do this. */
export function useTimeSkipping(): void {
  beforeAll(async () => {
    await ensureSkippingServer()
    fileSkipsTime = true
    return () => {
      fileSkipsTime = false
    }
  }, BUILD_MS)
}

/** Temporal's dev server would ignore the request to skip time, and the test would wait for hours. */
export function requireTimeSkipping(): void {
  if (!fileSkipsTime) throw new Error('This test skips time; call useTimeSkipping() at the top of its file')
}

/** Returns a shared Temporal server, with a namespace that no other test file uses at the same time. */
export async function realTemporal(): Promise<TemporalAccess & { namespace: string }> {
  const part = fileSkipsTime ? 'skipping-temporal' : 'temporal'
  return { ...(await ask<TemporalAccess>(part)), namespace: `slot-${slot()}` }
}

function slot(): number {
  return ((Number(process.env.VITEST_POOL_ID ?? 1) - 1) % SLOTS) + 1
}

async function ask<T>(path: string): Promise<T> {
  const answer = await fromTestBed<T>(path)
  if (answer === null) throw new Error('This test needs a server, but NODEROLL_TEST_PARTS=none disables them')
  return answer
}
