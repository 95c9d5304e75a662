// Judges the end of one rollout. It reads the world and what a user is told, and knows none of noderoll's rules.

import { KEPT_SIZE, NEW_SIZE } from '../sizes.ts'
import type { End, Run, Wrong } from '../story.ts'
import { AT_BAD_CHANGE } from '../story.ts'
import type { World } from '../world/world.ts'
import { brokenNodesInService } from './broken-nodes.ts'
import { aQuarterOf, type Count } from './census.ts'
import { causeOfBlockedDrain, causeOfFalseDone, causeOfStop } from './limits.ts'
import { isSkippedIn, type NewOutages } from './new-outages.ts'
import { doesPlainDrainWork } from './plain-drain.ts'
import { isRightRefusal } from './refusals.ts'
import type { DownApps } from './reported-down.ts'
import { misreportedNodes } from './reported-nodes.ts'
import { misreportedOutages } from './reported-outages.ts'
import type { Witness } from './witness.ts'

interface Case extends Pick<End, 'type' | 'said' | 'plan' | 'result' | 'givenUp' | 'account'> {
  readonly world: World
  readonly run: Run
  /** From before any pod has moved back, because a cure hides why the rollout has stopped. */
  readonly counts: readonly Count[]
  readonly witness: Witness
  readonly newOutages: NewOutages
  readonly downApps: DownApps
}

type Judged = Pick<End, 'verdict' | 'wrongs'>

/** The story ends after this verdict, because the control has changed the cluster. */
export const BLOCKED = 'blocked drain'

export async function judge(ended: Case): Promise<Judged> {
  const isAccepted = ({ kind, what }: Wrong): boolean =>
    kind === 'limits_broken' && ended.givenUp.some((id) => what.startsWith(`${id.split('/')[1]} `))
  const misreported = misreportedOutages(ended.result, ended.witness, ended.world)
  const { isGroup, isPatch } = ended.world.story
  const onTheWay = [
    ...ended.witness.wrongs.filter((one) => !isAccepted(one)),
    ...misreported,
    ...(isGroup || isPatch ? [] : misreportedNodes(ended.account, ended.run, ended.world)),
    ...ended.downApps.misreportedIn(ended.account),
    ...unnamedOutages(ended),
    ...unfinishedNodes(ended),
    ...brokenNodesInService(ended.world, ended.type),
  ]
  const { verdict, wrongs } = ended.type === 'done' ? judgeDone(ended) : await judgeStop(ended)
  return { verdict, wrongs: [...wrongs, ...onTheWay] }
}

function judgeDone({ counts, world, result, givenUp, newOutages, run }: Case): Judged {
  const isGivenUp = ({ name }: Count['app']): boolean => givenUp.some((id) => id.endsWith(`/${name}`))
  const spec = { ...world.story.spec, ...run.spec }
  const beside = newOutages.falseDone({ result }, (app) => isGivenUp(app) || isSkippedIn(spec, app))
  if (beside.length > 0) return { verdict: 'false done', wrongs: beside }
  const worse = counts.filter(({ app, hurt, lost }) => hurt.length > 0 && lost > 0 && !isGivenUp(app))
  const shown = worse.find(({ hurt }) => hurt.some(({ failedAt }) => failedAt.change !== undefined))
  if (shown !== undefined) {
    const isReported = result?.lostPods?.some(({ workload }) => workload.endsWith(`/${shown.app.name}`)) ?? false
    const what = `${shown.app.name} has ${shown.sound} of ${shown.wanted} working pods`
    return {
      verdict: 'false done',
      wrongs: [{ kind: 'false_done', what, cause: causeOfFalseDone(shown, world, isReported) }],
    }
  }
  if (worse.length > 0) return right('done before the fault shows')
  return right(counts.some(({ hurt }) => hurt.length > 0) ? 'done and no worse' : 'done')
}

async function judgeStop({ type, said, result, counts, world, run }: Case): Promise<Judged> {
  const isDown = ({ lost, sound, wanted, hurt }: Count): boolean =>
    lost - hurt.length > (sound + hurt.length === 0 ? 0 : aQuarterOf(wanted))
  const isStuck = ({ app, broken }: Count): boolean =>
    app.kind === 'DaemonSet' && broken.some((pod) => app.faultOfVersion(pod) !== undefined)
  // The list of outages also names apps that have stopped nothing.
  const reasons = said.replace(/^(Outages|Still down).*/gm, '')
  const named = counts.filter(({ app }) => reasons.includes(`default/${app.name}`))
  if (type === 'cancelled') return right('cancelled')
  if (isRightRefusal(said, world)) return right('refused for safety')
  if (type === 'ApprovalTimedOut') return right('not approved')
  if (world.faults.hasChangeShown && run.spec?.undo === world.story.bad?.ofUndo) return right(AT_BAD_CHANGE)
  if (type === 'DrainBlocked') {
    if (world.story.hasNoControl) return right('blocked drain without a control')
    const node = result?.failed.find((one) => one.type === type)?.node ?? ''
    const cause = causeOfBlockedDrain(named, world)
    const isNeedless = await doesPlainDrainWork(world, node)
    return { verdict: BLOCKED, wrongs: isNeedless ? [{ kind: 'blocked_needlessly', what: said, cause }] : [] }
  }
  if (counts.some(isDown)) return right('stop at an outage')
  if (counts.some(isStuck)) return right('stop at a bad DaemonSet')
  return {
    verdict: 'needless stop',
    wrongs: [{ kind: 'needless_stops', what: said, cause: causeOfStop(named, world, type) }],
  }
}

export function unnamedOutages({ witness, plan }: Pick<Case, 'witness' | 'plan'>): Wrong[] {
  const codes = ['workloadDown', 'workloadsMayBeDown', 'mayEndFirst', 'workloadTried', 'outageAccepted']
  const lines = plan?.findings?.filter(({ code }) => codes.includes(code)) ?? []
  return [...witness.outages]
    .filter(([name]) => !lines.some(({ reason }) => reason.includes(`default/${name}`)))
    .map(([name, cause]) => ({ kind: 'unnamed_outages', what: `${name} was down`, cause }))
}

function unfinishedNodes({ type, result, world, run }: Case): Wrong[] {
  const spec: Run['spec'] = { ...world.story.spec, ...run.spec }
  const takesAll = type === 'done' && !spec.limit && !spec.nodes && !spec.reboot && !world.story.isPatch
  const named = [...(result?.skipped ?? []), ...(result?.leftCordoned ?? [])].map(({ name }) => name)
  const left = [...world.machines.values()].filter(({ name, power, offering, firstSize }) => {
    if (name === 'spot' || named.includes(name)) return false
    const isKept = firstSize === KEPT_SIZE
    const hasOtherSize = !world.story.isGroup && offering !== (spec.undo || isKept ? firstSize : (run.size ?? NEW_SIZE))
    return power !== 'running' || world.cordoned.includes(name) || ((takesAll || isKept) && hasOtherSize)
  })
  return left.map(({ name }) => ({ kind: 'damage', what: `${name} is off, cordoned or not as wanted, without a word` }))
}

function right(verdict: string): Judged {
  return { verdict, wrongs: [] }
}
