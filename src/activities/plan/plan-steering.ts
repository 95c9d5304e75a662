import { inheritanceOf } from '../../core/change/inheritance.ts'
import { plannedChanges } from '../../core/change/planned.ts'
import { inheritedRules } from '../../core/change/rules.ts'
import { planRollout } from '../../core/choice/plan.ts'
import type { RolloutFacts } from '../../core/choice/work.ts'
import { listsOf, withoutPredictions } from '../../core/findings/lists.ts'
import { START_POSITION, takesDown } from '../../core/model/batch.ts'
import { runsApplications } from '../../core/model/member.ts'
import { NO_STEERING } from '../../core/model/steering-policy.ts'
import { START_STATE } from '../../core/model/steering-state.ts'
import { asDonor } from '../../core/steering/donor.ts'
import { estimateEndMs, type PoolWork } from '../../core/steering/estimate.ts'
import { onlySoaking, soakSecondsOf, withOwedSoaks } from '../../core/steering/owed-soaks.ts'
import { scheduleOf } from '../../core/steering/schedule.ts'
import { withinOwnPools } from '../change/own-pools.ts'
import { readFacts } from '../cluster/facts.ts'
import { rolloutFacts } from '../cluster/rollout-facts.ts'
import { defineStep } from '../run/define-step.ts'
import { calendarOf } from '../steering/calendar.ts'
import { runChecks } from './checks.ts'

export const planSteering = defineStep<'planSteering'>(
  { does: 'plan the stages of', refusedAs: 'SettingsRefused' },
  async ({ spec: asked, nowMs }, step) => {
    const { spec, facts } = await withinOwnPools(step, asked, await readFacts(step, asked.pools, 'recent'))
    const opened = plannedChanges(spec, facts)
    const policy = inheritedRules(opened, spec) ?? spec.steering ?? NO_STEERING
    const { steering: inherited, settling } = inheritanceOf(opened, facts.members)
    const works = workOfPools(await rolloutFacts(step, spec, facts))
    const calendar = policy.windows.length === 0 ? null : calendarOf(policy.windows, nowMs)
    const state = { ...START_STATE, ...inherited, calendar, recordedSeconds: facts.record.value.nodeSeconds }
    const all = [...onlySoaking(policy, state, works), ...works]
    const ofStages = scheduleOf(policy, state, all, nowMs)
    const schedule = withOwedSoaks(ofStages, state, settling?.soaks ?? [])
    const owedMs = (soakSecondsOf(schedule) - soakSecondsOf(ofStages)) * 1000
    const found = await runChecks({ steering: { step, spec, facts, opened, policy, state, works, schedule, nowMs } })
    const endMs = all.length === 0 && owedMs === 0 ? null : estimateEndMs(policy, state, all, nowMs + owedMs)
    const plan = {
      schedule,
      expectedSeconds: endMs === null ? null : Math.round((endMs - nowMs) / 1000),
      ...listsOf(spec.rollout && works.length > 0 ? found : withoutPredictions(found)),
    }
    return { plan, state }
  },
)

function workOfPools(facts: RolloutFacts): PoolWork[] {
  const pools = new Map<string, PoolWork>()
  for (const { pool, atOnce, works } of planRollout(facts, START_POSITION).groups) {
    const nodes = works.filter(takesDown).length
    const machines = facts.members.filter((member) => member.pool === pool).length
    const hasDonors = works
      .slice(-1)
      .some((work) => runsApplications(work.member) && asDonor(work, facts, START_POSITION) !== null)
    if (nodes > 0)
      pools.set(pool, {
        pool,
        machines,
        atOnce,
        ...(facts.slowStart && { slowAfter: 0 }),
        hasDonors,
        nodes: nodes + (pools.get(pool)?.nodes ?? 0),
      })
  }
  return [...pools.values()]
}
