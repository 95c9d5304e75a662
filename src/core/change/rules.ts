import { type Finding, refusal, withRemedies } from '../findings/finding.ts'
import type { Change } from '../model/change.ts'
import { type Gate, isObjectGate } from '../model/gate.ts'
import { isRolled, type JobSpec, type RolloutSpec } from '../model/spec.ts'
import { NO_STEERING, type SteeringPolicy } from '../model/steering-policy.ts'
import { stagesOf } from '../steering/stages.ts'
import { sayNames } from '../text/lists.ts'

/** Returns the rules that a change stores: those of the spec, with only the stages of its own pool. */
export function rulesOfPool(steering: SteeringPolicy | undefined, pool: string): SteeringPolicy | null {
  return steering === undefined ? null : { ...steering, stages: stagesOf(steering, pool), stagesOfPools: {} }
}

/** Adding a window must not remove an approval. So each kind of rule that `own` lacks stays as stored. */
export function overStored(own: SteeringPolicy, stored: SteeringPolicy): SteeringPolicy {
  return {
    ...own,
    ...(own.stages.length === 0 && { stages: stored.stages, onSoakFailure: stored.onSoakFailure }),
    windows: own.windows.length === 0 ? stored.windows : own.windows,
    gates: [...own.gates, ...stored.gates.filter((gate) => !own.gates.some((one) => replaces(one, gate)))],
    hooks: own.hooks ?? stored.hooks,
  }
}

/** Queries and gates on objects are two kinds of rules. */
function replaces(own: Gate, stored: Gate): boolean {
  return isObjectGate(own) === isObjectGate(stored) || own.name === stored.name
}

/** Returns the rules of a rollout with these changes, or undefined if those of its spec apply as they are. */
export function inheritedRules(
  changes: readonly Change[],
  { steering }: Pick<RolloutSpec, 'steering'>,
): SteeringPolicy | undefined {
  const isInherited = ({ pool, rules }: Change): boolean => textOf(rules) !== textOf(rulesOfPool(steering, pool))
  const shared = changes.find(isInherited)?.rules
  if (shared) {
    const stagesOfPools = Object.fromEntries(changes.map(({ pool, rules }) => [pool, rules?.stages ?? []]))
    return { ...shared, stages: [], stagesOfPools }
  }
  const owesRule = changes.some(({ failure }) => failure && (failure.soakSeconds !== null || failure.gates.length > 0))
  return steering === undefined && owesRule ? NO_STEERING : undefined
}

/** One rollout has one set of windows, gates and hooks. So it cannot continue changes that have different ones. */
export function* mixedRuleRefusals(changes: readonly Change[], { pools, only, job }: JobSpec): Iterable<Finding> {
  if (pools?.length !== 0 || job?.undo) return
  const continued = changes.filter((change) => isRolled(only, change.pool))
  const sharedOf = ({ rules }: Change): string =>
    textOf([rules?.windows ?? [], rules?.gates ?? [], rules?.hooks ?? null])
  if (new Set(continued.map(sharedOf)).size <= 1) return
  const names = sayNames(continued.map(({ pool }) => pool))
  const reason = `pools: the open changes of ${names} have different windows, gates or hooks`
  const first = continued.slice(0, 1).map(({ pool }) => pool)
  yield withRemedies(refusal('mixedRules', names, reason), [
    { kind: 'retry', text: 'continue one at a time, with its own spec' },
    // The items of `spec` are additions, so it cannot shorten `only`.
    { kind: 'skip', text: `continue only one now, with --pool ${first}`, ...(!only && { spec: { only: first } }) },
  ])
}

/** The order of the fields depends on who has read the value. */
function textOf(value: unknown): string {
  const sorted = (_key: string, one: unknown): unknown =>
    typeof one === 'object' && one !== null && !Array.isArray(one)
      ? Object.entries(one).sort(([a], [b]) => (a < b ? -1 : 1))
      : one
  return JSON.stringify(value, sorted)
}
