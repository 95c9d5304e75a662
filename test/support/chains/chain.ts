import type { RolloutRequest } from '../../../src/spec/schema.ts'
import type { Receiver } from '../endpoints/receiver.ts'
import { worldOf } from '../judge/bed-judge.ts'
import { harmBetween } from '../judge/harm.ts'
import type { World } from '../judge/world.ts'
import { NO_ERRORS } from '../open-change/endpoints.ts'
import { leftOpenBy, outcomeOf, sayEnd } from '../open-change/ends.ts'
import { runWorkload } from '../rollout/batch-pods.ts'
import { waitsWhere } from '../rollout/pod-faults.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'
import { Cause } from './cause.ts'
import { type Attempt, type ChainPlan, mainAppOf } from './chain-plan.ts'
import { type ChainPool, startChainPool, type Version } from './chain-pool.ts'
import { Life } from './life.ts'
import { type Attempted, attempt, type Conduct, type Stage } from './operator.ts'
import { Reach } from './reach.ts'

/** The failures that a bad change causes. */
const OF_THE_CHANGE = [
  'VerifyFailed',
  'WorkloadsUnhealthy',
  'PreflightFailed',
  'SoakFailed',
  'GateFailed',
  'HookFailed',
]
const PATIENT: Conduct = { interruption: 'none', at: 0, atApproval: 'approve', releasesFirst: false }

/** What the world and the operator know about one change. An undo ends it. */
interface Change {
  readonly before: World
  readonly reach: Reach
  isStored: boolean
  /** How many machines the change may reach before an approval. */
  unapproved: number
  /** `unsure`: a terminate has followed the approval, so the rollout may have lost it. */
  approval: 'none' | 'given' | 'unsure'
  firstFailure: { readonly count: number; readonly touched: number } | null
}

/** Runs the rollouts of a plan one after the other, until one of them breaks a promise. */
export class Chain {
  readonly story: string[] = []
  readonly violations: string[] = []
  readonly #bed: RolloutBed
  readonly #plan: ChainPlan
  readonly #stage: Stage
  readonly #life: Life
  /** What other people do during the running rollout, and after how many more steps. */
  #meanwhile: { readonly event: Attempt['meanwhile']; steps: number } | null = null
  #pool!: ChainPool
  #cause!: Cause
  #change!: Change

  constructor(bed: RolloutBed, plan: ChainPlan, clients: Stage['clients']) {
    this.#bed = bed
    this.#plan = plan
    this.#life = new Life(bed, plan)
    this.#stage = {
      ...{ bed, clients, canHold: plan.rules.includes('approval') || plan.fault === 'gate fails' },
      beforeStep: async (step) => {
        this.#look()
        if (this.#meanwhile && --this.#meanwhile.steps === 0)
          await this.#happen(this.#meanwhile.event, ` before ${step}`)
        await this.#life.beforeStep(step)
        await this.#cause.beforeStep(step)
      },
      onRequest: () => {
        this.#checkApproval()
        if (this.#change.approval === 'given') this.#violate('lost approval', 'the rollout asks for it again')
      },
    }
  }

  async play(receiver: Receiver): Promise<void> {
    await this.#setUp(receiver)
    const unsubscribe = this.#bed.cluster.cloud.machineChanges.subscribe(() => this.#look())
    // Real hosts send no events.
    const timer = ['services', 'reboot'].includes(this.#plan.way) ? setInterval(() => this.#look(), 100) : undefined
    try {
      for (const one of this.#plan.attempts) {
        this.#meanwhile = { event: one.meanwhile, steps: one.meanwhileAt }
        const isFinished = await this.#try(one)
        this.#meanwhile = null
        if (isFinished || this.violations.length > 0) return
        await this.#happen(one.afterwards)
      }
      await this.#end()
    } finally {
      clearInterval(timer)
      unsubscribe()
    }
  }

  async #setUp(receiver: Receiver): Promise<void> {
    const [bed, { size, bootMs }] = [this.#bed, this.#plan]
    this.#pool = await startChainPool(bed, this.#plan)
    this.#cause = new Cause(bed, this.#pool, this.#plan)
    bed.cluster.cloud.state.delays.bootMs = bootMs
    receiver.calls.length = 0
    receiver.answer = (call) => this.#cause.answer(call)
    // Each node has one pod, so a crashed pod cannot recover by moving to an old node.
    const everywhere = { on: {}, replicas: size, apart: true }
    if (mainAppOf(this.#plan) === 'web') await runWorkload(bed.kube.api, 'Deployment', 'web', everywhere)
    else await runWorkload(bed.kube.api, 'DaemonSet', 'agent', { on: {}, replicas: size })
    await this.#life.begin()
    bed.expiresAt = waitsWhere((wait) => this.#life.isInVain(wait) || this.#cause.isInVain(wait))
    await bed.startWorker()
    await this.#beginChange()
  }

  async #beginChange(): Promise<void> {
    const [before, reach] = [await worldOf(this.#bed), new Reach(this.#bed, this.#pool)]
    this.#change = { before, reach, isStored: false, unapproved: 1, approval: 'none', firstFailure: null }
    this.#cause.isWithdrawn = false
  }

  async #happen(event: Attempt['afterwards'], when = ''): Promise<void> {
    if (event === 'nothing') return
    this.story.push(`(${event}${when})`)
    await this.#life.happen(event)
    // The progress of a reboot expires, so its stages begin again.
    if (event === 'weeks pass' && !this.#pool.canCorrect)
      Object.assign(this.#change, { approval: 'none', unapproved: this.#change.reach.count() + 1 })
  }

  #look(): void {
    this.#change.reach.look()
    this.#cause.spread()
  }

  /** Runs one command without a repair. Returns true if the change is finished. */
  async #try({ command: wanted, ...conduct }: Attempt): Promise<boolean> {
    const change = this.#change
    const command = this.#canRun(wanted) ? wanted : 'same'
    if (command === 'undo') {
      await this.#undo(conduct)
      return false
    }
    const countBefore = change.reach.count()
    const { end, acts } = await this.#run(command, await this.#specOf(command, conduct), conduct)
    change.isStored = true
    this.#checkApproval()
    this.#checkSpread()
    if (change.firstFailure !== null && acts.includes('cancel at the gate'))
      this.#violate('hangs', 'a retry of a failure must fail, and not wait at the gate')

    const outcome = outcomeOf(end)
    // Such a chain would pass without meeting its fault.
    if (outcome === 'SettingsRefused' && !change.reach.hasBegun)
      this.#violate('needless stop', 'nothing in the cluster justifies a refusal')
    const isUndisturbed = acts.every((act) => ['approved', 'released first'].includes(act))
    if (this.#plan.fault === 'none' && isUndisturbed && !['done', 'ApprovalTimedOut'].includes(outcome))
      this.#violate('needless stop', 'the change is good, and no obstacle is left')
    const isCaused = OF_THE_CHANGE.includes(outcome) && !acts.some((act) => act.startsWith('refusal'))
    if (isCaused && this.#cause.isInForce && change.reach.hasBegun)
      change.firstFailure ??= { count: change.reach.peak, touched: this.#touchedAlive() }
    const hasSkipped = ['other pool', 'reboot'].includes(command) && change.reach.count() === countBefore
    if (outcome !== 'done' || hasSkipped) return false
    const old = change.reach.with('old')
    const isComplete = old.length === this.#life.staysOld(old) && leftOpenBy(end).length === 0
    const isFinished = isComplete || command === 'same' || command === 'no pools'
    if (isFinished && this.#cause.isInForce) this.#violate('false done', 'nobody has repaired the fault')
    else await this.#checkWorld(isFinished ? 'new' : null)
    return isFinished
  }

  #canRun(command: Attempt['command']): boolean {
    const { isStored, reach, firstFailure } = this.#change
    if (command === 'undo') return this.#pool.canUndo && reach.hasBegun
    // Without a failure, a reboot may run, and the test could not tell its restarts from those of the change.
    if (command === 'reboot') return this.#pool.reboot !== undefined && firstFailure !== null
    if (command === 'no pools') return isStored && this.#pool.canUndo
    if (command === 'other pool') return isStored && !['services', 'reboot'].includes(this.#plan.way)
    return true
  }

  async #specOf(command: Attempt['command'], { atApproval }: Conduct): Promise<RolloutRequest> {
    const { pools: _, reboot: __, ...target } = await this.#patientSpec('new', false)
    const { limits } = this.#cause
    const verify = { ...target.verify, ...limits.verify }
    const impatient = { ...limits, verify, workloads: { ...target.workloads, ...limits.workloads } }
    if (command === 'no pools') return { ...target, ...impatient }
    if (command === 'other pool') return { ...target, ...impatient, pools: { control: {} } }
    if (command === 'reboot') return { ...target, ...impatient, pools: { worker: {} }, reboot: this.#pool.reboot }
    const timesOut = atApproval === 'time out' && this.#change.approval === 'none'
    return {
      ...(await this.#patientSpec('new', true, timesOut)),
      ...impatient,
      ...(command === 'limit' && { limit: 1 }),
    }
  }

  async #patientSpec(version: 'new' | 'corrected', hasRules = true, timesOut = false): Promise<RolloutRequest> {
    const has = (rule: ChainPlan['rules'][number]) => hasRules && this.#plan.rules.includes(rule)
    const soak = (rule: 'canary soak' | 'last soak') => has(rule) && { soak: '1s' }
    const approval = has('approval') && { approval: true, ...(timesOut && { approvalTimeout: '1s' }) }
    const canary = has('canary soak') || has('approval') ? [{ nodes: 1, ...soak('canary soak') }] : []
    const stages = [...canary, ...(approval || has('last soak') ? [{ ...approval, ...soak('last soak') }] : [])]
    return {
      ...(await this.#pool.spec(version)),
      ...(this.#plan.slowStart && { slowStart: true }),
      checkInterval: '1s',
      workloads: { timeout: '30s', maxUnavailable: this.#plan.atOnce + this.#life.lostPods },
      ...(stages.length > 0 && { stages }),
      ...(has('hooks') && { hooks: { beforeDrain: 'hook', afterVerify: 'hook' } }),
      ...(has('gate') && { gates: [NO_ERRORS] }),
    }
  }

  /** Takes the change back. If the plan interrupts the undo, a second undo must finish it. */
  async #undo(conduct: Conduct): Promise<void> {
    const { touched } = this.#change.reach
    const touchedBefore = touched.size
    const spec = { ...(await this.#patientSpec('new')), undo: true }
    this.#cause.isWithdrawn = true
    const first = await this.#run('undo', spec, conduct)
    const isInterrupted = outcomeOf(first.end) !== 'done' && first.acts.some((act) => act.includes(' before '))
    const last = isInterrupted ? await this.#run('undo', spec, PATIENT) : first
    if (touched.size > touchedBefore) this.#violate('spread', 'the undo has touched a machine that the change had not')
    await this.#checkSuccess(last, 'old')
    await this.#beginChange()
  }

  async #end(): Promise<void> {
    const { ending, attempts } = this.#plan
    const conduct = { ...PATIENT, releasesFirst: attempts[0]?.releasesFirst ?? false }
    // A failing gate is a real obstacle for new settings, unless a rollout has found that the change is its cause.
    const isGated =
      ending === 'corrected settings' && this.#plan.fault === 'gate fails' && this.#change.firstFailure === null
    if ((ending === 'undo' || isGated) && this.#canRun('undo')) return this.#undo(conduct)
    const version = ending === 'corrected settings' && this.#pool.canCorrect ? 'corrected' : 'new'
    if (version === 'new') await this.#cause.repair(this.#life.dead)
    else {
      this.#cause.isWithdrawn = true
      Object.assign(this.#change, { approval: 'none', unapproved: this.#change.reach.count() + 1 })
    }
    const title = version === 'new' ? 'same, after the repair' : 'corrected settings'
    const spec = await this.#patientSpec(version)
    let last = await this.#run(title, spec, conduct)
    if (await this.#life.fillCanary(last.end)) last = await this.#run(`${title}, with a pod as advised`, spec, conduct)
    this.#checkApproval()
    await this.#checkSuccess(last, version)
  }

  async #run(title: string, spec: RolloutRequest, conduct: Conduct): Promise<Attempted> {
    const { advised } = this.#life
    const workloads = { ...spec.workloads, ...advised.workloads }
    const { end, acts } = await attempt(this.#stage, { ...spec, ...advised, workloads }, conduct)
    this.#look()
    const isTerminated = acts.some((act) => act.startsWith('terminate'))
    if (acts.includes('approved')) this.#change.approval = isTerminated ? 'unsure' : 'given'
    this.story.push(`${[title, ...acts].join(', ')} -> ${sayEnd(end).slice(0, 400)}\n     ${this.#change.reach}`)
    if (acts.some((act) => act.endsWith('hangs'))) this.#violate('hangs', 'the rollout did not end')
    if (/node (\S+) is not ready.*start a pod on \1/is.test(sayEnd(end)))
      this.#violate('bad advice', 'no pod can start there')
    const remedy = await this.#life.overcome(end)
    return remedy === null ? { end, acts } : this.#run(`${title}, as advised (${remedy})`, spec, conduct)
  }

  #checkApproval(): void {
    const { approval, unapproved, reach } = this.#change
    if (this.#plan.rules.includes('approval') && approval === 'none' && reach.count() > unapproved)
      this.#violate('no approval', `the change has reached ${reach.count()} machines`)
  }

  /** A retry may try its one new machine in place of the dead one. */
  #touchedAlive(): number {
    return [...this.#change.reach.touched].filter((name) => name !== this.#life.dead).length
  }

  #checkSpread(): void {
    const { firstFailure, reach } = this.#change
    if (firstFailure !== null && (reach.count() > firstFailure.count || this.#touchedAlive() > firstFailure.touched))
      this.#violate('spread', 'the change has reached a further machine after its first failure')
  }

  async #checkSuccess({ end }: Attempted, version: Version): Promise<void> {
    if (outcomeOf(end) !== 'done') return this.#violate('no way on', 'the rollout must be done without a flag')
    if (leftOpenBy(end).length > 0) this.#violate('no way on', 'the change is still open')
    await this.#checkWorld(version)
  }

  /** Checks the world after "done". With `version`, the whole pool must have this version. */
  async #checkWorld(version: Version | null): Promise<void> {
    const { before, reach } = this.#change
    for (const harm of harmBetween(before, await worldOf(this.#bed), this.#life.broken))
      this.#violate('false done', harm)
    const { size } = this.#plan
    const expected = version === 'old' ? size : size - this.#life.staysOld(reach.with('old'))
    if (version !== null && (reach.with(version).length !== expected || reach.machines().length !== size))
      this.#violate('false done', `the pool must have exactly ${size} machines, ${expected} of them ${version}`)
  }

  #violate(promise: string, why: string): void {
    const violation = `${promise}: ${why}`
    if (!this.violations.includes(violation)) this.violations.push(violation)
  }
}
