import { outOfDate, type RolloutFacts } from '../../core/choice/work.ts'
import { cannotLoseANode } from '../../core/cluster/quorum.ts'
import { checkSettings, isSkippedIfRefused, type SettingsVerdict } from '../../core/goals/check-settings.ts'
import { hasModelOrRelease } from '../../core/model/machine.ts'
import { isOutOfDate } from '../../core/model/member.ts'
import type { RolloutSpec } from '../../core/model/spec.ts'
import { leaderIn } from '../../core/safety/etcd-view.ts'
import { ownNodes } from '../../core/safety/self-hosting.ts'
import type { Step } from '../run/define-step.ts'
import type { ClusterFacts } from './facts.ts'
import { readSelfHosting } from './self-hosting.ts'
import { settingsVerdict } from './settings-verdict.ts'

/** Collects the data for choosing nodes. Pass `verdict` to avoid a second, slow check of the settings. */
export async function rolloutFacts(
  step: Step,
  spec: RolloutSpec,
  facts: ClusterFacts,
  verdict?: SettingsVerdict,
): Promise<RolloutFacts> {
  const [refused, goLast] = await Promise.all([
    verdict ? { skippedPools: verdict.skippedPools } : refusedNow(step, spec, facts),
    goingLast(step, facts),
  ])
  const { only, startStopped, zones, slowStart, tolerateUnready } = spec
  const { groups } = facts.record.value
  return { ...facts, ...refused, only, startStopped, zones, slowStart, tolerateUnready, goLast, groups }
}

/**
 * Asks the provider about all remaining machines only if the choice depends on that. Otherwise, the preflight asks about
 * its own nodes. That is too late for a spare, and for the checks of a whole release.
 */
async function refusedNow(
  step: Step,
  { only }: RolloutSpec,
  facts: ClusterFacts,
): Promise<Pick<RolloutFacts, 'skippedPools' | 'refusals'>> {
  const waitInChoice = facts.members.some(({ machine }) => hasModelOrRelease(machine))
  const maySkip = facts.pools.some((pool) => {
    const members = facts.members.filter((member) => member.pool === pool.name)
    return members.some(isOutOfDate) && isSkippedIfRefused(pool, members)
  })
  if (!waitInChoice && !maySkip)
    return { skippedPools: checkSettings({ ...facts, only, refusals: {} }, true).skippedPools }
  const { skippedPools, refusals } = await settingsVerdict(step, facts, { only, rollout: true })
  return { skippedPools, ...(waitInChoice && { refusals }) }
}

/** Returns the nodes that noderoll rolls last in their pools: the etcd leader, and nodes that run noderoll itself. */
async function goingLast(step: Step, facts: ClusterFacts): Promise<string[]> {
  // Find the etcd leader only if the rollout may change a control-plane or etcd machine.
  const mayRollEtcd = outOfDate(facts).some(({ type }) => type !== 'worker' && cannotLoseANode(type, facts) === null)
  const [hosting, etcd] = await Promise.all([
    readSelfHosting(step, facts),
    mayRollEtcd ? step.connections.controlPlane?.members(step.attempt.signal) : null,
  ])
  const leader = leaderIn(etcd ?? null)
  return [...ownNodes(hosting), ...(leader === null ? [] : [leader])]
}
