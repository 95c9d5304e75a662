import { toBatch } from '../choice/next-batch.js'
import type { Plan } from '../choice/plan.js'
import type { RolloutFacts } from '../choice/work.js'
import { expectedFailure, type Finding, failingAt } from '../findings/finding.js'
import { type Member, nameOf } from '../model/member.js'
import { nodeHoldups, type PreflightOptions } from './preflight.js'

/** True if the rollout first repairs or awaits some machines, which can remove the reasons of a failing preflight. */
export function recoversFirst({ groups, waitsFor }: Plan): boolean {
  return waitsFor.length > 0 || groups.some(({ recovery }) => recovery)
}

/** Returns why the other nodes would keep the first batch of a plan from beginning. */
export function firstHoldups(plan: Plan, facts: RolloutFacts, options: PreflightOptions): Finding[] {
  const [group] = plan.groups
  const [first] = group?.works ?? []
  const batch = group && toBatch(facts, group.works.slice(0, group.atOnce), false)
  if (first === undefined || !batch || recoversFirst(plan)) return []
  return [...new Set(nodeHoldups(batch, facts, options))].map((why) => failingPreflight(first.member, why))
}

export function failingPreflight(member: Member, why: string): Finding {
  return failingAt(
    'preflight',
    expectedFailure('preflightFails', nameOf(member), `the preflight of ${nameOf(member)} would fail now: ${why}`),
  )
}
