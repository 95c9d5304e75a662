import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { CRASHES, Living } from '../../rollout/living/living.ts'
import { outcomeOf, sayEnd } from '../open-change/ends.ts'
import { follow, remediesOf } from '../open-change/remedies.ts'
import { addBudget, PODS, podsOf } from '../rollout/batch-pods.ts'
import { followPods } from '../rollout/placed-pods.ts'
import { clientOf, crashingAfter, restartsOf, untilReadyInLoop } from '../rollout/pod-faults.ts'
import type { RolloutBed, RolloutEnd } from '../rollout/rollout-bed.ts'
import { NEVER_READY, serving, setReady } from '../rollout/workloads.ts'
import { waitUntil } from '../wait.ts'
import { type Attempt, type ChainPlan, mainAppOf } from './chain-plan.ts'

/** Something that really needs a person, and the stop that it may cause once. */
interface Obstacle {
  readonly types: readonly string[]
  readonly step: string
  readonly reason: string
  /** The workload that the remedy no longer protects. */
  readonly givesUp?: string
}

/** What a cluster contains and what other people do in it, apart from the change. */
export class Life {
  /** The node that was dead before the first rollout. */
  dead: string | undefined
  /** What the operator has added to the spec, because a remedy said so. */
  advised: Partial<RolloutRequest> = {}
  /** The workloads that other people have broken. */
  readonly broken = new Set<string>()
  readonly #bed: RolloutBed
  readonly #plan: ChainPlan
  readonly #ops: Living
  readonly #obstacles = new Set<Obstacle>()
  #events = 0

  constructor(bed: RolloutBed, plan: ChainPlan) {
    this.#bed = bed
    this.#plan = plan
    this.#ops = new Living(bed)
  }

  /** A replacement removes the dead node. Each other strategy skips it, unless a rollout has begun with that node. */
  staysOld(old: readonly string[]): number {
    return this.dead !== undefined && !this.#replaces && old.includes(this.dead) ? 1 : 0
  }

  /** The pod of `web` on a dead node counts against its limit, because `web` has no spare node. */
  get lostPods(): number {
    return this.dead !== undefined && mainAppOf(this.#plan) === 'web' ? 1 : 0
  }

  get #replaces(): boolean {
    return this.#plan.way.startsWith('replace')
  }

  async begin(): Promise<void> {
    const [ops, { life, size }] = [this.#ops, this.#plan]
    const nodes = (await this.#bed.nodes()).map(({ metadata }) => metadata.name).sort()
    if (life.includes('broken critical pod'))
      await ops.workload('DaemonSet', 'logs', size, {
        priorityClass: 'system-node-critical',
        annotations: CRASHES,
        untilReady: false,
      })
    if (life.includes('dead node')) {
      this.dead = nodes.at(-1) ?? ''
      await ops.die(this.dead)
      // Kubernetes marks the pods of such a node as not Ready.
      await ops.crash(mainAppOf(this.#plan), this.dead)
      this.#bed.cluster.kubelets.script(this.dead, { unreadyApps: ['web', 'agent'] })
      if (!this.#replaces)
        this.#obstacles.add({ types: ['PreflightFailed'], step: 'preflight', reason: `node ${this.dead} is not ready` })
    }
    await ops.workload('Deployment', 'api', 2)
    if (life.includes('broken replica')) await this.#addBrokenReplica(nodes[0] ?? '')
    if (life.includes('local database')) await this.#addShop(nodes[1] ?? '')
    if (life.includes('strict budget')) {
      await ops.workload('Deployment', 'ledger', 1)
      await addBudget(ops.api, 'ledger', 1)
      this.#obstacles.add({
        types: ['SettingsRefused', 'DrainBlocked'],
        step: 'drain',
        reason: 'budget default/ledger',
      })
    }
    if (life.includes('old crash loop')) {
      await ops.workload('Deployment', 'leaky', 1, { annotations: crashingAfter(400), untilReady: false })
      await untilReadyInLoop(ops.api, 'leaky')
      // A new pod has no restarts yet, so one look of the judge can take it for healthy.
      this.broken.add('leaky')
    }
    if (life.includes('unrelated outage')) {
      await ops.workload('Deployment', 'relay', 1)
      await ops.workload('Deployment', 'mail', 1, { annotations: clientOf('relay') })
    }
    // With so many clients, a single node that is cut off takes more of them than the limit allows.
    if (this.#plan.fault === 'nodes are cut off')
      await ops.workload('Deployment', 'front', 2 * size, { annotations: clientOf('agent') })
  }

  /** Begins the unrelated outage with the first node. It lasts, so it stops a good change until the spec skips it. */
  async beforeStep(step: string): Promise<void> {
    if (step !== 'cordonNodes' || !this.#plan.life.includes('unrelated outage') || this.broken.has('mail')) return
    this.broken.add('mail')
    await this.#ops.scale('Deployment', 'relay', 0)
    await this.#ops.untilStatus('Deployment', 'mail', 0)
    this.#obstacles.add({ types: ['WorkloadsUnhealthy', 'SoakFailed'], step: 'awaitWorkloads', reason: 'default/mail' })
  }

  async happen(event: Attempt['afterwards']): Promise<void> {
    const [ops, number] = [this.#ops, ++this.#events]
    if (event === 'deploy') await ops.deploy('Deployment', 'api', { version: `${number}` })
    if (event === 'scaling') await ops.scale('Deployment', 'api', 2 + (number % 2))
    if (event === 'weeks pass' && (await this.#bed.record())) await this.#letDaysPass(21)
    if (event === 'one crash') await this.#crashOnce()
    if (event === 'restart') await this.#restartFailing({ 'kubectl.kubernetes.io/restartedAt': `${number}` })
  }

  /** If a real obstacle has stopped the rollout, follows the first remedy that a program can follow, and returns its text. */
  async overcome(end: RolloutEnd): Promise<string | null> {
    const obstacle = [...this.#obstacles].find(
      ({ types, reason }) => types.includes(outcomeOf(end)) && sayEnd(end).includes(reason),
    )
    // The chains start no pod first, so they lower a budget that has caused a refusal.
    const isRefused = outcomeOf(end) === 'SettingsRefused'
    const remedy = remediesOf(end).find(
      ({ kind, command, spec }) => (command ?? (spec && !isRefused)) && !['wait', 'undo', 'accept'].includes(kind),
    )
    if (obstacle === undefined || remedy === undefined) return null
    this.advised = await follow(this.#bed, remedy, this.advised)
    this.#obstacles.delete(obstacle)
    if (obstacle.givesUp !== undefined) this.broken.add(obstacle.givesUp)
    return remedy.text
  }

  /** With `maxUnavailable: 0`, noderoll may drain no node for a canary that has lost its pods. So a person starts one. */
  async fillCanary(end: RolloutEnd): Promise<boolean> {
    const [, node] = /failed under pods.*start a pod on ([\w-]+)/is.exec(sayEnd(end)) ?? []
    if (node === undefined || this.#plan.way !== 'replace') return false
    await this.#ops.workload('Deployment', 'probe', 1, { on: node })
    return true
  }

  /** True if a step waits for an obstacle that only a person can remove. */
  isInVain(wait: string): boolean {
    return [...this.#obstacles].some(({ step, reason }) => wait.startsWith(step) && wait.includes(reason))
  }

  /** The broken replica must age with the record. Otherwise, it would look like a pod that has only just begun to start. */
  async #letDaysPass(days: number): Promise<void> {
    const { api } = this.#ops
    await this.#ops.letDaysPass(days)
    const broken = (await podsOf(api, 'queue')).find(({ metadata }) => metadata.name === 'queue-1')
    if (broken?.status?.conditions === undefined) return
    const conditions = broken.status.conditions.map((one: { lastTransitionTime: string }) => ({
      ...one,
      lastTransitionTime: new Date(Date.parse(one.lastTransitionTime) - days * 86_400_000).toISOString(),
    }))
    await api.ok('PATCH', `${PODS}/queue-1/status`, { status: { conditions } })
  }

  async #crashOnce(): Promise<void> {
    const pod = (await serving(this.#ops.api, 'api')).find((one) => restartsOf(one) === 0)
    if (pod === undefined) return
    const { name } = pod.metadata
    this.#bed.cluster.kubelets.crashOnce(name)
    // The step can be the last one, and the judge does not wait for a recovery.
    const isOver = async () =>
      (await podsOf(this.#ops.api, 'api')).every((one) => one.metadata.name !== name || restartsOf(one) > 0)
    await waitUntil(isOver, { for: `the restart of ${name}` })
  }

  /** `queue-1` has damaged data, so it fails on each node. */
  async #addBrokenReplica(preferred: string): Promise<void> {
    const { api } = this.#ops
    const patch = { metadata: { annotations: { [NEVER_READY]: 'false' } } }
    followPods(this.#bed, 'queue', ({ metadata: { name, annotations } }, isGone) => {
      if (!isGone && name === 'queue-0' && annotations?.[NEVER_READY] === 'true')
        api.call('PATCH', `${PODS}/${name}`, patch).catch(() => undefined)
    })
    await this.#ops.workload('StatefulSet', 'queue', 2, { preferred, annotations: CRASHES, untilReady: false })
    await this.#ops.untilStatus('StatefulSet', 'queue', 1)
    const reason = 'default/queue can spare no further pod'
    this.#obstacles.add({ types: ['DrainBlocked'], step: 'drain', reason, givesUp: 'queue' })
  }

  /** A new pod of `shop` becomes Ready only while `db` runs. A machine that is replaced can hold no local data. */
  async #addShop(node: string): Promise<void> {
    const { api } = this.#ops
    await this.#ops.workload('StatefulSet', 'db', 1, this.#replaces ? { preferred: node } : { on: node })
    const connect = async () => (await serving(api, 'db')).length > 0 && setReady(api, 'shop', true)
    for (const app of ['db', 'shop']) followPods(this.#bed, app, () => void connect().catch(() => undefined))
    await this.#ops.workload('Deployment', 'shop', 2, { preferred: node, annotations: CRASHES })
  }

  /** The first answer of a team to a failing application. The embedded controllers replace no pod of a DaemonSet. */
  async #restartFailing(annotations: object): Promise<void> {
    const ops = this.#ops
    if (mainAppOf(this.#plan) === 'web') return void (await ops.deploy('Deployment', 'web', annotations))
    await ops.deploy('DaemonSet', 'agent', annotations)
    const working = (await serving(ops.api, 'agent')).map(({ spec }) => spec.nodeName)
    for (const { spec } of await podsOf(ops.api, 'agent'))
      if (!working.includes(spec.nodeName)) await ops.deletePods('agent', spec.nodeName)
  }
}
