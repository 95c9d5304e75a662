import { warning } from '../findings/finding.ts'
import { knownBehind } from '../groups/bootstrap.ts'
import { withoutAcceptedOffering } from '../pools/differences.ts'
import { poolWarnings } from '../pools/pool-scope.ts'
import { asksAnything, settingsOfPool } from '../pools/settings.ts'
import { newcomerWarnings } from '../pools/stale-selectors.ts'
import type { Goal } from './goal.ts'
import { changeOfMachines, lastChangeOf, requestedChange } from './last-change.ts'
import { needOf } from './need.ts'
import { poolsAfterSettings } from './pools-to-store.ts'
import { refusedWarnings } from './refused-settings.ts'
import { leftOutWarnings, removalRefusals, selectionRefusals } from './selection.ts'
import { sourcesOf } from './sources.ts'

/** Gives machines the settings of their pool, the model of their group, or the release of their host. */
export const settings: Goal = {
  isAskedBy: () => true,
  kind: () => 'settings',
  does: ({ rollout }) => (rollout ? 'roll' : 'store settings of'),
  appliesSpecSettings: true,
  carriesOtherPools: true,
  installsRelease: true,
  askedPools: (pools) => pools,
  assess: ({ pools, members, outsiders, record }) => ({
    pools,
    outsiders,
    members: members.map((member) => {
      const { machine } = member
      const wants = settingsOfPool(pools, member.pool)
      const behind = withoutAcceptedOffering(knownBehind(machine, record.value.bootstrap), machine, wants)
      return { ...member, need: needOf(machine, wants, behind) }
    }),
  }),
  refusals: (facts, spec) => [...selectionRefusals(facts, spec), ...removalRefusals(facts, spec)],
  *warnings(facts, spec) {
    if (facts.pools.length === 0 && spec.job === undefined)
      yield warning(
        'noJob',
        'pools',
        'this spec names no job and no pool',
        'write pools, such as pools.worker.offering',
      )
    for (const pool of spec.pools.filter(asksAnything)) yield* poolWarnings(facts, pool)
    for (const pool of facts.pools) yield* refusedWarnings(pool, facts.changes)
    yield* newcomerWarnings(facts, spec)
    yield* leftOutWarnings(facts, spec, spec.job?.nodes ? 'change' : null)
  },
  wanted: (facts, spec, pool) => {
    const requested = requestedChange(facts, pool)
    const settings = requested.settings ?? changeOfMachines(facts, spec, pool)
    return { ...requested, settings, sources: sourcesOf(facts, pool) }
  },
  modelSettings: ({ pools, members }, _spec, groupId) =>
    pools
      .filter(asksAnything)
      .filter(({ name }) => members.some(({ pool, machine }) => pool === name && machine.group?.id === groupId))
      .map(({ asked }) => asked),
  recordAtStart: (facts, spec, { rollout, at }) => {
    const lastChange = lastChangeOf(facts, { rollout, at })
    return { ...poolsAfterSettings(facts, spec), ...(lastChange && { lastChange }) }
  },
}
