import { closedIn } from '../../core/change/closed.ts'
import { reservedPools } from '../../core/change/other-specs.ts'
import type { Finding } from '../../core/findings/finding.ts'
import { goalOf } from '../../core/goals/table.ts'
import { isOutOfDate, type Member } from '../../core/model/member.ts'
import { isIncluded, isRolled, type RolloutSpec } from '../../core/model/spec.ts'
import { type ClusterFacts, readFacts } from '../cluster/facts.ts'
import type { Step } from '../run/define-step.ts'

interface Narrowed {
  readonly spec: RolloutSpec
  readonly facts: ClusterFacts
  readonly warnings: readonly Finding[]
}

/** Leaves out the pools whose open changes belong to other specs, as if `only` did not list them. */
export async function withinOwnPools(step: Step, spec: RolloutSpec, facts: ClusterFacts): Promise<Narrowed> {
  const goal = goalOf(spec)
  const isDue = (member: Member): boolean => isIncluded(spec.only, member) && isOutOfDate(member)
  const closed = closedIn(facts).filter(({ pool }) => facts.members.some((one) => one.pool === pool && isDue(one)))
  const reserved =
    spec.rollout && goal.carriesOtherPools
      ? reservedPools([...closed, ...facts.changes], facts.members, goal.kind(spec), spec)
      : new Map()
  if (reserved.size === 0) return { spec, facts, warnings: [] }
  const only = facts.pools.map(({ name }) => name).filter((name) => isRolled(spec.only, name) && !reserved.has(name))
  const narrowed = { ...spec, only }
  const within = await readFacts({ ...step, spec: narrowed }, spec.pools, 'recent')
  return { spec: narrowed, facts: within, warnings: [...reserved.values()] }
}
