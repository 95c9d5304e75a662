import type { KubeObject } from '../../../simulation/kube-api.ts'
import { type KubeletScript, NO_ODDITIES } from '../../../simulation/kubelets/kubelet-script.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import type { Answer, Call } from '../endpoints/receiver.ts'
import { reading } from '../open-change/endpoints.ts'
import { isCordoned, isReady } from '../rollout/batch-nodes.ts'
import { hasCrashedAgain, watchPods } from '../rollout/pod-faults.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'
import { serving } from '../rollout/workloads.ts'
import { waitUntil } from '../wait.ts'
import { type ChainPlan, type Fault, mainAppOf } from './chain-plan.ts'
import type { ChainPool } from './chain-pool.ts'

interface Effect {
  readonly damage?: Partial<KubeletScript>
  /** The limits that the damage runs into. All others stay long, so that a busy machine does not fail a rollout. */
  readonly limits?: Partial<RolloutRequest>
  readonly isLate?: true
}

const QUICK = { timeout: '1s' }
const NOT_READY = { verify: { ...QUICK, settle: 0 }, preflight: QUICK, workloads: QUICK }
/** A pod in a crash loop must die before it proves the change. So these faults keep the long `workloads.timeout`. */
const UP_MS = 200
const EFFECTS: Partial<Record<Fault, Effect>> = {
  'boots too slowly': { damage: { notReadyMs: 2_500 }, limits: NOT_READY },
  'node is never Ready': { damage: { neverReady: true }, limits: NOT_READY },
  'DaemonSet crashes': { damage: { failingApps: ['agent'] }, limits: NOT_READY },
  'Deployment crashes': { damage: { failingApps: ['web'] }, limits: { workloads: QUICK } },
  'DaemonSet has a crash loop': { damage: { crashingApps: { agent: UP_MS } } },
  'Deployment has a crash loop': { damage: { crashingApps: { web: UP_MS } } },
  'nodes are cut off': { damage: { isCutOff: true }, limits: { workloads: QUICK } },
  'node fails later': { damage: { neverReady: true }, limits: NOT_READY, isLate: true },
  'disk fills later': { damage: { hasDiskPressure: true }, limits: NOT_READY, isLate: true },
  'DaemonSet crashes later': { damage: { failingApps: ['agent'] }, limits: NOT_READY, isLate: true },
}

/** A late fault begins before one of these steps, when a changed node is back in service. */
const LATER_STEPS = ['checkSoak', 'cordonNodes', 'addMachine']

/** The reason why a change is bad. Its damage follows the machines that have the change. */
export class Cause {
  /** True while the operator takes the change back. The hook tests the change, so it then passes. */
  isWithdrawn = false
  readonly #bed: RolloutBed
  readonly #pool: ChainPool
  readonly #plan: ChainPlan
  readonly #effect: Effect
  readonly #damaged = new Set<string>()
  readonly #crashingPods: () => KubeObject[]
  #state: 'latent' | 'active' | 'repaired'

  constructor(bed: RolloutBed, pool: ChainPool, plan: ChainPlan) {
    this.#bed = bed
    this.#pool = pool
    this.#plan = plan
    this.#effect = EFFECTS[plan.fault] ?? {}
    this.#crashingPods = this.#effect.damage?.crashingApps ? watchPods(bed, mainAppOf(plan)) : () => []
    this.#state = this.#effect.isLate ? 'latent' : 'active'
  }

  /** True if the change cannot succeed without a repair. */
  get isInForce(): boolean {
    return this.#state === 'active' && !['none', 'boots too slowly'].includes(this.#plan.fault)
  }

  get limits(): Partial<RolloutRequest> {
    const { limits = {} } = this.#effect
    // A new instance may take both limits to become Ready.
    return limits.verify && this.#plan.way.startsWith('replace') ? { ...limits, machineTimeout: '3s' } : limits
  }

  /** True if a step waits for a crash loop that will not end. */
  isInVain(wait: string): boolean {
    if (!this.isInForce || this.isWithdrawn || !wait.includes(`default/${mainAppOf(this.#plan)}`)) return false
    const loops = (pod: KubeObject) => this.#damaged.has(pod.spec.nodeName) && hasCrashedAgain(pod)
    return /^(awaitWorkloads|verify)/.test(wait) && this.#crashingPods().some(loops)
  }

  answer({ path, body }: Call): Answer {
    const is = (fault: Fault) => this.#plan.fault === fault && this.isInForce
    if (path !== '/webhook') return reading(is('gate fails') ? this.#changed().length : 0)
    const refuses = is('hook refuses') && !this.isWithdrawn && body.type === 'node.afterVerify'
    return refuses ? { status: 400, body: { reason: 'the smoke test fails' } } : { status: 200 }
  }

  /** Damages the machines that have got the change, and heals the others. */
  spread(): void {
    const { damage } = this.#effect
    if (damage === undefined) return
    const { cloud, kubelets, name: cluster } = this.#bed.cluster
    const bad = this.#state === 'active' ? this.#changed() : []
    for (const { name } of cloud.machinesOf(cluster)) {
      if (bad.includes(name) === this.#damaged.has(name)) continue
      if (!this.#damaged.delete(name)) this.#damaged.add(name)
      kubelets.script(name, bad.includes(name) ? damage : NO_ODDITIES)
    }
  }

  async beforeStep(step: string): Promise<void> {
    const begins = this.#state === 'latent' && LATER_STEPS.includes(step) && (await this.#isAnyInService())
    if (begins) this.#state = 'active'
    this.spread()
    if (begins || step === 'verifyHealth') await this.#untilVisible()
  }

  async repair(dead?: string): Promise<void> {
    this.#state = 'repaired'
    this.spread()
    const { cloud, kubelets, name: cluster } = this.#bed.cluster
    const alive = () =>
      cloud.machinesOf(cluster).flatMap(({ name, power }) => (name !== dead && power === 'running' ? name : []))
    const isHealed = async () =>
      (await this.#bed.nodes()).every((node) => isReady(node) || !alive().includes(node.metadata.name))
    await (dead === undefined ? kubelets.untilReady() : waitUntil(isHealed, { for: 'the repair' }))
  }

  #changed(): string[] {
    const { cloud, name: cluster } = this.#bed.cluster
    return cloud.machinesOf(cluster).flatMap(({ name }) => (this.#pool.versionOf(name) === 'new' ? name : []))
  }

  async #isAnyInService(): Promise<boolean> {
    const changed = this.#changed()
    if (changed.length === 0) return false
    const nodes = await this.#bed.nodes()
    // A spare is not proven before an old node has gone.
    if (nodes.length - changed.length >= this.#plan.size) return false
    return nodes.some((node) => changed.includes(node.metadata.name) && isReady(node) && !isCordoned(node))
  }

  /** A rollout can find only the damage that the API server shows. */
  async #untilVisible(): Promise<void> {
    const { neverReady, hasDiskPressure, failingApps: [app] = [] } = this.#effect.damage ?? {}
    if (this.#damaged.size === 0 || (!neverReady && !hasDiskPressure && app === undefined)) return
    const lookHealthy = async (): Promise<string[]> =>
      app === undefined
        ? (await this.#bed.nodes())
            .filter((node) => isReady(node) && !JSON.stringify(node.spec).includes('pressure'))
            .map(({ metadata }) => metadata.name)
        : (await serving(this.#bed.kube.api, app)).map(({ spec }) => spec.nodeName)
    await waitUntil(async () => !(await lookHealthy()).some((name) => this.#damaged.has(name)), { for: 'the damage' })
  }
}
