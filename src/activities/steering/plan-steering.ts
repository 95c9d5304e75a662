import { START_POSITION, takesDown } from '../../core/batch.js'
import type { EndpointUse } from '../../core/endpoints.js'
import { planRollout } from '../../core/plan.js'
import { estimateEndMs, type PoolWork } from '../../core/steering/estimate.js'
import { steeringNotes, windowRefusals } from '../../core/steering/plan-notes.js'
import { NO_STEERING, type SteeringPolicy } from '../../core/steering/policy.js'
import { START_STATE } from '../../core/steering/state.js'
import type { RolloutFacts } from '../../core/work.js'
import { readFacts } from '../cluster/facts.js'
import { rolloutFacts } from '../cluster/rollout-facts.js'
import { sayProblem } from '../cluster/this-cluster.js'
import { defineStep } from '../run/define-step.js'
import { calendarOf } from './calendar.js'
import { readGates } from './read-gates.js'

const NO_UNDO_OF_HOSTS =
  'onSoakFailure: noderoll cannot undo a release of hosts; write stop, and after a failure roll out the old release'

export const planSteering = defineStep<'planSteering'>(
  { does: 'plan the stages of', refusedAs: 'SettingsRefused' },
  async ({ spec, nowMs }, step) => {
    const { steering: policy = NO_STEERING } = spec
    const { endpoints } = step.world
    const facts = await readFacts(step, spec.pools, 'recent')
    const works = workOfPools(await rolloutFacts(step, spec, facts))
    const calendar = policy.windows.length === 0 ? null : calendarOf(policy.windows, nowMs)
    const state = { ...START_STATE, calendar, recordedSeconds: facts.record.value.nodeSeconds }
    const unknownEndpoints = endpoints.check(endpointsIn(policy)).map(sayProblem)
    const gates = unknownEndpoints.length > 0 ? [] : await readGates(endpoints, policy.gates, step.attempt.signal)
    const endMs = works.length === 0 ? null : estimateEndMs(policy, state, works, nowMs)
    const hasHosts = facts.members.some(({ machine }) => machine.host !== undefined)
    const plan = {
      expectedSeconds: endMs === null ? null : Math.round((endMs - nowMs) / 1000),
      notes: [
        ...steeringNotes(policy, state, works, nowMs),
        ...gates.flatMap(({ verdict, why }) => (verdict === 'pass' ? why : [])),
      ],
      warnings: gates.flatMap(({ verdict, why, isRefused }) =>
        verdict === 'pass' || isRefused ? [] : `${why}. No node begins until this gate passes`,
      ),
      refusals: [
        ...unknownEndpoints,
        ...(policy.onSoakFailure === 'undo' && hasHosts ? [NO_UNDO_OF_HOSTS] : []),
        ...gates.flatMap(({ why, isRefused }) => (isRefused ? `${why}. Correct this gate` : [])),
        ...windowRefusals(policy, state, works, nowMs),
      ],
    }
    return { plan, state }
  },
)

function workOfPools(facts: RolloutFacts): PoolWork[] {
  const pools = new Map<string, PoolWork>()
  for (const { pool, atOnce, works } of planRollout(facts, START_POSITION).groups) {
    const nodes = works.filter(takesDown).length
    const machines = facts.members.filter((member) => member.pool === pool).length
    if (nodes > 0) pools.set(pool, { pool, machines, atOnce, nodes: nodes + (pools.get(pool)?.nodes ?? 0) })
  }
  return [...pools.values()]
}

function endpointsIn({ gates, hooks }: SteeringPolicy): EndpointUse[] {
  const ofHooks = (['beforeDrain', 'afterVerify'] as const).flatMap((hook): EndpointUse[] => {
    const name = hooks?.[hook] ?? null
    return name === null ? [] : [{ where: `hooks.${hook}`, name, types: ['webhook'] }]
  })
  const ofGates = gates.map(
    ({ endpoint }, index): EndpointUse => ({ where: `gates.${index}.endpoint`, name: endpoint, types: ['prometheus'] }),
  )
  return [...ofGates, ...ofHooks]
}
