import { type Finding, failingAt } from '../findings/finding.ts'
import type { GoalFacts } from '../goals/goal.ts'
import type { Member } from '../model/member.ts'
import { ListedPods } from '../workloads/pod-lookup.ts'
import { blockingBudgets } from './blocking-budgets.ts'
import { holdsDiskOfVm, movedPods, refusedPods } from './impact.ts'
import type { ImpactFacts } from './impact-facts.ts'
import { noReturnFinding, notReturning } from './not-returning.ts'

/** Refuses the drains that would fail at their node, or leave an application down without an end. */
export function endlessHarms(facts: ImpactFacts): Finding[] {
  const { pods, drains, policy, budgets } = facts
  const all = new ListedPods(pods)
  const applications = { ...facts, pods: pods.filter((pod) => !holdsDiskOfVm(pod)) }
  const gone = notReturning(applications, all)
    .map((one) => noReturnFinding(one, facts))
    .filter(({ fails }) => fails)
  const skippable = gone.map((one) => ({
    ...one,
    remedy: `${one.remedy}. If it may stay down, select it in workloads.skip`,
  }))
  // With a quarantine, the user has asked to go on without such nodes.
  if (policy.onBlocked === 'quarantine') return skippable.map(asRefusal)
  const drained = [...drains.keys()].map((node) => ({ node, pods: all.on(node) }))
  const blocks =
    budgets.length < 2
      ? []
      : blockingBudgets({ pods: drained, moved: movedPods(facts, { tied: [] }), all }, budgets, policy)
  return [
    ...refusedPods(
      drained.flatMap((one) => one.pods),
      policy,
      facts,
    ),
    ...skippable,
    ...blocks.filter(({ code }) => code === 'overlappingBudgets'),
  ].map(asRefusal)
}

function asRefusal({ fails: _, ...finding }: Finding): Finding {
  return { ...finding, level: 'refusal' }
}

/** A refusal must not keep a failed or unfinished node from its repair. The rollout then checks after that. */
export function mustRepairFirst({ changes, members }: Pick<GoalFacts, 'changes' | 'members'>): boolean {
  const isUnfinished = ({ node }: Member): boolean =>
    node !== null && (node.marks.acting ?? node.marks.failure) !== null
  return changes.some(({ kind, failure }) => kind !== 'drain' && failure !== null) || members.some(isUnfinished)
}

/** Adds the refusals to the findings of a plan. Each takes the place of the line that only predicts the same. */
export function withHarms(findings: readonly Finding[], harms: readonly Finding[], isLater: boolean): Finding[] {
  const refused = new Set(harms.map(({ code, subject }) => `${code} ${subject}`))
  const others = findings.filter(({ code, subject }) => !refused.has(`${code} ${subject}`))
  return [
    ...harms.map((one): Finding => (isLater ? failingAt('preflight', { ...one, level: 'failure' }) : one)),
    ...others,
  ]
}
