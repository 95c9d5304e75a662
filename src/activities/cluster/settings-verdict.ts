import { cannotLoseANode } from '../../core/cluster/quorum.ts'
import { attention, type Finding, refusalsFor } from '../../core/findings/finding.ts'
import {
  checkSettings,
  dedicatedGroups,
  type SettingsFacts,
  type SettingsVerdict,
  settingsToAsk,
} from '../../core/goals/check-settings.ts'
import { modelChange } from '../../core/groups/group-model.ts'
import { emptyGroupWarnings, sharedModelProblems } from '../../core/groups/model-changes.ts'
import { isOutOfDate, type Member } from '../../core/model/member.ts'
import { isIncluded, isRolled, type RolloutSpec } from '../../core/model/spec.ts'
import { asksAnything, type EffectivePool } from '../../core/pools/settings.ts'
import { rulesOf } from '../../core/strategies/rules.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import type { MachineChange, MachineWants } from '../../ports/machines.ts'
import type { Step } from '../run/define-step.ts'
import type { ClusterFacts } from './facts.ts'

const REQUESTS_AT_ONCE = 10

/** A machine that differs from the settings of its pool, or whose group gets a new model. */
interface Changing {
  readonly member: Member
  readonly pool: EffectivePool
}

/** Checks whether the provider and noderoll's own rules allow the settings of all pools (CKS-04, CKS-05, CKS-14). */
export async function settingsVerdict(
  { connections: { machines }, attempt: { signal } }: Step,
  facts: ClusterFacts,
  { rollout, only }: Pick<RolloutSpec, 'rollout' | 'only'>,
): Promise<SettingsVerdict & Pick<SettingsFacts, 'refusals'> & { readonly findings: readonly Finding[] }> {
  const { pools, members, outsiders } = facts
  const groups = facts.machineGroups
  const refusals: Record<string, readonly string[]> = {}
  const refuse = (id: string, reasons: readonly string[]) => {
    if (reasons.length > 0) refusals[id] = [...new Set([...(refusals[id] ?? []), ...reasons])]
  }
  const dedicated = dedicatedGroups(members)
  const changing = members.flatMap((member): Changing[] => {
    const pool = pools.find(({ name }) => name === member.pool)
    if (pool === undefined || (!isRolled(only, pool.name) && !asksAnything(pool))) return []
    const model = groups.find(({ id }) => id === member.machine.group?.id)?.model
    const isNewModel = model !== undefined && modelChange(pool.asked, model) !== null
    // A skipped node must not block the others.
    if (member.whySkipped !== undefined && !isNewModel) return []
    return isNewModel || isOutOfDate(member) ? [{ member, pool }] : []
  })
  const check = async ({ member, pool }: Changing) => {
    const { machine } = member
    refuse(machine.id, rulesOf(member.need).refusals?.(member) ?? [])
    // If the spec sets, for example, only the VM size of a pool, ignore the pool's stored disk size. The provider could
    // refuse the stored disk size and so block the new VM size (CKS-04).
    const sizeCounts = rollout && isRolled(only, pool.name) && (pool.asked.rootDiskGiB !== null || !asksAnything(pool))
    const { rootDiskGiB, affinityGroups } = settingsToAsk(machine, member.need.wants, dedicated)
    const { imageVersion, offerings } = member.need.wants
    for (const offering of offerings ?? [null]) {
      const wants = { offering, rootDiskGiB: sizeCounts ? rootDiskGiB : null, affinityGroups, imageVersion }
      refuse(machine.id, await machines.refusals(changeOf(member, wants), signal))
    }
  }
  await inParallel(changing, REQUESTS_AT_ONCE, check)
  // Ignore machines that the rollout skips, for example the only etcd member (CKS-14).
  const isSkipped = ({ type }: Member) => cannotLoseANode(type, { members, outsiders }) !== null
  const rolled = changing.filter(({ member }) => isIncluded(only, member) && !isSkipped(member))
  const places = rolled.map(({ member }) => member.need.wants.offerings?.length || 1)
  let warnings: readonly string[] = []
  // Check whether all changes together are possible, for example whether a quota is large enough (CKS-01, CKS-04). The
  // first check uses the first offering (VM size) of each pool, the second check uses the second offering, and so on.
  for (let place = 0; place < Math.max(0, ...places); place++) {
    const changes = rolled.map((one) => changeAt(place, one))
    const found = (await machines.together?.(changes, signal)) ?? { refusals: {}, warnings: [] }
    for (const [id, reasons] of Object.entries(found.refusals)) refuse(id, reasons)
    if (place === 0) warnings = found.warnings
  }
  const verdict = checkSettings({ pools, members, outsiders, only, refusals }, rollout)
  const findings = [
    ...refusalsFor('settingsRefused', verdict.problems),
    ...refusalsFor('sharedScaleSet', sharedModelProblems(groups, facts)),
    ...warnings.map((why) => attention('providerWarning', 'machines', why)),
    ...emptyGroupWarnings(groups, facts),
  ]
  return { ...verdict, refusals, findings }
}

function changeAt(place: number, { member }: Changing): MachineChange {
  const { offerings, rootDiskGiB, affinityGroups, imageVersion } = member.need.wants
  // A machine keeps its offering (VM size) if the settings of the pool contain this offering.
  const keeps = offerings === null || offerings.includes(member.machine.offering)
  const offering = keeps ? null : (offerings[place] ?? offerings.at(-1) ?? null)
  return changeOf(member, { offering, rootDiskGiB, affinityGroups, imageVersion })
}

function changeOf({ machine, type, need: { strategy, behind } }: Member, wants: MachineWants): MachineChange {
  return { machine, type, strategy, behind, wants }
}
