import { otherChangeRefusals } from '../change/other-specs.ts'
import { hasRebooted } from '../cluster/reach.ts'
import { byCause } from '../findings/by-cause.ts'
import { type Cause, type Finding, refusal, warning } from '../findings/finding.ts'
import { asWholeHosts } from '../hosts/whole-hosts.ts'
import { changeIn } from '../model/change.ts'
import type { Difference } from '../model/difference.ts'
import { keyOf } from '../model/machine-key.ts'
import { bootIdOf, type ClusterNodes, isOutOfDate, type Member, nameOf, type PooledMachine } from '../model/member.ts'
import { NO_SETTINGS, type PoolSettings } from '../model/pool.ts'
import { isIncluded, isRolled, type JobSpec } from '../model/spec.ts'
import { settingDifferences } from '../pools/differences.ts'
import { poolWarnings } from '../pools/pool-scope.ts'
import { isToDelete } from '../strategies/rules.ts'
import { counted, sayNames } from '../text/lists.ts'
import type { Goal, GoalFacts } from './goal.ts'
import { needOf } from './need.ts'
import { poolsAfterJob } from './pools-to-store.ts'
import { dueMachines, kindOf, type Round, roundOf } from './reboot-round.ts'
import { EXCLUDE_KEY, leftOutWarnings, removalRefusals, selectionRefusals } from './selection.ts'

/** Reboots or replaces machines. No setting counts, and a machine is out of date until it has rebooted. */
export const reboot: Goal = {
  isAskedBy: (job) => job.reboot !== undefined,
  kind: kindOf,
  does: () => 'reboot',
  appliesSpecSettings: false,
  carriesOtherPools: true,
  installsRelease: false,
  askedPools: (pools) => pools.map((pool) => ({ ...pool, asked: NO_SETTINGS })),
  assess: (facts, spec) => ({
    pools: facts.pools.map((pool) => ({ ...pool, settings: NO_SETTINGS })),
    ...(spec.job?.reboot === 'replace' ? toReplace(facts, spec) : toReboot(facts, spec)),
  }),
  *refusals(facts, spec) {
    yield* selectionRefusals(facts, spec)
    if (spec.job?.nodes === undefined && !facts.members.some((member) => isIncluded(spec.only, member)))
      yield refusal(
        'noNodeSelected',
        'reboot',
        'reboot: selects no node',
        `add a pool, such as pools: {worker: {}}, or check skipNodes and ${EXCLUDE_KEY}`,
      )
    yield* removalRefusals(facts, spec)
    yield* machineRefusals(facts, spec)
    yield* otherChangeRefusals(facts, kindOf(spec), spec)
  },
  *warnings(facts, spec) {
    for (const pool of spec.pools) {
      yield* poolWarnings(facts, pool)
      const members = facts.members.filter((member) => member.pool === pool.name)
      if (members.some(({ machine }) => settingDifferences(machine, pool.asked).length > 0))
        yield warning(
          'settingsNotApplied',
          pool.name,
          `a reboot does not apply or store the settings of pool ${pool.name}`,
          'to apply them, start a rollout without reboot',
        )
    }
    yield* leftOutWarnings(facts, spec, 'reboot')
    yield* coveredWarnings(facts, spec)
  },
  wanted: (facts, spec, { name }) => {
    const round = roundOf(facts, spec)
    return { settings: null, models: {}, due: dueMachines(facts, spec, name, round), beginsAgain: !round.has(name) }
  },
  modelSettings: () => [],
  recordAtStart: poolsAfterJob,
}

/** Asking the hosts can take seconds, so a rollout asks only before it begins. */
export function needsRebootSignals({ job }: JobSpec): boolean {
  return job?.reboot === 'ifRequired' && !job.hasBegun
}

function toReplace(facts: GoalFacts<PooledMachine>, spec: JobSpec): ClusterNodes {
  const { members, outsiders } = facts
  const round = roundOf(facts, spec)
  const withNeed = (member: PooledMachine): Member => {
    const isOld = isRolled(spec.only, member.pool) && !round.get(member.pool)?.covers(member)
    const need = needOf(member.machine, NO_SETTINGS, isOld ? [{ kind: 'replacement' }] : [])
    return { ...member, need: { ...need, wants: newBoot('') } }
  }
  return { outsiders, members: members.map(withNeed) }
}

function toReboot(facts: GoalFacts<PooledMachine>, spec: JobSpec): ClusterNodes {
  const { members, outsiders, leads } = asWholeHosts(facts)
  const round = roundOf({ ...facts, members: members.filter(({ machine }) => leads(machine)) }, spec)
  const withNeed = (member: PooledMachine): Member => {
    const behind: Difference[] =
      leads(member.machine) && isDue(member, spec, facts, round.get(member.pool)) ? [{ kind: 'reboot' }] : []
    const strategy = member.machine.host === undefined ? 'powerCycle' : 'reboot'
    const wants = newBoot(bootIdOf(member) ?? '')
    return { ...member, need: { strategy, wants, behind, differences: behind, drains: true } }
  }
  return { outsiders, members: members.map(withNeed) }
}

/** With an empty `oldBoot`, no boot id proves the change. */
function newBoot(oldBoot: string): PoolSettings {
  return { ...NO_SETTINGS, anyModel: true, oldBoot }
}

function isDue(
  member: PooledMachine,
  spec: JobSpec,
  facts: GoalFacts<PooledMachine>,
  round: Round | undefined,
): boolean {
  const { job, only } = spec
  if (member.isUnselected || !isRolled(only, member.pool)) return false
  const signal = facts.signals.get(member.machine.name)?.kind
  if (signal === 'yes' || signal === 'no') return signal === 'yes'
  if (round?.includes(member)) return !(job?.hasBegun ? hasRebooted(round.change, member) : round.covers(member))
  // A machine that joins during the rollout has just booted.
  return job?.reboot !== 'ifRequired' && (!job?.hasBegun || member.whySkipped !== undefined)
}

/** Names the machines that an unfinished reboot has already covered, because this rollout leaves them out. */
function coveredWarnings(facts: GoalFacts, spec: JobSpec): Finding[] {
  const round = roundOf(facts, spec)
  const done = facts.members
    .filter((member) => !isOutOfDate(member) && round.get(member.pool)?.covers(member))
    .map(nameOf)
  if (done.length === 0) return []
  return [
    warning(
      'rebootContinues',
      sayNames(done),
      `this rollout continues an unfinished reboot, which has covered ${counted(done.length, 'node')}: ${sayNames(done)}`,
    ),
  ]
}

/** Returns why noderoll cannot reboot the selected machines. */
function machineRefusals(facts: GoalFacts, spec: JobSpec): Finding[] {
  const found = facts.members
    .filter((one) => isIncluded(spec.only, one))
    .flatMap((member) => {
      const cause = whyNoReboot(member, spec, facts)
      return cause === null ? [] : { name: member.machine.name, ...cause }
    })
  return byCause(found).map(({ names, reason, remedy }) =>
    refusal('cannotReboot', names, `reboot of ${names}: ${reason}`, remedy),
  )
}

function whyNoReboot({ machine, node, pool, type, need }: Member, { job }: JobSpec, facts: GoalFacts): Cause | null {
  const { host, operation } = machine
  if (job?.reboot === 'replace') {
    const reason = 'noderoll replaces only workers in scale sets without machines.inPlace'
    return type === 'worker' && isToDelete({ ...need, how: 'roll' })
      ? null
      : { reason, remedy: 'set reboot to true, or choose pools with --pool (only)' }
  }
  const skip = 'or skip the node with --skip-node (skipNodes)'
  const unfinished = {
    reason: 'an earlier rollout left a change unfinished',
    remedy: `finish that rollout first, ${skip}`,
  }
  if (host?.isUnconfirmed || !['stop', 'reboot'].includes(node?.marks.acting?.act ?? 'stop')) return unfinished
  if (host === undefined)
    return job?.reboot === 'ifRequired'
      ? { reason: 'only the provider ssh can ask the operating system', remedy: 'set reboot to true' }
      : null
  // The host may still be starting after an interrupted reboot. The rollout waits for it.
  if (changeIn(facts.changes, pool, 'reboot')?.touched.includes(keyOf(machine.id))) return null
  if (operation !== null) return { reason: `the host has an ${operation}`, remedy: `fix the host, ${skip}` }
  const signal = facts.signals.get(machine.name)
  return signal?.kind === 'unknown'
    ? { reason: `it is unknown whether the host needs a reboot: ${signal.why}, ${skip}`, remedy: null }
    : null
}
