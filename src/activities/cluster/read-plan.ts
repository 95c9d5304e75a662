import type { PlannedGroup } from '../../api/activities.js'
import { START_POSITION, takesDown } from '../../core/batch.js'
import { poolScope } from '../../core/jobs/pool-scope.js'
import { nameOf } from '../../core/model.js'
import { countPools } from '../../core/next-batch.js'
import { expectedSeconds, type PlanGroup, planRollout, whyInPlan } from '../../core/plan.js'
import { inBatches } from '../../core/plan-batches.js'
import { bounded, MOST_NAMES } from '../../core/progress.js'
import { unprovenMachines } from '../../core/record.js'
import { budgetsInPlan } from '../batch/budgets.js'
import { checkData } from '../data/data-loss.js'
import { startFirstWarnings } from '../drain/check-start-first.js'
import { defineStep } from '../run/define-step.js'
import { readImpact } from '../workloads/read-impact.js'
import { untriedNodes } from '../workloads/untried-nodes.js'
import { allRefusals } from './check-settings.js'
import { checkStart, HAS_STARTED } from './check-start.js'
import { readFacts } from './facts.js'
import { quorumWarnings } from './quorum-warnings.js'
import { rolloutFacts } from './rollout-facts.js'
import { settingsVerdict } from './settings-verdict.js'

const ONLY_STORED =
  'with "rollout: false", which is the default, noderoll would only store the settings. This plan shows the changes for "rollout: true"'

/** Plans the whole rollout, assuming that every node succeeds. Changes nothing and needs no Lease. */
export const readPlan = defineStep<'readPlan'>(
  { does: 'plan the rollout of', refusedAs: 'SettingsRefused' },
  async ({ spec, beforeStart }, step) => {
    const facts = await readFacts(step, spec.pools, 'recent')
    const start = beforeStart ? await checkStart(step, spec, facts) : HAS_STARTED
    const verdict = await settingsVerdict(step, facts, spec)
    const rollout = await rolloutFacts(step, spec, facts, spec.rollout ? verdict : undefined)
    const plan = planRollout(rollout, START_POSITION)
    const works = plan.groups.flatMap((group) => group.works)
    const drained = works.flatMap(({ how, member: { node, machine } }) =>
      node !== null && takesDown({ how }) && !machine.keepsPods ? [node.name] : [],
    )
    const budgets = await budgetsInPlan(step, drained, spec.drain)
    const data = await checkData(step, spec, facts, works)
    const notStartedFirst = await startFirstWarnings(step, spec, drained)
    const workloads = await readImpact(step, spec, facts, works)
    const { nodeSeconds } = facts.record.value
    const pools = [...new Set(plan.groups.map(({ pool }) => pool))]
    const untried = beforeStart || drained.length === 0 ? [] : await untriedNodes(step, spec, facts, pools)
    const order = named(plan.groups)
    return {
      cluster: spec.target.cluster,
      order: bounded(order),
      ...inBatches(order),
      nodeCount: works.length,
      ...(spec.rollout ? {} : { onlyStores: true as const }),
      expectedSeconds: works.length === 0 ? null : Math.round(expectedSeconds(plan.groups, nodeSeconds)),
      notMeasured: pools.filter((pool) => nodeSeconds[pool] === undefined),
      startsStopped: bounded(
        works.filter(({ how }) => how === 'start').map(({ member, why }) => `${nameOf(member)} (${why})`),
      ),
      skipped: bounded(plan.skipped),
      notes: bounded([
        ...(spec.rollout ? [] : [ONLY_STORED]),
        ...plan.notes,
        ...budgets.notes,
        ...verdict.warnings,
        ...plan.waitsFor.map((why) => `before the first change, the rollout waits for: ${why}`),
        ...facts.unclaimed.map(
          ({ name }) => `machine ${name} is stopped, has no Node and belongs to no pool. noderoll does not change it`,
        ),
      ]),
      warnings: bounded([
        ...start.warnings,
        ...(await quorumWarnings(step, rollout, works)),
        ...workloads.warnings,
        ...data.warnings,
        ...notStartedFirst,
        ...budgets.warnings,
      ]),
      impact: workloads.impact,
      ...(untried.length > 0 && { untried: bounded(untried) }),
      ...(unprovenMachines(facts.record.value, facts.machines).length > 0 && { hasUnverified: true as const }),
      refusals: bounded([...start.refusals, ...(await allRefusals(step, spec, facts, verdict))]),
      ...(start.missingRecords.length > 0 && { missingRecords: start.missingRecords }),
      scope: poolScope(facts, spec.job?.undo ? [] : spec.pools),
      pools: countPools(rollout).map((pool) => ({ ...pool, why: whyInPlan(pool, rollout, plan.groups) })),
    }
  },
)

/** Lists at most 100 nodes in total, to keep the result small. */
function named(groups: readonly PlanGroup[]): PlannedGroup[] {
  let left = MOST_NAMES
  return groups.map(({ pool, recovery, atOnce, works }) => {
    const nodes = works.slice(0, left).map(({ member, why }) => `${nameOf(member)}: ${why}`)
    left -= nodes.length
    return { pool, recovery, atOnce, nodeCount: works.length, nodes }
  })
}
