import type { WorkflowHandle } from '@temporalio/client'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { leftOpenBy, outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { isCordoned, untilReadiness } from '../../support/rollout/batch-nodes.ts'
import { PODS, podsOf, runWorkload, type WorkloadOptions } from '../../support/rollout/batch-pods.ts'
import type { RolloutBed, RolloutEnd } from '../../support/rollout/rollout-bed.ts'
import { NEVER_READY, serving, setReady } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'

type Kind = 'Deployment' | 'StatefulSet' | 'DaemonSet'
export const BED = { keepsWorker: true, judgesItself: true }
export const RESIZE = { pools: { worker: { offering: 'large' } } }
export const REBOOT = { pools: { worker: {} }, reboot: true }
/** @public for reproductions */
export const RESTART = { 'kubectl.kubernetes.io/restartedAt': '2026-12-28T07:00:00Z' }
export const CRASHES = { [NEVER_READY]: 'true' }
/** A healthy step never reaches these limits. Set `bed.expiresAt` to the wait that must time out. */
const LIMITS = {
  workloads: { timeout: '40s' },
  preflight: { timeout: '40s' },
  verify: { timeout: '40s', settle: 0 },
  drain: { timeout: '60s' },
  batchTimeout: '240s',
}

/** The operator of a cluster, and the other people and tools that use it. */
export class Living {
  readonly bed: RolloutBed
  last!: RolloutEnd
  machines: Partial<RolloutRequest> = {}

  constructor(bed: RolloutBed) {
    this.bed = bed
  }

  get api(): RolloutBed['kube']['api'] {
    return this.bed.kube.api
  }

  async start(workers = 3): Promise<void> {
    this.machines = {}
    await this.bed.startCluster({ workers })
    await this.bed.startWorker()
  }

  begin(spec: Partial<RolloutRequest>): Promise<WorkflowHandle> {
    return this.bed.start(this.bed.spec({ ...LIMITS, ...this.machines, ...spec }))
  }

  /** Runs a rollout, and returns its outcome or its failure type. */
  async run(spec: Partial<RolloutRequest>): Promise<string> {
    return this.end(await this.begin(spec))
  }

  async end(handle: WorkflowHandle): Promise<string> {
    this.last = await this.bed.endOf(handle)
    return outcomeOf(this.last)
  }

  /** The outcome of the last rollout, with its message or its warnings. */
  get said(): string {
    return sayEnd(this.last)
  }

  /** Also returns if the rollout has ended. */
  async untilHold(handle: WorkflowHandle, kind: string): Promise<void> {
    const holds = async () =>
      (await handle.describe()).status.name !== 'RUNNING' ||
      (await handle.query<{ hold?: { kind: string } }>('progress')).hold?.kind === kind
    await waitUntil(holds, { for: `the ${kind}`, timeoutMs: 120_000, everyMs: 300 })
  }

  /** Runs `noderoll accept` if that end has offered it. */
  async accept(end: RolloutEnd = this.last): Promise<boolean> {
    const id = leftOpenBy(end).find(({ failure }) => failure)?.failure?.id
    if (id === undefined) return false
    const input = { spec: { ...this.bed.target(), ...this.machines }, id, by: 'ops', reason: 'as advised' }
    const { kind } = await this.bed.endOf(await this.bed.startType('acceptFailure', input))
    return kind === 'completed'
  }

  /** Follows the printed advice: accepts each failure, and repeats the command. */
  async acceptUntilDone(spec: Partial<RolloutRequest>, most = 4): Promise<string[]> {
    const ends: string[] = []
    while (ends.length < most && outcomeOf(this.last) !== 'done' && (await this.accept()))
      ends.push(await this.run(spec))
    return ends
  }

  async workload(kind: Kind, app: string, replicas: number, options: Partial<WorkloadOptions> = {}): Promise<void> {
    await runWorkload(this.api, kind, app, { on: {}, replicas, ...options })
    if (options.untilReady !== false) await this.untilStatus(kind, app, replicas)
  }

  async untilStatus(kind: Kind, app: string, ready: number): Promise<void> {
    const has = async () => {
      const { status } = await this.api.ok('GET', pathOf(kind, app))
      return (status?.readyReplicas ?? status?.numberReady ?? 0) === ready
    }
    await waitUntil(has, { for: `${ready} Ready pods of ${app}` })
  }

  deploy(kind: Kind, app: string, annotations: object): Promise<unknown> {
    return this.api.ok('PATCH', pathOf(kind, app), { spec: { template: { metadata: { annotations } } } })
  }

  scale(kind: Kind, app: string, replicas: number): Promise<unknown> {
    return this.api.ok('PATCH', pathOf(kind, app), { spec: { replicas } })
  }

  async crash(app: string, node?: string): Promise<void> {
    await setReady(this.api, app, false, node)
    const isDown = async () => (await serving(this.api, app)).every(({ spec }) => node && spec.nodeName !== node)
    await waitUntil(isDown, { for: `the crash of ${app}` })
  }

  async deletePods(app: string, node: string): Promise<void> {
    for (const { metadata, spec } of await podsOf(this.api, app))
      if (spec.nodeName === node) await this.api.call('DELETE', `${PODS}/${metadata.name}`, { gracePeriodSeconds: 0 })
  }

  async die(node: string): Promise<void> {
    this.bed.cluster.kubelets.script(node, { neverReady: true })
    await untilReadiness(this.bed, node, false)
  }

  async remove(node: string): Promise<void> {
    this.bed.cluster.kubelets.script(node, { doesNotRegister: true })
    this.bed.cluster.cloud.removeMachine(node)
    await this.api.call('DELETE', `/api/v1/nodes/${node}`)
  }

  /** Runs `act` once, when the provider is asked to stop this machine. */
  atStopOf(machine: string, act: () => Promise<unknown>): void {
    let acted: Promise<unknown> | undefined
    const actOnce = async () => {
      acted ??= act()
      await acted
    }
    this.bed.cluster.cloud.onRequest({ call: 'stop', machine }, actOnce, 'arrival')
  }

  /** Moves each date in noderoll's ConfigMap into the past. */
  async letDaysPass(days: number): Promise<void> {
    const earlier = (date: string) => new Date(Date.parse(date) - days * 86_400_000).toISOString()
    const data = JSON.parse(JSON.stringify(await this.bed.record()).replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, earlier))
    await this.api.ok('PATCH', '/api/v1/namespaces/kube-system/configmaps/noderoll', { data })
  }

  async ready(app: string): Promise<number> {
    return (await serving(this.api, app)).length
  }

  stops(): string[] {
    return this.bed.acts().flatMap((act) => /^stop (.*)/.exec(act)?.[1] ?? [])
  }

  large(): number {
    const { cloud, name } = this.bed.cluster
    return cloud.machinesOf(name).filter(({ offering }) => offering === 'large').length
  }

  async cordoned(): Promise<string[]> {
    return (await this.bed.nodes()).filter(isCordoned).map(({ metadata }) => metadata.name)
  }
}

function pathOf(kind: Kind, app: string): string {
  return `/apis/apps/v1/namespaces/default/${kind.toLowerCase()}s/${app}`
}
