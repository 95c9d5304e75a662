import { Container } from '../../../simulation/kubelets/container.ts'
import {
  creatingPatch,
  notReadyPatch,
  type PodObject,
  pastDeadlinePatch,
  runningPatch,
} from '../../../simulation/kubelets/pod-object.ts'
import { isTestPod } from '../../../simulation/kubelets/test-pod.ts'
import { isFinished, PODS, type Pod } from '../../../simulation/kubernetes/kinds/pod.ts'
import { deleteObject } from '../../../simulation/kubernetes/objects/deletion.ts'
import type { LonePod, Symptom } from '../story.ts'
import { cancel, later, seconds } from '../virtual/clock.ts'
import type { RunningApp } from './app.ts'
import { isOfJob } from './cron-jobs.ts'
import type { Fault } from './faults.ts'
import { lonePodOf, READINESS_GATE } from './lone-pod-marks.ts'
import type { Machine } from './machine.ts'
import type { World } from './world.ts'

const BACK_OFF_MS = 10_000
export const CREATING_SECONDS = 3
const CRASH_MS = 900
const WATCH_MS = 100
/** A client notices a change of its server at its next probe. */
const PROBE_MS = 10_000
const PERSON_MS = 60_000
/** A kubelet repeats a failed mount after at most this time, and a failed sandbox more often. */
const EVENT_MS = 122_000
const SEALED = 'vault-sealed'

/** Runs the pods that have a node. */
export class Kubelets {
  /** During a long pause, containers crash without a report. That only saves CPU time. */
  isQuiet = false
  readonly #pods = new Map<string, RunningPod>()

  constructor(world: World) {
    world.store.subscribe(({ resource, object, deleted }) => {
      if (resource !== PODS || !(object as Pod).spec.nodeName || isTestPod(object)) return
      if (isOfJob(object) && !lonePodOf(world, object as Pod)) return
      const { uid } = object.metadata
      const pod = this.#pods.get(uid) ?? new RunningPod(world, object as Pod)
      pod.see(object as Pod, deleted)
      if (deleted) this.#pods.delete(uid)
      else this.#pods.set(uid, pod)
    })
    world.moments.subscribe((moment) => {
      if (!moment.startsWith('run ')) return
      for (const pod of this.pods.filter(({ awaitsPerson }) => awaitsPerson))
        later(() => Object.assign(pod, { awaitsPerson: false }).sync(), PERSON_MS)
    })
  }

  get pods(): RunningPod[] {
    return [...this.#pods.values()]
  }

  on(machine: Machine): RunningPod[] {
    return this.pods.filter((pod) => pod.machine === machine)
  }

  syncAll(): void {
    for (const pod of this.pods) pod.sync()
  }
}

export class RunningPod {
  object: Pod
  /** Missing for a pod of Longhorn, and for a lone one. */
  readonly app: RunningApp | undefined
  readonly lone: LonePod | undefined
  readonly machine: Machine
  readonly container = new Container()
  /** A fault of only this pod. It ends with the pod, or with a boot. */
  own: { readonly symptom: Symptom; readonly isPassing: boolean } | undefined
  awaitsPerson = false
  /** Later than its creation only while the registry fails. */
  readonly pulledAt: number
  /** When its status has first shown a fault, by the cause of that fault. */
  readonly failedAt: Partial<Record<Fault['by'], number>> = {}
  readonly #world: World
  #readiness = { ready: false, since: timestamp() }
  #startsAt: number | null
  #endsAt: number | undefined
  #isGone = false
  #showsOwnFault = false
  #reported = ''
  #timer: unknown

  constructor(world: World, object: Pod) {
    this.#world = world
    this.object = object
    this.app = world.apps.get(object.metadata.labels?.app ?? '')
    this.lone = lonePodOf(world, object)
    this.machine = world.machine(object.spec.nodeName)
    this.pulledAt = world.faults.nextPull()
    if (this.pulledAt > seconds()) later(() => this.sync(), (this.pulledAt - seconds()) * 1000)
    this.#startsAt = this.pulledAt + (this.app?.given.mount ?? this.lone?.pull ?? CREATING_SECONDS)
    this.#syncIn(WATCH_MS)
  }

  get name(): string {
    return this.object.metadata.name
  }

  get isTerminating(): boolean {
    return this.#endsAt !== undefined || this.#isGone
  }

  /** A pod on a silent node looks Ready until Kubernetes notices. */
  get looksReady(): boolean {
    return this.#readiness.ready && !this.isTerminating
  }

  get isServing(): boolean {
    return this.looksReady && this.machine.isUp && !this.isSealed
  }

  get isSealed(): boolean {
    return this.object.metadata.labels?.[SEALED] === 'true'
  }

  get lacksImage(): boolean {
    return this.app?.given.hasLostImage === true && !this.app.given.on?.includes(this.machine.name)
  }

  /** True until its program has ended, also while it shuts down. */
  get isRunning(): boolean {
    return this.container.isRunning && this.machine.isUp && seconds() < (this.#endsAt ?? Infinity)
  }

  see(object: Pod, isGone: boolean): void {
    this.object = object
    this.#isGone = isGone
    // Only noderoll sets a deadline in a story, and that one has passed.
    const mustEnd = object.metadata.deletionTimestamp || object.spec.activeDeadlineSeconds
    if (isGone && this.app?.given.lock) later(() => this.app?.sync(), WATCH_MS)
    if (!mustEnd || this.isTerminating) return
    this.#endsAt = seconds() + (this.app?.given.stop ?? 1)
    this.#syncIn(WATCH_MS)
    this.#tellClients()
  }

  delete(): void {
    if (!this.isTerminating) deleteObject(this.#world.store, PODS, 'default', this.name)
  }

  /** Source: Kubernetes, `addConditionAndDeletePod` in pkg/controller/tainteviction. */
  deleteForTaint(): void {
    if (this.isTerminating) return
    const { status } = this.object
    const condition = { type: 'DisruptionTarget', status: 'True', reason: 'DeletionByTaintManager' } as const
    this.#world.store.put(PODS, {
      ...this.object,
      status: { ...status, conditions: [...(status.conditions ?? []), condition] },
    })
    this.delete()
  }

  /** Source: Kubernetes, `evictPod` in pkg/kubelet/eviction/eviction_manager.go. */
  evictByKubelet(): void {
    const { status } = pastDeadlinePatch(this.#wire, timestamp()) as { status: Pod['status'] }
    const condition = { type: 'DisruptionTarget', status: 'True', reason: 'TerminationByKubelet' }
    const message = 'The node was low on resource: ephemeral-storage.'
    this.#endsAt = seconds()
    this.#report({
      status: { ...status, reason: 'Evicted', message, conditions: [...(status.conditions ?? []), condition] },
    })
  }

  /** Ends a pod without restarts. Source: Kubernetes, `getPhase` in pkg/kubelet/kubelet_pods.go. */
  finish(phase: 'Succeeded' | 'Failed'): void {
    const { status } = pastDeadlinePatch(this.#wire, timestamp()) as { status: Pod['status'] }
    this.#endsAt = seconds()
    this.#report({ status: { ...status, phase, reason: undefined } })
  }

  crash(): void {
    this.container.crash(BACK_OFF_MS)
    this.sync()
  }

  boot(): void {
    this.container.loseInBoot()
    this.own = undefined
    this.sync()
  }

  markNotReady(): void {
    if (this.app && this.machine.hasDied) this.app.hasShownOwnFault = true
    this.#setReady(false)
    this.#report(notReadyPatch(this.#wire, timestamp()), 0)
    this.#tellClients()
  }

  sync(): void {
    if (!this.machine.isUp || this.#isGone) return
    const fault = this.#world.faults.of(this)
    if (this.#showsOwnFault) this.#world.faults.shownBeside.set(this.app?.name ?? '', seconds())
    this.#showsOwnFault &&= fault?.by === 'life'
    if (this.#endsAt !== undefined) this.#end(this.#endsAt)
    else if (this.#startsAt !== null && (seconds() < this.#startsAt || fault?.symptom === 'stuck'))
      this.#create(this.#startsAt, fault)
    else this.#run(fault)
  }

  #end(at: number): void {
    if (seconds() < at) this.#syncIn((at - seconds()) * 1000)
    else if (this.object.metadata.deletionTimestamp) this.#world.store.remove(PODS, this.object)
    else if (!isFinished(this.object)) this.#report(pastDeadlinePatch(this.#wire, timestamp()))
  }

  #create(until: number, fault: Fault | null): void {
    this.#report(creatingPatch(this.#wire, 0, this.#readiness.since))
    const isStuck = fault?.symptom === 'stuck'
    if (isStuck) this.#show(fault)
    if (this.#failsPull) return
    const lacksDisks = isStuck && this.#world.faults.hits(this.machine, 'no disks')
    const attachError = lacksDisks ? 'rpc error: code = InvalidArgument' : this.app?.given.attachError
    if (attachError) this.#warn('FailedAttachVolume', `AttachVolume.Attach failed for volume "data" : ${attachError}`)
    else if (isStuck) this.#warn('FailedCreatePodSandBox', 'Failed to create pod sandbox: failed to setup network')
    // A slow mount also has this event (longhorn/longhorn#1221).
    else if (this.app?.given.mount)
      this.#warn('FailedMount', 'Unable to attach or mount volumes: timed out waiting for the condition')
    if (!isStuck) this.#syncIn(Math.min(EVENT_MS, (until - seconds()) * 1000))
    else if (!this.#world.kubelets.isQuiet) this.#syncIn(EVENT_MS)
  }

  #warn(reason: string, message: string): void {
    const { name, namespace, uid } = this.object.metadata
    const event = { involvedObject: { kind: 'Pod', name, namespace, uid }, type: 'Warning', reason, message }
    const body = { ...event, metadata: { name: uid }, lastTimestamp: timestamp() }
    void this.#world.api.call('PUT', `/api/v1/namespaces/${namespace}/events/${uid}`, body)
  }

  #run(fault: Fault | null): void {
    const { container } = this
    if (this.#startsAt !== null) this.#start()
    this.#startsAt = null
    const [symptom, startMs] = [fault?.symptom, (this.app?.given.start ?? 5) * 1000]
    const crashMs = symptom === 'crash' ? CRASH_MS : Infinity
    const livesMs = typeof symptom === 'number' ? startMs + symptom * 1000 : crashMs
    while (container.msUntilNext(livesMs, BACK_OFF_MS) <= 0) container.advance(BACK_OFF_MS)
    const { running, terminated } = container.report().state
    const warmsMs = running ? Date.parse(running.startedAt) + startMs - Date.now() : Infinity
    this.#setReady(warmsMs <= 0 && symptom !== 'unready')
    if (fault && (terminated?.reason === 'Error' || symptom === 'unready')) this.#show(fault)
    if (!this.#world.kubelets.isQuiet) this.#reportRun(fault)
    this.#syncIn(Math.min(container.msUntilNext(livesMs, BACK_OFF_MS), warmsMs > 0 ? warmsMs : Infinity))
  }

  #start(): void {
    this.container.start()
    this.awaitsPerson = this.app?.given.needsPerson === true && this.#world.isRolling
    const sealedFor = this.app?.given.sealedFor
    if (sealedFor === undefined) return
    this.#setSealed(this.#world.hasBegun)
    if (this.isSealed) later(() => this.#setSealed(false), sealedFor * 1000)
  }

  #setSealed(isSealed: boolean): void {
    if (this.#isGone) return
    const labels = { ...this.object.metadata.labels, [SEALED]: String(isSealed) }
    this.#world.store.put(PODS, { ...this.object, metadata: { ...this.object.metadata, labels } })
  }

  #reportRun(fault: Fault | null): void {
    const report = this.container.report()
    const state = `${this.#readiness.ready ? 'Ready' : 'not Ready'}, ${Object.keys(report.state)}, ${report.restartCount} restarts`
    if (state === this.#reported) return
    this.#reported = state
    this.#world.trace(`    ${this.name} on ${this.machine.name}: ${state}${fault ? ` (${fault.by})` : ''}`)
    this.#report(runningPatch(this.#wire, {} as never, this.machine.podAddress, report, this.#readiness))
    this.#tellClients()
    this.app?.updateSoon()
  }

  #tellClients(): void {
    const { story, apps } = this.#world
    if (this.app === undefined) return
    for (const client of apps.values()) {
      const { needs, uses, quorum } = client.given
      const servers = [uses?.app, story.bad?.symptom === 'cut off' && needs, quorum && client.name]
      if (servers.includes(this.app.name)) later(() => client.sync(), PROBE_MS)
    }
  }

  #show({ by }: Fault): void {
    this.failedAt[by] ??= seconds()
    this.#world.faults.shownOn.add(this.machine)
    this.#showsOwnFault = by === 'life' && this.#world.hasBegun
    if (this.#showsOwnFault && this.app) this.#world.faults.shownBeside.set(this.app.name, seconds())
    if (by === 'change') this.#world.faults.hasChangeShown = true
    else if (this.app && this.#world.faults.lastingOf(this)) this.app.hasShownOwnFault = true
  }

  #setReady(ready: boolean): void {
    if (ready !== this.#readiness.ready) this.#readiness = { ready, since: timestamp() }
  }

  get #failsPull(): boolean {
    return this.lacksImage || (this.#startsAt !== null && this.#world.faults.failsPull(this))
  }

  get #wire(): PodObject {
    return this.object as unknown as PodObject
  }

  #report(patch: unknown, aheadSeconds = this.machine.isChanged ? this.#world.story.clock : 0): void {
    if (patch === null) return
    const { status } = JSON.parse(inWholeSeconds(JSON.stringify(patch)))
    if (this.lone?.has === 'a readiness gate') status.conditions?.push({ type: READINESS_GATE, status: 'True' })
    if (this.app?.given.hasStartupProbe) for (const one of status.containerStatuses ?? []) one.started = one.ready
    if (this.#failsPull)
      for (const one of status.containerStatuses ?? []) one.state = { waiting: { reason: 'ImagePullBackOff' } }
    if (aheadSeconds) Object.assign(status, byWrongClock(status, aheadSeconds, this.object.status))
    this.#world.store.put(PODS, { ...this.object, status: { ...this.object.status, ...status } })
  }

  #syncIn(ms: number): void {
    cancel(this.#timer)
    if (ms < Infinity) this.#timer = later(() => this.sync(), ms)
  }
}

export function timestamp(): string {
  return inWholeSeconds(new Date().toISOString())
}

function byWrongClock(status: object, aheadSeconds: number, { startTime }: { startTime?: string }): object {
  const shift = (time: string): string => inWholeSeconds(new Date(Date.parse(time) + aheadSeconds * 1000).toISOString())
  const shifted = JSON.parse(JSON.stringify(status).replaceAll(/\d{4}-\d\d-\d\dT[\d:]{8}Z/g, shift))
  return { ...shifted, ...(startTime && { startTime }) }
}

function inWholeSeconds(text: string): string {
  return text.replaceAll(/\.\d{3}Z/g, 'Z')
}
