import type { SimulatedMachine } from '../cloud/cloud-state.ts'
import { hasStatus, type KubeApi } from '../kube-api.ts'
import { Container } from './container.ts'
import type { KubeletScript } from './kubelet-script.ts'
import {
  appOf,
  creatingPatch,
  graceMsOf,
  hasScript,
  isFinished,
  isReady,
  msUntilDeadline,
  notReadyPatch,
  POD_NEEDS,
  POD_TIMES,
  type PodObject,
  pastDeadlinePatch,
  type Readiness,
  runningPatch,
  startMsOf,
} from './pod-object.ts'
import { RetryLoop } from './retry-loop.ts'
import { endedStatus, isTestPod, reportOf } from './test-pod.ts'

const LONGEST_TIMER_MS = 2 ** 31 - 2

export interface PodsWorld {
  readonly api: KubeApi
  /** Returns the machine of a node, or undefined if the node is not part of this simulation. */
  machine(nodeName: string): SimulatedMachine | undefined
  isUp(nodeName: string): boolean
  script(nodeName: string): KubeletScript
  readonly markNotReadyAtOnce: boolean
}

interface Pod {
  object: PodObject
  readonly ip: string
  readonly container: Container
  /** True if the API server does not have the container's state yet. */
  mustReport: boolean
  readiness?: Readiness | undefined
  /** True if the program could not stay up at the last update. */
  isDoomed?: boolean
  runTimer?: NodeJS.Timeout
  /**
   * True if the pod's containers still have to start. The pod's status does not show this: after a restart of the
   * machine, it may still report running containers.
   */
  mustStart: boolean
  /** Time of the first start of its containers, as a value of `performance.now()`. */
  startsAt?: number
  /** Time when the pod's containers stop, as a value of `performance.now()`. Null until its deletion or deadline. */
  endsAt: number | null
  endTimer: NodeJS.Timeout | undefined
  ended: boolean
  readonly updates: RetryLoop
}

/** Starts and terminates the pods on the simulated machines. Sends only one request for each pod at a time. */
export class Pods {
  readonly #world: PodsWorld
  readonly #pods = new Map<string, Pod>()
  /** The pods that need another app. */
  readonly #clients = new Set<Pod>()
  #count = 0

  constructor(world: PodsWorld) {
    this.#world = world
  }

  replaceAll(objects: readonly PodObject[]): void {
    const seen = new Set(objects.map(({ metadata }) => metadata.uid))
    for (const uid of [...this.#pods.keys()]) if (!seen.has(uid)) this.removed(uid)
    for (const object of objects) this.seen(object)
  }

  seen(object: PodObject): void {
    const { uid } = object.metadata
    let pod = this.#pods.get(uid)
    if (pod === undefined) {
      this.#count += 1
      const ip = `10.${244 + ((this.#count >> 16) & 7)}.${(this.#count >> 8) & 255}.${this.#count & 255}`
      const mustStart = object.status?.phase !== 'Running'
      const added: Pod = {
        ...{ object, ip: object.status?.podIP ?? ip, container: new Container(), mustReport: false, mustStart },
        ...{ endsAt: null, endTimer: undefined, ended: false },
        updates: new RetryLoop(() => this.#update(added)),
      }
      pod = added
      if (!mustStart) pod.container.start()
      this.#pods.set(uid, pod)
    } else {
      pod.object = object
    }
    if (object.metadata.annotations?.[POD_NEEDS] !== undefined) this.#clients.add(pod)
    pod.updates.wake()
    this.#wakeClients()
  }

  removed(uid: string): void {
    const pod = this.#pods.get(uid)
    if (pod === undefined) return
    this.#forget(pod)
    this.#wakeClients()
  }

  crashOnce(name: string): void {
    for (const pod of this.#pods.values()) {
      if (pod.object.metadata.name !== name) continue
      pod.container.crash(this.#world.script(pod.object.spec.nodeName ?? '').backOffMs)
      pod.mustReport = true
      pod.updates.wake()
    }
  }

  nodeUp(nodeName: string, restarted: boolean): void {
    for (const pod of this.#podsOn(nodeName)) {
      if (restarted && !isFinished(pod.object)) {
        pod.container.loseInBoot()
        // A pod that was not Ready before keeps the time since which it has failed.
        if (pod.readiness?.ready) pod.readiness = undefined
        pod.mustStart = true
      }
      pod.updates.wake()
    }
    this.#wakeClients()
  }

  /**
   * Handles the stop of a node's machine. Terminating pods stay until the machine runs again, because only the node's
   * kubelet can confirm that their containers have stopped.
   */
  nodeDown(nodeName: string): void {
    for (const pod of this.#podsOn(nodeName)) {
      clearTimeout(pod.endTimer)
      pod.updates.wake()
    }
    this.#wakeClients()
  }

  close(): void {
    for (const pod of this.#pods.values()) this.#forget(pod)
  }

  #forget(pod: Pod): void {
    clearTimeout(pod.endTimer)
    clearTimeout(pod.runTimer)
    pod.updates.close()
    this.#pods.delete(pod.object.metadata.uid)
    this.#clients.delete(pod)
  }

  #wakeClients(): void {
    for (const client of this.#clients) client.updates.wake()
  }

  *#podsOn(nodeName: string): Iterable<Pod> {
    for (const pod of this.#pods.values()) if (pod.object.spec.nodeName === nodeName) yield pod
  }

  async #update(pod: Pod): Promise<void> {
    try {
      await this.#step(pod)
    } catch (error) {
      // Ignore status 404: the pod no longer exists, and the watch will report the deletion.
      if (!hasStatus(error, 404)) throw error
    }
  }

  async #step(pod: Pod): Promise<void> {
    const { object } = pod
    const nodeName = object.spec.nodeName ?? ''
    const machine = this.#world.machine(nodeName)
    if (machine === undefined) return
    if (!this.#world.isUp(nodeName)) return await this.#machineIsOff(pod)
    const { cannotReachApiServer, cannotStartPods } = this.#world.script(nodeName)
    if (cannotReachApiServer) return
    if (object.metadata.deletionTimestamp !== undefined) return await this.#end(pod)
    if (isFinished(object)) return
    if (hasReachedDeadline(pod)) return await this.#end(pod)
    if (pod.mustStart && cannotStartPods) return await this.#failToStart(pod)
    await (isTestPod(object) ? this.#runTest(object, nodeName) : this.#run(pod, machine, nodeName))
  }

  async #run(pod: Pod, machine: SimulatedMachine, nodeName: string): Promise<void> {
    const { object } = pod
    const { unreadyApps } = this.#world.script(nodeName)
    pod.startsAt ??= performance.now() + startMsOf(object)
    const leftMs = pod.startsAt - performance.now()
    if (pod.mustStart && leftMs > 0) return void setTimeout(() => pod.updates.wake(), leftMs + 1).unref()
    const isUp = runContainer(pod, this.#world.script(nodeName))
    const isUnready = hasScript(object, 'neverReady') || unreadyApps.includes(appOf(object))
    await this.#report(pod, machine, isUp && !isUnready && this.#reachesServers(object))
  }

  async #runTest(object: PodObject, nodeName: string): Promise<void> {
    const world = this.#world
    const servers = [...this.#pods.values()].filter(({ object: one }) => {
      const node = one.spec.nodeName ?? ''
      if (dnsPortOf(one) === undefined || !isReady(one) || !world.isUp(node)) return false
      return !world.script(node).isCutOff && !world.script(node).brokenPaths.includes('pod')
    })
    const message = reportOf(object, (check, target) => {
      if (world.script(nodeName).brokenPaths.includes(check)) return false
      const asksOnePod = check === 'pod' || check === 'mtu'
      return asksOnePod
        ? servers.some((one) => `${one.ip}${dnsPortOf(one.object)}` === target)
        : check !== 'dns' || servers.length > 0
    })
    const status = endedStatus(object, message, new Date().toISOString())
    await world.api.ok('PATCH', `${pathOf(object)}/status`, { metadata: { uid: object.metadata.uid }, status })
  }

  async #report(pod: Pod, machine: SimulatedMachine, ready: boolean): Promise<void> {
    const { object } = pod
    if (!pod.mustReport && isReady(object) === ready) return
    // Only a new value gets a new time. Source: Kubernetes, `updateLastTransitionTime` in pkg/kubelet/status.
    if (pod.readiness?.ready !== ready) pod.readiness = { ready, since: new Date().toISOString() }
    const patch = runningPatch(object, machine, pod.ip, pod.container.report(), pod.readiness)
    pod.mustReport = false
    try {
      await this.#world.api.ok('PATCH', `${pathOf(object)}/status`, patch)
    } catch (error) {
      pod.mustReport = true
      throw error
    }
  }

  #reachesServers({ metadata, spec }: PodObject): boolean {
    const app = metadata.annotations?.[POD_NEEDS]
    if (app === undefined) return true
    const nodes = [...this.#pods.values()]
      .filter(({ object }) => appOf(object) === app && isReady(object) && !object.metadata.deletionTimestamp)
      .map(({ object }) => object.spec.nodeName ?? '')
    const isInReach = (node: string) =>
      node === spec.nodeName || (this.#world.isUp(node) && !this.#world.script(node).isCutOff)
    return nodes.length > 0 && nodes.every(isInReach)
  }

  async #failToStart({ object, container }: Pod): Promise<void> {
    const patch = creatingPatch(object, container.report().restartCount, new Date().toISOString())
    if (patch !== null) await this.#world.api.ok('PATCH', `${pathOf(object)}/status`, patch)
  }

  async #machineIsOff(pod: Pod): Promise<void> {
    if (!this.#world.markNotReadyAtOnce || pod.object.metadata.deletionTimestamp !== undefined) return
    const patch = notReadyPatch(pod.object, new Date().toISOString())
    if (patch !== null) await this.#world.api.ok('PATCH', `${pathOf(pod.object)}/status`, patch)
  }

  async #end(pod: Pod): Promise<void> {
    const { object } = pod
    if (pod.ended) return
    const now = performance.now()
    const endsAt = now + graceMsOf(object)
    // A second delete request can shorten the grace period but not extend it.
    pod.endsAt = pod.endsAt === null ? endsAt : Math.min(pod.endsAt, endsAt)
    if (hasScript(object, 'ignoresTermination')) return
    if (pod.endsAt > now) {
      clearTimeout(pod.endTimer)
      pod.endTimer = setTimeout(() => pod.updates.wake(), pod.endsAt - now)
      return
    }
    if (object.metadata.deletionTimestamp === undefined) {
      await this.#world.api.ok('PATCH', `${pathOf(object)}/status`, pastDeadlinePatch(object, new Date().toISOString()))
      return
    }
    // Send the delete request only once, even if a finalizer keeps the Pod object in the API afterwards.
    pod.ended = true
    try {
      const preconditions = { uid: object.metadata.uid }
      await this.#world.api.ok('DELETE', pathOf(object), { gracePeriodSeconds: 0, preconditions })
    } catch (error) {
      pod.ended = false
      throw error
    }
  }
}

/** Wakes the pod at a deadline that is still to come. */
function hasReachedDeadline(pod: Pod): boolean {
  const leftMs = msUntilDeadline(pod.object)
  if (leftMs <= 0) return true
  clearTimeout(pod.endTimer)
  if (leftMs < LONGEST_TIMER_MS) pod.endTimer = setTimeout(() => pod.updates.wake(), leftMs + 1).unref()
  return false
}

/** Starts, crashes or restarts the pod's container if that is due. Returns true if it can answer a probe. */
function runContainer(pod: Pod, { failingApps, crashingApps, backOffMs }: KubeletScript): boolean {
  const { object, container } = pod
  if (!pod.mustStart && !container.isRunning && object.spec.restartPolicy === 'Never') return false
  const ownMs = Number(object.metadata.annotations?.[POD_TIMES.crashAfterMs] ?? Infinity)
  const upMs = failingApps.includes(appOf(object)) ? 0 : (crashingApps[appOf(object)] ?? ownMs)
  // A repair skips the rest of the back-off, which a test would only wait for.
  const starts = pod.mustStart || (pod.isDoomed === true && upMs === Infinity)
  const isDue = container.msUntilNext(upMs, backOffMs) <= 0
  if (starts) container.start()
  else if (isDue) container.advance(backOffMs)
  pod.mustReport ||= starts || isDue
  pod.mustStart = false
  pod.isDoomed = upMs < Infinity
  clearTimeout(pod.runTimer)
  const nextMs = Math.max(0, container.msUntilNext(upMs, backOffMs))
  if (nextMs < Infinity) pod.runTimer = setTimeout(() => pod.updates.wake(), nextMs + 1).unref()
  return container.isRunning && upMs > 0
}

function pathOf({ metadata }: PodObject): string {
  return `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`
}

/** Returns what follows the address of a DNS pod, or undefined for any other pod. */
function dnsPortOf({ metadata: { labels = {} } }: PodObject): string | undefined {
  if ('dns.operator.openshift.io/daemonset-dns' in labels) return ':5353'
  return labels['k8s-app'] === 'kube-dns' ? '' : undefined
}
