// What teams, machines and operators do beside a rollout.

import type { LifeEvent } from '../story.ts'
import { asWorld, later, seconds, sleep } from '../virtual/clock.ts'
import type { RunningApp } from './app.ts'
import { replaceNode } from './autoscalers.ts'
import type { RunningPod } from './kubelets.ts'
import { START_SECONDS, type World } from './world.ts'

export interface Controls {
  cancel(now: boolean): void
  loseWorker(): void
  upgrade?(): void
}

/** A new pod is Ready after this time, or has shown its fault. */
const SHOWN_SECONDS = 10
const LEASE = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/noderoll'
const VANISH_MS = 60_000
const FLAPS = { count: 12, downMs: 20_000, upMs: 100_000 }

export function scheduleLife(world: World, controls: Controls): void {
  for (const event of world.story.life ?? []) {
    const { after, before, at = 0 } = event
    if (before !== undefined) continue
    const begin = (): void => beginEvent(event, world, controls)
    if (after === undefined) later(begin, (START_SECONDS + at - seconds()) * 1000)
    const unsubscribe = world.moments.subscribe((moment) => {
      if (moment !== after) return
      unsubscribe()
      later(begin, at * 1000)
    })
  }
}

/** Returns a function to call before each step. It returns a wait if events come before that step. */
export function lifeBeforeSteps(world: World, controls: Controls): (step: string) => Promise<void> | undefined {
  const calls = new Map<string, number>()
  return (step) => {
    calls.set(step, (calls.get(step) ?? 0) + 1)
    const due = world.story.life?.filter(({ before, nth = 1 }) => before === step && nth === calls.get(step)) ?? []
    if (due.length === 0) return undefined
    for (const event of due) asWorld(() => later(() => beginEvent(event, world, controls), (event.at ?? 0) * 1000))
    return sleep((Math.max(...due.map(({ at = 0 }) => at)) + SHOWN_SECONDS) * 1000)
  }
}

function beginEvent(event: LifeEvent, world: World, controls: Controls): void {
  if (world.isCalm) return
  world.trace(`* ${event.what} ${event.app ?? ''}`)
  void happen(event, world, controls).then(() => world.kubelets.syncAll())
  world.kubelets.syncAll()
}

async function happen(event: LifeEvent, world: World, controls: Controls): Promise<void> {
  const { what, on, lasts, symptom = 'unready' } = event
  const app = world.app(event.app)
  const pod = podOf(app, event)
  const itsEnd = (): Promise<void> => new Promise((resolve) => lasts && later(resolve, lasts * 1000))
  switch (what) {
    case 'create':
      return app.create(event.symptom)
    case 'add budget':
      return app.addBudget()
    case 'delete':
      return app.delete()
    case 'delete pods':
      for (const one of app.pods.filter(({ machine }) => machine.name === on)) one.delete()
      return
    case 'cordon':
      await world.machine(on).setCordon(true)
      await itsEnd()
      return world.machine(on).setCordon(false)
    case 'uncordon':
      return world.machine(on).setCordon(false)
    case 'registry fails':
      world.faults.registryFailsUntil = seconds() + (lasts ?? 0)
      return
    case 'node joins':
      return world.join(on ?? '', { pool: event.pool ?? 'old' })
    case 'node vanishes':
      Object.assign(world.machine(on), { hasDied: true }).fallSilent()
      await sleep(VANISH_MS)
      return world.machine(on).delete()
    case 'node is replaced':
      return replaceNode(world, world.machine(on), lasts ?? 0)
    case 'disk fills':
      return world.machine(on).fillDisk()
    case 'refuse pods':
      return app.refusePods()
    case 'pin':
      return app.pinTo(on ?? '')
    case 'change turns bad':
      return world.faults.turnBad()
    case 'deploy':
      return app.deploy(event.symptom)
    case 'restart':
      return app.restart(event.symptom)
    case 'scale':
      return app.scale(event.by ?? 1)
    case 'kubelet evicts':
      return pod?.evictByKubelet()
    case 'one crash':
      return pod?.crash()
    case 'flapping':
      return flap(app, event)
    case 'pod fails':
      if (pod === undefined) return
      pod.own = { symptom, isPassing: lasts !== undefined }
      await itsEnd()
      pod.own = undefined
      return
    case 'broken place':
      app.place = { on, symptom }
      return
    case 'outage':
      app.outage = symptom
      await itsEnd()
      app.outage = undefined
      return
    case 'node dies':
      world.machine(on).hasDied = true
      return world.machine(on).fallSilent()
    case 'cancel':
    case 'cancel now':
      return controls.cancel(what === 'cancel now')
    case 'worker dies':
      return controls.loseWorker()
    case 'stop is lost':
      world.machine(on).losesStop = true
      return
    case 'upgrade':
      return controls.upgrade?.()
    case 'lock is taken':
      await world.api.call('PATCH', LEASE, { spec: { holderIdentity: 'another-client' } })
      return
  }
}

/** Without a node, the time of the event picks the pod. */
function podOf({ pods }: RunningApp, { on, at = 0 }: LifeEvent, round = 0): RunningPod | undefined {
  const serving = pods.filter(({ isServing, machine }) => isServing && (on ?? machine.name) === machine.name)
  return serving.at((at + round) % serving.length)
}

async function flap(app: RunningApp, event: LifeEvent): Promise<void> {
  for (let round = 0; round < FLAPS.count; round++) {
    const pod = podOf(app, event, round)
    for (const own of [{ symptom: 'unready', isPassing: true } as const, undefined]) {
      if (pod) Object.assign(pod, { own }).sync()
      await sleep(own ? FLAPS.downMs : FLAPS.upMs)
    }
  }
}
