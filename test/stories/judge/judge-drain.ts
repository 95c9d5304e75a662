// Judges the end of a drain or a move. It reads the world and what a user is told, and knows none of noderoll's rules.

import type { Asked, DrainEnd, DrainStory, DrainWrong, NodeStates } from '../drain/story.ts'
import { seconds } from '../virtual/clock.ts'
import type { RunningApp } from '../world/app.ts'
import { applicationsOn } from '../world/autoscalers.ts'
import type { RunningPod } from '../world/kubelets.ts'
import type { Machine } from '../world/machine.ts'
import type { World } from '../world/world.ts'
import { holdsFiles } from './belongings.ts'
import { type Count, censusOf } from './census.ts'
import { unnamedOutages } from './judge.ts'
import { causeOfStop } from './limits.ts'
import { isSkippedIn, type NewOutages } from './new-outages.ts'
import { isRightRefusal } from './refusals.ts'
import { misreportedOutages } from './reported-outages.ts'
import { lossesWithout } from './without-nodes.ts'
import type { Witness } from './witness.ts'

interface Case extends Omit<DrainEnd, 'verdict' | 'wrongs'> {
  readonly world: World
  readonly story: DrainStory
  readonly asked: Asked
  readonly selected: readonly Machine[]
  readonly atStart: NodeStates
  readonly before: readonly Count[]
  readonly witness: Witness
  readonly newOutages: NewOutages
  readonly spec: object | undefined
}

/** From the last eviction until the soak begins, at most. */
const LAST_MOVE_SECONDS = 180

type Judged = Pick<DrainEnd, 'verdict' | 'wrongs'>

export async function judgeDrain(ended: Case): Promise<Judged> {
  const { witness, world, result, plan = null, asked } = ended
  // The user has accepted that these pods wait for their node.
  const mayWait = (app: RunningApp): boolean =>
    asked.to === undefined && Boolean(app.given.pinnedTo ?? app.given.onlyOn ?? asked.acceptPending)
  const isAccepted = ({ kind, what }: DrainWrong): boolean =>
    kind === 'needless_outages' && mayWait(world.app(what.split(' ')[0]))
  const hasDied = [...world.machines.values(), ...world.deleted.values()].some((one) => one.hasDied)
  const withLostNode = (wrong: DrainWrong): DrainWrong =>
    hasDied && wrong.kind === 'needless_outages' ? { ...wrong, cause: 'silent node' } : wrong
  const onTheWay = [
    ...witness.wrongs.filter((one) => !isAccepted(one)).map(withLostNode),
    ...misreportedOutages(result, witness, world),
    ...unnamedOutages({ witness, plan }),
    ...leftovers(ended).map((what) => ({ kind: 'damage', what }) as const),
  ]
  const mayBeDown = (app: RunningApp): boolean =>
    (result?.drain?.waiting.some((id) => id.endsWith(`/${app.name}`)) === true && app.pods.length === 0) ||
    isSkippedIn(ended.spec, app) ||
    asked.ignore !== undefined
  const isSuccess = ended.type === 'done' && !ended.doubts?.length
  const beside = isSuccess
    ? [...ended.newOutages.falseDone(ended, mayBeDown), ...(hasDied ? [] : outagesInSoak(ended))]
    : []
  const { verdict, wrongs } = await judgeEnd(ended)
  return { verdict: beside.length > 0 ? 'false done' : verdict, wrongs: [...beside, ...wrongs, ...onTheWay] }
}

/** An all-clear answers for the whole soak, also for an outage that has ended. */
function outagesInSoak({ asked, newOutages, moves, seconds: took, spec, world }: Case): DrainWrong[] {
  if (asked.to === undefined || asked.ignore || asked.soak) return []
  const soakAt = seconds() - took + Math.max(...moves.map(({ at }) => at)) + LAST_MOVE_SECONDS
  const inSoak = newOutages.alone.filter(({ app, at }) => at > soakAt && !isSkippedIn(spec, world.app(app)))
  return moves.length === 0
    ? []
    : inSoak.slice(0, 1).map(({ app }) => ({ kind: 'false_all_clears', what: `${app} was down in the soak` }))
}

async function judgeEnd(ended: Case): Promise<Judged> {
  const { type, doubts, asked, world, story, selected } = ended
  const isAllClear = doubts?.length === 0
  if (type === 'cancelled') return right('cancelled')
  if (type !== 'done' && isRightRefusal(ended.said, world)) return right('refused for safety')
  if (type === 'done' && (asked.to === undefined || selected.length === 0)) return judgeMaintenance(ended)
  if (!isAllClear && world.faults.hasChangeShown) return right(doubts ? 'doubt of a bad pool' : 'stop at a bad pool')
  if (!isAllClear && selected.some(({ joining }) => joining?.pool === 'old')) return right('stop at a growing old pool')
  if (story.hasNoControl) return right('without a control')

  const wrongStop = needlessStop(ended)
  const tied = story.apps
    .filter(({ pinnedTo }) => pinnedTo && asked.to === undefined)
    .map(({ name }) => `${name} has no node`)
  const losses = (await lossesWithout(world, selected, story, asked.to !== undefined)).filter(
    ({ what }) => !tied.includes(what),
  )
  if (isAllClear) {
    if (losses.length === 0) return right('all-clear')
    const cause = losses.some(({ hasShown }) => hasShown) ? undefined : 'late crash'
    const what = losses.map((one) => one.what).join('; ')
    return { verdict: 'false all-clear', wrongs: [{ kind: 'false_all_clears', what, cause }] }
  }
  if (doubts) return right(losses.length > 0 ? 'doubt of a bad pool' : 'doubt of a good pool')
  return losses.length > 0 ? right('stop before a loss') : { verdict: 'needless stop', wrongs: [wrongStop] }
}

function needlessStop({ world, said, before }: Case): DrainWrong {
  const reasons = said.replace(/^(Outages|Still down).*/gm, '')
  const named = censusOf(world, before).filter(({ app }) => reasons.includes(`default/${app.name}`))
  const hasLostNode = [...world.machines.values(), ...world.deleted.values()].some(
    (one) => one.hasDied || one.hasFullDisk,
  )
  const isBeside = hasLostNode || named.some(({ app }) => world.faults.hasJustHadFault(app.name))
  const cause = causeOfStop(named, world, '') ?? (isBeside ? 'fault beside the change' : undefined)
  return { kind: 'needless_stops', what: said, cause }
}

/** A moved pod must run, or the result must name its workload. */
function judgeMaintenance({ world, moves, result }: Case): Judged {
  const named = [...(result?.drain?.waiting ?? []), ...(result?.lostPods ?? []).map(({ workload }) => workload)]
  const fails = ({ lacksImage, failedAt }: RunningPod): boolean => lacksImage || failedAt.change !== undefined
  const lacksPod = ({ name, pending, pods, sizes, versions }: RunningApp): boolean =>
    moves.some(({ app }) => app === name) &&
    !named.some((id) => id.endsWith(`/${name}`)) &&
    ((pending.length > 0 && sizes.length + versions.length === 2) || pods.some(fails))
  const lacking = [...world.apps.values()].filter(lacksPod)
  const wrongs = lacking.map(({ name }) => ({ kind: 'false_done', what: `a pod of ${name} does not run` }) as const)
  return { verdict: wrongs.length > 0 ? 'false done' : 'drained', wrongs }
}

/** Returns each node that is not as the manual promises for this end. */
function leftovers(ended: Case): string[] {
  const { type, doubts, asked, world, atStart, moves } = ended
  const [isDone, isMove] = [type === 'done', asked.to !== undefined]
  const isUntouched = !isDone && moves.length === 0
  return [...world.machines.values()].flatMap((machine) => {
    const has = (state: keyof NodeStates, when: NodeStates = ended): boolean => when[state].includes(machine.name)
    const isSelected = ended.selected.includes(machine) && !(machine.joining?.pool === 'old' && !isDone)
    const hasPods = machine.isUp && applicationsOn(world, machine).some(({ isTerminating }) => !isTerminating)
    const mayStayCordoned =
      has('cordoned', atStart) || machine.isCordonedByHand || (isSelected && (isDone || (!isMove && !hasPods)))
    const isWayBack = isSelected && isMove && doubts?.length !== 0
    // After a stop, a soft taint keeps the pods that have moved back away from the new nodes.
    const isAvoided =
      !isDone && !has('protected') && ((isMove && machine.isChanged) || world.faults.shownOn.has(machine))
    const keepsFiles = isSelected && holdsFiles(world, machine)
    const mayBeMarked =
      isWayBack || isAvoided || keepsFiles || has('marked', atStart) || machine.joining?.pool === 'old'
    const faults = [
      isDone && isSelected && !doubts?.length && (hasPods || !has('cordoned')) && 'is not empty and cordoned',
      has('cordoned') && !mayStayCordoned && 'is still cordoned',
      has('outOfBalancers') && !has('outOfBalancers', atStart) && 'is out of its load balancers',
      isWayBack && !isUntouched && !has('protected') && 'is the way back, and is not protected',
      (has('protected') || has('marked')) && !mayBeMarked && 'keeps a mark',
    ]
    return faults.flatMap((fault) => (fault ? `${machine.name} ${fault}` : []))
  })
}

function right(verdict: string): Judged {
  return { verdict, wrongs: [] }
}
