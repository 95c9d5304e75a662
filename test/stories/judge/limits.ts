// Explains a wrong end by a limit that the manual states. Each test reads the world at that moment.

import { seconds } from '../virtual/clock.ts'
import type { RunningApp } from '../world/app.ts'
import type { RunningPod } from '../world/kubelets.ts'
import type { World } from '../world/world.ts'
import type { Count } from './census.ts'
import type { StatedLimit } from './stated-limits.ts'

/** Half of the default `workloads.timeout`, and a third of the default `drain.timeout`. */
const PATIENCE_SECONDS = 300
/** An outage of this length stops a job. */
const OUTAGE_SECONDS = 180

export function causeOfFalseDone(
  { hurt, broken, app, lost }: Count,
  world: World,
  isReported: boolean,
): StatedLimit | undefined {
  const crashesLate = (pod: RunningPod): boolean => {
    const symptom = world.faults.of(pod)?.symptom
    return typeof symptom === 'number' && (pod.container.report().restartCount <= 1 || symptom > 30 * 60)
  }
  const mayBeStarting = (pod: RunningPod): boolean =>
    failingSeconds(pod) < PATIENCE_SECONDS && pod.container.report().restartCount === 0
  if (isReported) return 'reported loss'
  if (hurt.filter(crashesLate).length >= Math.min(lost, hurt.length)) return 'late crash'
  if (hurt.every(mayBeStarting)) return 'late start'
  return broken.length > 0 || app.hasShownOwnFault || app.lackedPodAtStart ? 'hidden by other damage' : undefined
}

/** `named` has the apps that the error names. */
export function causeOfStop(named: readonly Count[], world: World, type: string): StatedLimit | undefined {
  const broken = named.flatMap((count) => count.broken)
  if (broken.some((pod) => pod.app?.faultOfVersion(pod) !== undefined)) return 'bad deploy'
  // The return of a detached pod removes its failing successor.
  const hadBrokenSuccessor = ({ app }: Count): boolean => app.place !== undefined && app.hasShownOwnFault
  const hasFlappingServer = ({ app }: Count): boolean =>
    app.given.uses?.symptom === 'unready' && world.faults.hasJustHadFault(app.given.uses.app)
  if (broken.length > 0 || named.some(hadBrokenSuccessor) || named.some(hasFlappingServer))
    return 'fault beside the change'
  const hasCrashedTwice = ({ container }: RunningPod): boolean => container.report().restartCount > 1
  const hasLackedServer = ({ given, hasShownOwnFault }: RunningApp) => given.uses ?? hasShownOwnFault
  if (named.some(({ app }) => hasLackedServer(app) && app.pods.some(hasCrashedTwice))) return 'client in a crash loop'
  if (named.some(({ app }) => hasJustHadLongOutage(app, world))) return 'outside outage'
  if (named.some(({ app }) => app.pods.some(({ isSealed }) => isSealed))) return 'sealed pod'
  if (named.some(({ app }) => startsSlowly(app))) return 'slow start'
  if (named.some(({ app }) => app.given.lock)) return 'cannot run twice'
  const avoidsCanary = ({ app }: Count): boolean => !app.pods.some(({ machine }) => machine.isChanged)
  const isUntested = (count: Count): boolean => avoidsCanary(count) && world.faults.wasHit(count.app.name)
  if (type === 'WorkloadsUnhealthy' && named.some(isUntested)) return 'untested repair'
  if (type === 'SoakFailed' && named.some((count) => count.lost <= 0 && avoidsCanary(count))) return 'empty canary'
  return world.story.room !== undefined && named.some(({ app }) => app.pending.length > 0) ? 'room taken' : undefined
}

/** Such an outage can end while the stop moves its pods back. */
function hasJustHadLongOutage({ name }: RunningApp, { story, faults }: World): boolean {
  const isLong = story.life?.some(({ what, lasts = 0 }) => what === 'outage' && lasts >= OUTAGE_SECONDS)
  return isLong === true && faults.hasJustHadFault(name)
}

/** The plain drain can have luck with the node or the version of a successor. */
export function causeOfBlockedDrain(named: readonly Count[], { apps, faults }: World): StatedLimit | undefined {
  const isBrokenWebhook = ({ given, hasShownOwnFault }: RunningApp): boolean =>
    given.isWebhook === true && (hasShownOwnFault || faults.hasChangeShown)
  if (named.some(({ app }) => app.given.volume) && [...apps.values()].some(isBrokenWebhook)) return 'broken webhook'
  return named.some(({ app, broken, hurt }) => broken.length + hurt.length > 0 || app.place !== undefined)
    ? 'failing successor'
    : undefined
}

export function causeOfLongOutage(app: RunningApp, world: World, neededNode: boolean): StatedLimit | undefined {
  const lacksRoomAfterReturn = world.cordoned.length === 0 && app.pending.length > 0
  const hasGrown = ({ replicas, sizes: [first = 0] }: RunningApp): boolean => replicas > first
  const hasLostRoom = lacksRoomAfterReturn || (neededNode && [...world.apps.values()].some(hasGrown))
  return world.story.room !== undefined && hasLostRoom ? 'room taken' : undefined
}

export function causeOfBrokenLimit(app: RunningApp, world: World, isUndo: boolean): StatedLimit | undefined {
  const failing = app.pods.filter((pod) => !pod.isServing && world.faults.of(pod) !== null)
  if (isUndo && failing.some((pod) => world.faults.of(pod)?.by === 'change')) return 'undo of an outage'
  if (failing.length > 0 && (app.hasShownOwnFault || app.lackedPodAtStart)) return 'hidden by other damage'
  const isInBackOff = ({ isServing, container }: RunningPod): boolean =>
    !isServing && container.report().restartCount > 1
  if (app.lackedPodAtStart && app.given.uses && app.pods.some(isInBackOff)) return 'hidden by other damage'
  return failing.some((pod) => failingSeconds(pod) >= PATIENCE_SECONDS) ? 'lasting failure' : undefined
}

export type Sizes = ReadonlyMap<RunningApp, Readonly<Record<'ready' | 'inPool' | 'replicas' | 'versions', number>>>

export function sizesOf({ apps }: World): Sizes {
  const sizeOf = ({ ready, pods, replicas, versions }: RunningApp) => ({
    ready,
    inPool: pods.filter(({ isServing, machine }) => isServing && machine.name !== 'spot').length,
    replicas,
    versions: versions.length,
  })
  return new Map([...apps.values()].map((app) => [app, sizeOf(app)]))
}

/** For the moment at which noderoll takes the last working pod. A sibling that has visibly failed excuses nothing. */
export function causeOfOutage(app: RunningApp, world: World, atPlan: Sizes): StatedLimit | undefined {
  if (app.pods.some(({ looksReady }) => looksReady)) return 'silent node'
  const isNewInPool = atPlan.get(app)?.inPool === 0
  const hasScaled = (one: RunningApp): boolean => one.replicas !== atPlan.get(one)?.replicas
  const needsOtherRoom = (one: RunningApp): boolean =>
    hasScaled(one) || one.versions.length !== atPlan.get(one)?.versions || one.pods.length > one.replicas
  const hasRoomChanged =
    [...world.apps.values()].some(needsOtherRoom) || [...world.machines.values()].some(({ hasDied }) => hasDied)
  const isUnforeseen =
    isNewInPool || (hasScaled(app) && app.replicas === 1) || (app.pending.length > 0 && hasRoomChanged)
  return isUnforeseen ? 'changed after the plan' : undefined
}

function startsSlowly({ given: { mount = 0, start = 0 } }: RunningApp): boolean {
  return mount + start > 2 * PATIENCE_SECONDS
}

function failingSeconds({ failedAt }: RunningPod): number {
  return seconds() - (failedAt.change ?? failedAt.life ?? seconds())
}
