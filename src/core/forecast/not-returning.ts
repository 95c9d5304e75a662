// A pod can run although nothing could start it again as it is.

import { candidatesAmong } from '../capacity/candidates.ts'
import { autoscalerAmong } from '../capacity/shortage.ts'
import { asWorking, mayBeTied, tiedPods } from '../drain/ties.ts'
import { impact } from '../findings/effects.ts'
import { type Finding, failingAt, withRemedies } from '../findings/finding.ts'
import { risky } from '../findings/remedy.ts'
import { withSummary } from '../findings/summaries.ts'
import { groupPairs } from '../model/group-by.ts'
import { type PodRecord, type PodVolume, podName } from '../model/pods.ts'
import { isIgnored } from '../model/terms.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { withoutKind } from '../model/workload-state.ts'
import { isWatched } from '../offer/offer-of-node.ts'
import { onlyOthersRun } from '../workloads/blame.ts'
import { limitOf } from '../workloads/limit.ts'
import { isServing, keepsFailing, timingOf } from '../workloads/pod-health.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { isAllowedOn } from '../workloads/room.ts'
import { ignoring } from '../workloads/skip-remedies.ts'
import { byWorkload, isOfOperator, isReplacedAtOnce, sayUnready } from '../workloads/workload.ts'
import { endsWith, lostClaims, usesClaim, usesClaims } from './deleted-claims.ts'
import { type ImpactFacts, isEvicted } from './impact-facts.ts'

/** For the line that workloads with the same cause share. */
const CAUSES = {
  podsRefused: 'the API server refuses their new pods',
  claimDeleted: 'their claim is being deleted',
  noSuitableNode: 'no node suits them, not even their own',
  updateStuck: 'their update is stuck',
  earlierPodBroken: 'an earlier pod of their StatefulSet is broken',
  sharedDisk: 'they share a ReadWriteOnce disk',
} as const

export type NoReturnCause = keyof typeof CAUSES

export interface NoReturn {
  readonly id: WorkloadId
  readonly cause: NoReturnCause
  /** Its Ready pods that the drains evict, and that will or may not come back. */
  readonly pods: readonly PodRecord[]
  readonly isCertain: boolean
  readonly why: string
  readonly remedy: string
}

type Rule = (id: WorkloadId, pods: readonly PodRecord[]) => Omit<NoReturn, 'id'> | null

/** Names each workload once, with a certain cause if it has one. */
export function notReturning(facts: ImpactFacts, lookup: PodLookup): NoReturn[] {
  const rules = [refused(facts), withDeletedClaim(facts), unsuited(facts), stuck(facts, lookup), sharingDisk(facts)]
  const leaving = byWorkload(facts.pods.filter((pod) => isServing(pod) && isEvicted(pod, facts)))
  return [...leaving].flatMap(([id, pods]) => {
    const found = rules.flatMap((rule) => rule(id, pods) ?? [])
    const worst = found.find(({ isCertain }) => isCertain) ?? found[0]
    return worst ? { id, ...worst } : []
  })
}

export function sayNoReturn({ isCertain, why }: NoReturn): string {
  return `${isCertain ? 'will' : 'may'} not get an evicted pod back: ${why}`
}

export function noReturnFinding(found: NoReturn, { workloads, drain }: ImpactFacts): Finding {
  const { id, cause, pods, isCertain, remedy } = found
  const finding = { ...impact('podNotRecreated', id, `${id} ${sayNoReturn(found)}`, remedy), cause }
  // Each of these has a reason of its own, which its reader needs.
  if (isCertain && !(cause === 'podsRefused' && isIgnored(id, drain)) && pods.some((pod) => isWatched(pod, workloads)))
    return failingAt('placement', finding)
  return withSummary(finding, `${isCertain ? '' : 'perhaps '}down for good, because ${CAUSES[cause]}`, [
    withoutKind(id),
  ])
}

/** A policy can deny a pod only because noderoll's login sends it, so the way past a dry run is one step. */
export function withWayOut(finding: Finding, { id, cause, pods: [pod] }: NoReturn, { drain }: ImpactFacts): Finding {
  if (cause !== 'podsRefused' || pod === undefined)
    return { ...finding, remedy: `${finding.remedy}. If it may stay down, select it in workloads.skip` }
  const when = 'if only your credentials are refused, or it may stay down'
  const labels = Object.entries(pod.labels).filter(([key]) => !/(-hash|pod-name|pod-index)$/.test(key))
  const skip = [{ namespace: pod.namespace, matchLabels: Object.fromEntries(labels) }]
  const text = `${when}, add ${JSON.stringify(skip[0])} to workloads.skip`
  const risk = 'all its pods can go at once, and stay down unnoticed'
  return withRemedies(finding, [
    { kind: 'repair', text: `fix the pod template of ${id}, or the policy or webhook that refuses it` },
    drain ? ignoring([id], when) : risky('relax', { text, spec: { workloads: { skip } }, risk }),
  ])
}

function refused({ denials }: ImpactFacts): Rule {
  return (id, pods) => {
    const denial = denials?.get(id)
    if (denial === undefined) return null
    const why = `the API server refuses its new pod in a dry run: ${JSON.stringify(denial.why)}`
    const remedy = 'Fix its pod template, or the policy or webhook that refuses it'
    return { cause: 'podsRefused', pods, isCertain: denial.isCertain, why, remedy }
  }
}

/** A StatefulSet or an operator creates the claim of one pod again, once the old claim is gone. */
function withDeletedClaim({ deletedClaims = [], pods: all, drains, policy }: ImpactFacts): Rule {
  const ending = new Set(lostClaims(deletedClaims, all, endsWith(drains, policy)).map(podName))
  return (id, own) => {
    for (const claim of deletedClaims) {
      const isCreatedAgain = ({ name }: PodRecord): boolean =>
        ending.has(podName(claim)) && (isOfOperator(id) || (!isReplacedAtOnce(id) && claim.name.endsWith(name)))
      const pods = own.filter((pod) => usesClaim(pod, claim) && !isCreatedAgain(pod))
      if (pods.length === 0) continue
      const why = `its claim ${claim.name} is being deleted`
      return { cause: 'claimDeleted', pods, isCertain: true, why, remedy: 'Give it a new claim' }
    }
    return null
  }
}

/** Kubernetes does not check selectors, taints or the affinity of a volume while a pod runs. */
function unsuited({ nodes, pods: all, drains }: ImpactFacts): Rule {
  const working = new Map(nodes.map((node) => [node.name, asWorking(node)]))
  const nodesFor = candidatesAmong([...working.values()], (node) => node)
  const hasAutoscaler = autoscalerAmong(all) !== null
  const suitsNoNode = (pod: PodRecord): boolean => {
    const own = working.get(pod.nodeName ?? '')
    // The taint of a tool that works on the node ends with that work.
    return own !== undefined && !own.busyWith && !isAllowedOn(pod, own) && nodesFor(pod).length === 0
  }
  // A new or resized node has other labels.
  const mayGetNode = ({ nodeName }: PodRecord): boolean => {
    const { hasSpare, newSizes } = drains.get(nodeName ?? '') ?? {}
    return hasAutoscaler || hasSpare || Boolean(newSizes?.size) || working.get(nodeName ?? '')?.managedBy !== undefined
  }
  return (id, own) => {
    const pods = own.filter(suitsNoNode)
    if (pods.length === 0) return null
    return {
      cause: 'noSuitableNode',
      pods,
      // An operator may bind its pods without the scheduler.
      isCertain: !isOfOperator(id) && !pods.some(mayGetNode),
      why: 'its node selector, affinity, tolerations or volume rule out each node, also its own',
      remedy: 'Restore the label of its node, or remove the taint',
    }
  }
}

/** Flux and Argo CD prune what only the old version needs, such as its ConfigMap, while its pods still serve. */
function stuck({ workloads }: ImpactFacts, lookup: PodLookup): Rule {
  const timing = timingOf(workloads)
  return (id, pods) => {
    const all = isReplacedAtOnce(id) ? lookup.of(id) : []
    const failing = all.find(
      (pod) => !pod.ready && !pod.terminating && keepsFailing(pod, timing) && onlyOthersRun(all.filter(isServing), pod),
    )
    if (failing === undefined) return null
    const why = `its update is stuck, and its old version may no longer start: ${sayUnready(failing)}`
    return { cause: 'updateStuck', pods, isCertain: false, why, remedy: 'Fix that update, or roll it back' }
  }
}

/** Such pods work only while they share a node. They stay together if one is tied, or if all can go to one node. */
function sharingDisk(facts: ImpactFacts): Rule {
  const { pods: all, nodes } = facts
  const disksOf = (pod: PodRecord): PodVolume[] =>
    [...new Set(pod.volumes)].filter((one) => !one.servesManyNodes && !one.isNodePath)
  const using = all.filter((one) => usesClaims(one) && mayBeTied(one))
  const usersOf = groupPairs(using.flatMap((pod) => disksOf(pod).map((disk) => [disk, pod] as const)))
  const nodesFor = candidatesAmong(nodes, (node) => node)
  const mayPart = (disk: PodVolume): boolean => {
    const users = usersOf.get(disk) ?? []
    const node = users[0]?.nodeName
    // Users on several nodes show that this disk serves them all.
    if (users.length < 2 || users.some((pod) => pod.hasPodAffinity || pod.nodeName !== node)) return false
    const placesOf = (pod: PodRecord): number => nodesFor(pod).filter(({ name }) => name !== node).length
    const staysForBudget = [...byWorkload(users).values()].some(
      (own) => own.length > (limitOf(own, facts).budget?.disruptionsAllowed ?? Infinity),
    )
    return users.some((pod) => placesOf(pod) > (staysForBudget ? 0 : 1)) && tiedPods(users, nodes).length === 0
  }
  return (_, own) => {
    const pods = own.filter(({ volumes }) => volumes?.some(mayPart))
    const disk = pods[0]?.volumes?.find(mayPart)
    if (disk === undefined) return null
    const why = `it shares the ReadWriteOnce claim ${disk.claim?.name} with another pod, and they may move to different nodes`
    const remedy = 'Keep those pods together with a required pod affinity, or give each its own claim'
    return { cause: 'sharedDisk', pods, isCertain: false, why, remedy }
  }
}
