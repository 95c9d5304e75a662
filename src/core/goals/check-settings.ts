import { outOfDate } from '../choice/work.ts'
import { cannotLoseANode } from '../cluster/quorum.ts'
import { type Finding, refusal } from '../findings/finding.ts'
import { hasModelOrRelease, type Machine } from '../model/machine.ts'
import type { ClusterNodes, Member } from '../model/member.ts'
import { nameOf } from '../model/member.ts'
import { NO_SETTINGS, type PoolSettings } from '../model/pool.ts'
import type { Problem } from '../model/problem.ts'
import { isIncluded, isRolled, type RolloutSpec } from '../model/spec.ts'
import { differences, settingDifferences } from '../pools/differences.ts'
import { asksAnything, type EffectivePool } from '../pools/settings.ts'
import { ACCEPT_DOWNTIME, wouldConsentHelp } from '../safety/api-downtime.ts'
import { rulesOfPool } from '../strategies/rules.ts'
import { sayNames } from '../text/lists.ts'

export interface SettingsFacts extends ClusterNodes {
  readonly pools: readonly EffectivePool[]
  readonly only?: RolloutSpec['only']
  /** Why the provider refuses the new settings, by machine id. Examples: an unknown VM size, or too little quota. */
  readonly refusals: Readonly<Record<string, readonly string[]>>
}

export interface SettingsVerdict {
  /** Requested settings that noderoll cannot apply. If there are any, noderoll refuses the request. */
  readonly problems: readonly Problem[]
  /** Pools with *stored* settings that cannot be applied, and the reasons. The rollout skips these pools (CKS-04). */
  readonly skippedPools: Readonly<Record<string, string>>
}

const CHOOSE_OTHERS = 'remove this cause, or choose settings that the provider accepts'
const LEAVE_OUT = 'then continue the open change of this pool, or choose other pools with --pool (only)'

/** Checks whether the settings can be stored and rolled out (CKS-04, CKS-05, CKS-14). */
export function checkSettings(facts: SettingsFacts, rollout: boolean): SettingsVerdict {
  const problems = unknownPools(facts)
  const skippedPools: Record<string, string> = {}
  for (const pool of facts.pools) {
    const { name, asked } = pool
    const members = facts.members.filter((member) => member.pool === name)
    const included = members.filter((member) => isIncluded(facts.only, member))
    const refusals = refusalsOf(members, facts)
    const rolled = rollout && isRolled(facts.only, name)
    // If this pool is not rolled (CKS-29), the disk size applies only to new machines, so any size is valid.
    const disk = rolled ? diskProblem(pool, included) : null
    problems.push(
      ...dedications(pool, facts.members),
      ...modelProblems(pool, members),
      ...rulesOfPool(members, name).poolProblems(pool, members),
    )
    if (disk !== null && asked.rootDiskGiB !== null) problems.push(disk)
    else if (disk !== null) skippedPools[name] = `pool ${name}: the stored ${disk.what}`
    const isAsked = asksAnything(pool)
    // The cause is often in the scale set itself, so do not advise the operator to change the spec.
    const fix = rolled && isSetElsewhere(members) ? 'then start the rollout again' : isAsked ? CHOOSE_OTHERS : LEAVE_OUT
    const isRefused = rolled ? !isSkippedIfRefused(pool, members) : isAsked
    if (isRefused) problems.push(...refusals.map((what) => ({ where: `pools.${name}`, what, fix })))
    else if (rolled && refusals.length > 0) skippedPools[name] ??= `pool ${name}: ${refusals[0]}`
    if (isAsked && rolled) problems.push(...losesTheOnlyOne(pool, included, facts))
  }
  return { problems, skippedPools }
}

/** True if only stored settings, whose change has not begun, concern these members of a pool (CKS-04). */
export function isSkippedIfRefused(pool: EffectivePool, members: readonly Member[]): boolean {
  if (asksAnything(pool) || isSetElsewhere(members)) return false
  const reached = members.filter(({ reach }) => reach !== undefined)
  // A skipped pool still gets its stopped machines back, but a refused rollout would leave them off.
  return reached.length === 0 || reached.some(({ machine }) => machine.power === 'stopped')
}

function isSetElsewhere(members: readonly Member[]): boolean {
  return members.some(({ machine, need }) => hasModelOrRelease(machine) || need.behind.length > 0)
}

function unknownPools({ only = [], pools }: SettingsFacts): Problem[] {
  const names = pools.map((pool) => pool.name)
  const fix = `choose from these pools: ${names.join(', ') || 'none'}`
  const unknown = only.filter((name) => !names.includes(name))
  return unknown.map((name) => ({ where: 'only', what: `the cluster has no pool ${name}`, fix }))
}

/** Refuses `affinityGroups` for pools with a scale set, and `imageVersion` for all other pools. */
function modelProblems({ name, asked }: EffectivePool, members: readonly Member[]): Problem[] {
  if (members.length === 0) return []
  const hasModel = members.some(({ machine }) => machine.group !== undefined)
  const fix = 'remove this field'
  if (hasModel && asked.affinityGroups !== null)
    return [{ where: `pools.${name}.affinityGroups`, what: 'cannot change for the machines of a scale set', fix }]
  if (hasModel || asked.imageVersion === undefined) return []
  const what = 'is only for machines that the provider creates from an image, such as those of a scale set'
  return [{ where: `pools.${name}.imageVersion`, what, fix }]
}

/** Returns the names of the affinity groups that reserve dedicated hardware for these machines. */
export function dedicatedGroups(members: readonly Member[]): ReadonlySet<string> {
  const groups = members.flatMap(({ machine }) => machine.affinityGroups)
  return new Set(groups.filter((group) => group.explicitDedication).map((group) => group.name))
}

function dedications({ name: pool, asked }: EffectivePool, all: readonly Member[]): Problem[] {
  const dedicated = dedicatedGroups(all)
  return (asked.affinityGroups ?? [])
    .filter((name) => dedicated.has(name))
    .map((name) => ({
      where: `pools.${pool}.affinityGroups`,
      what: `${name} reserves dedicated hardware, and noderoll never changes such a group`,
      fix: `remove ${name} from affinityGroups; the machines stay in this group`,
    }))
}

function diskProblem({ name, settings }: EffectivePool, members: readonly Member[]): Problem | null {
  const wants = settings.rootDiskGiB
  if (wants === null) return null
  const where = `pools.${name}.rootDiskGiB`
  const larger = members.filter(({ machine }) => wouldShrink(machine, wants))
  if (larger.length > 0) {
    const disk = `${larger[0]?.machine.rootDiskGiB} GiB disk of ${sayNames(larger.map(nameOf))}`
    const largest = Math.max(...larger.map(({ machine }) => machine.rootDiskGiB ?? 0))
    return { where, what: `root disk size ${wants} GiB would shrink the ${disk}`, fix: `set at least ${largest} GiB` }
  }
  const fixed = members.filter(({ machine }) => cannotTake(machine, wants))
  if (fixed.length === 0) return null
  const why = `${sayNames(fixed.map(nameOf))}: ${fixed[0]?.machine.rootDiskFixed}`
  const fix = 'remove rootDiskGiB, or set rollout: false and create new machines'
  return { where, what: `root disk size ${wants} GiB cannot be set for ${why}`, fix }
}

function wouldShrink({ rootDiskGiB }: Machine, wants: number): boolean {
  return rootDiskGiB !== null && rootDiskGiB > wants
}

/** Root disks can grow, but not shrink. Some root disks cannot change at all (CKS-04). */
function cannotTake(machine: Machine, wants: number): boolean {
  return wouldShrink(machine, wants) || (machine.rootDiskFixed !== null && machine.rootDiskGiB !== wants)
}

/** Returns the settings that the provider must check. Leaves out settings that noderoll itself already refuses. */
export function settingsToAsk(
  machine: Machine,
  { rootDiskGiB, affinityGroups }: PoolSettings,
  dedicated: ReadonlySet<string>,
): Pick<PoolSettings, 'rootDiskGiB' | 'affinityGroups'> {
  return {
    rootDiskGiB: rootDiskGiB === null || cannotTake(machine, rootDiskGiB) ? null : rootDiskGiB,
    affinityGroups: affinityGroups?.filter((name) => !dedicated.has(name)) ?? null,
  }
}

/** Leaves out the settings that the machine already has, because a refusal of them must not block its change. */
export function dueSettings(machine: Machine, wants: PoolSettings): PoolSettings {
  const due = settingDifferences(machine, wants).map(({ kind }) => [kind, wants[kind]])
  return { ...NO_SETTINGS, ...Object.fromEntries(due) }
}

/** Returns each reason once, with the nodes whose machines the provider refuses to change for this reason. */
function refusalsOf(members: readonly Member[], { refusals }: SettingsFacts): string[] {
  const reasonsOf = ({ machine }: Member) => refusals[machine.id] ?? []
  return [...new Set(members.flatMap(reasonsOf))].map((reason) => {
    const refused = members.filter((member) => reasonsOf(member).includes(reason))
    return `${reason} (${sayNames(refused.map(nameOf))})`
  })
}

/** Refuses settings that need a restart of a node that must not stop, such as the only control-plane node (CKS-14). */
function losesTheOnlyOne(pool: EffectivePool, members: readonly Member[], nodes: ClusterNodes): Problem[] {
  const { name, previous } = pool
  // A pool of worker nodes can contain etcd members.
  const servers = members.filter(({ type }) => type !== 'worker')
  const type = servers[0]?.type ?? pool.type
  const why = cannotLoseANode(type, nodes)
  const lost = servers.filter(
    ({ machine, need }) =>
      machine.power !== 'stopped' &&
      need.differences.length > 0 &&
      differences(machine, previous, need.behind).length === 0,
  )
  if (why === null || lost.length === 0) return []
  const what = `these settings need a restart of ${sayNames(lost.map(nameOf))}, but noderoll must not stop ${why}`
  const more = wouldConsentHelp(type, nodes) ? `, or ${ACCEPT_DOWNTIME}` : ''
  const skipping = pool.type === 'worker' ? ', or leave the members out with --skip-node (skipNodes)' : ''
  const fix = `keep the current settings of pool ${name}, or add ${type} nodes first${more}${skipping}`
  return [{ where: `pools.${name}`, what, fix }]
}

/** Returns a warning if noderoll cannot verify the restart of some nodes, because they have no usable boot id. */
export function cannotProve(facts: Pick<SettingsFacts, 'members' | 'only'>): Finding[] {
  // A Node for which no kubelet has reported yet can still get a usable boot id.
  const lacksBootId = ({ node }: Member): boolean =>
    node?.bootId === null && (node.ready === 'ready' || Boolean(node.kubeletVersion))
  const unproven = outOfDate(facts).filter((member) => member.machine.power === 'running' && lacksBootId(member))
  if (unproven.length === 0) return []
  return [
    refusal(
      'noBootId',
      sayNames(unproven.map(nameOf)),
      `noderoll cannot verify a restart of ${sayNames(unproven.map(nameOf))}: the boot id is empty, masked or shared with another node`,
    ),
  ]
}
