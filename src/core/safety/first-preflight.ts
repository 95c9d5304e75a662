import { onlyWorking } from '../choice/last-working.ts'
import { toBatch } from '../choice/next-batch.ts'
import type { Plan } from '../choice/plan.ts'
import type { RolloutFacts, Work } from '../choice/work.ts'
import { expectedFailure, type Finding, failingAt, withRemedies } from '../findings/finding.ts'
import { takesDown } from '../model/batch.ts'
import { isMarked } from '../model/marks.ts'
import { type Member, nameOf } from '../model/member.ts'
import { preflightRemedies, remediesForLast } from '../remedies/for-nodes.ts'
import { rulesOf } from '../strategies/rules.ts'
import { nodeHoldups, type PreflightOptions } from './preflight.ts'

/** True if the rollout first repairs or awaits some machines, which can remove the reasons of a failing preflight. */
export function recoversFirst({ groups, waitsFor }: Plan): boolean {
  return waitsFor.length > 0 || groups.some(({ recovery }) => recovery)
}

/** Returns why the other nodes would keep the first batch of a plan from beginning. */
export function firstHoldups(plan: Plan, facts: RolloutFacts, options: PreflightOptions): Finding[] {
  const [group] = plan.groups
  const [first] = group?.works ?? []
  const batch = group && toBatch(facts, group.works.slice(0, facts.slowStart ? 1 : group.atOnce), false)
  if (first === undefined || !batch || recoversFirst(plan)) return []
  const findings = [...new Set(nodeHoldups(batch, facts, options))].map((why) => failingPreflight(first.member, why))
  // The remedies cover all nodes, so the plan gives them once.
  return findings.map((one, index) => (index === 0 ? withRemedies(one, preflightRemedies(batch, facts.members)) : one))
}

/** Predicts the stop at the last working node of a pool, unless the rollout returns another node, or adds one. */
export function lastWorkingInPlan(works: readonly Work[], { members }: RolloutFacts): Finding[] {
  const workOf = ({ machine }: Member): Work | undefined => works.find(({ member }) => member.machine.id === machine.id)
  const mayReturn = (one: Member): boolean =>
    workOf(one) !== undefined && (!one.node?.unschedulable || isMarked(one.node.marks))
  return onlyWorking(members).flatMap((only) => {
    const work = workOf(only.member)
    if (!work || !takesDown(work) || rulesOf(only.member.need).countsExactly || only.others.some(mayReturn)) return []
    return withRemedies({ ...failingPreflight(only.member, only.why), code: 'lastWorkingNode' }, remediesForLast(only))
  })
}

export function failingPreflight(member: Member, why: string): Finding {
  return failingAt(
    'preflight',
    expectedFailure('preflightFails', nameOf(member), `the preflight of ${nameOf(member)} would fail now: ${why}`),
  )
}
