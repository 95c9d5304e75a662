import { outOfDate, type RolloutFacts } from '../../core/choice/work.js'
import { cannotLoseANode } from '../../core/cluster/quorum.js'
import type { SettingsVerdict } from '../../core/goals/check-settings.js'
import type { RolloutSpec } from '../../core/model/spec.js'
import { leaderIn } from '../../core/safety/etcd-view.js'
import { ownNodes } from '../../core/safety/self-hosting.js'
import type { Step } from '../run/define-step.js'
import type { ClusterFacts } from './facts.js'
import { readSelfHosting } from './self-hosting.js'
import { settingsVerdict } from './settings-verdict.js'

/** Collects the data for choosing nodes. Pass `verdict` to avoid a second, slow check of the settings. */
export async function rolloutFacts(
  step: Step,
  spec: RolloutSpec,
  facts: ClusterFacts,
  verdict?: SettingsVerdict,
): Promise<RolloutFacts> {
  const [{ skippedPools }, goLast] = await Promise.all([
    verdict ?? settingsVerdict(step, facts, { ...spec, rollout: true }),
    goingLast(step, facts),
  ])
  const { only, startStopped, zones, slowStart, tolerateUnready } = spec
  const { groups } = facts.record.value
  return { ...facts, skippedPools, only, startStopped, zones, slowStart, tolerateUnready, goLast, groups }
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
