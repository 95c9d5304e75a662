// Explains a wrong end by a limit that the manual states. Each test reads the world at that moment.

import { seconds } from '../virtual/clock.js'
import type { RunningApp } from '../world/app.js'
import type { RunningPod } from '../world/kubelets.js'
import type { World } from '../world/world.js'
import type { Count } from './census.js'
import type { StatedLimit } from './stated-limits.js'

/** Half of the default `workloads.timeout`, and a third of the default `drain.timeout`. */
const PATIENCE_SECONDS = 300

export function causeOfFalseDone(
  { hurt, broken, app, lost }: Count,
  world: World,
  isReported: boolean,
): StatedLimit | undefined {
  const crashesLate = (pod: RunningPod): boolean =>
    typeof world.faults.of(pod)?.symptom === 'number' && pod.container.report().restartCount <= 1
  const mayBeStarting = (pod: RunningPod): boolean =>
    failingSeconds(pod) < PATIENCE_SECONDS && pod.container.report().restartCount === 0
  if (isReported) return 'reported loss'
  if (hurt.filter(crashesLate).length >= Math.min(lost, hurt.length)) return 'late crash'
  if (hurt.every(mayBeStarting)) return 'late start'
  return broken.length > 0 || hadOwnFault(app, world) || app.lackedPodAtStart ? 'hidden by other damage' : undefined
}

/** `named` has the apps that the error names. */
export function causeOfStop(named: readonly Count[], world: World): StatedLimit | undefined {
  const broken = named.flatMap((count) => count.broken)
  if (broken.some((pod) => pod.app?.faultOfVersion(pod) !== undefined)) return 'bad deploy'
  if (broken.length > 0) return 'fault beside the change'
  return world.story.room !== undefined && named.some(({ app }) => app.pending.length > 0) ? 'room taken' : undefined
}

/** The plain drain can have luck with the node or the version of a successor. */
export function causeOfBlockedDrain(named: readonly Count[]): StatedLimit | undefined {
  return named.some(({ app, broken, hurt }) => broken.length + hurt.length > 0 || app.place !== undefined)
    ? 'failing successor'
    : undefined
}

export function causeOfBrokenLimit(app: RunningApp, world: World, isUndo: boolean): StatedLimit | undefined {
  const failing = app.pods.filter((pod) => !pod.isServing && world.faults.of(pod) !== null)
  if (isUndo && failing.some((pod) => world.faults.of(pod)?.by === 'change')) return 'undo of an outage'
  if (failing.length > 0 && (hadOwnFault(app, world) || app.lackedPodAtStart)) return 'hidden by other damage'
  return failing.some((pod) => failingSeconds(pod) >= PATIENCE_SECONDS) ? 'lasting failure' : undefined
}

export function causeOfOutage(app: RunningApp, { story: { life = [], room, apps } }: World): StatedLimit | undefined {
  const events = life.filter(({ what }) => !['cancel', 'cancel now', 'worker dies'].includes(what))
  const hitsIt = events.some((one) => (one.app ?? apps[0]?.name) === app.name || one.what === 'node dies')
  return hitsIt || (room !== undefined && events.length > 0) ? 'changed after the plan' : undefined
}

function hadOwnFault({ name }: RunningApp, { story: { life = [], apps } }: World): boolean {
  const faults = life.filter(
    ({ what, symptom, lasts }) => !lasts && (symptom !== undefined || /fails|broken|dies/.test(what)),
  )
  return faults.some(
    ({ what, app = apps[0]?.name }) => what === 'node dies' || (app === name && what !== 'worker dies'),
  )
}

function failingSeconds({ failedAt }: RunningPod): number {
  return seconds() - (failedAt.change ?? failedAt.life ?? seconds())
}
