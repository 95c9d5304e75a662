import type { Change } from '../../core/change/change.js'
import { isOwn } from '../../core/change/events.js'
import type { HostScope } from '../../core/hosts/kept-reads.js'
import { sayLaterFault } from '../../core/offer/later-faults.js'
import { isDemanded } from '../../core/safety/faults.js'
import type { RolloutSpec } from '../../core/spec.js'
import { baselinesInForce } from '../../core/workloads/baselines.js'
import type { Circumstances } from '../../core/workloads/blame.js'
import { type Reached, reachedNodes, sinceByName } from '../../core/workloads/changed-nodes.js'
import { evidenceRules, unchangedNodes } from '../../core/workloads/control-group.js'
import type { Changes, Disturbed } from '../../core/workloads/ledger.js'
import { workloadPolicy } from '../../core/workloads/workload.js'
import { type ClusterFacts, type ReadNodes, readFacts } from '../cluster/facts.js'
import type { Step } from '../run/define-step.js'
import { lossesSinceVerification } from '../verify/read-losses.js'
import type { WorkloadReader } from './workload-reader.js'

/** What the open changes of the running rollout have reached and disturbed. */
export interface ChangedFacts extends Reached {
  readonly unchanged: ReadonlySet<string>
  readonly changes: readonly Change[]
  readonly baselines: readonly Disturbed[]
}

export function runningChanges({ changes, record }: ClusterFacts): Change[] {
  return changes.filter((change) => isOwn(change, record.value.rollout ?? ''))
}

export async function readChanged(
  step: Step,
  spec: Pick<RolloutSpec, 'pools' | 'workloads' | 'settles'>,
  latest: Changes,
  nodes: ReadNodes,
  hosts: HostScope = 'changed',
): Promise<ChangedFacts> {
  const facts = await readFacts(step, spec.pools, nodes, nodes, hosts)
  const { members } = facts
  const changes = runningChanges(facts)
  return {
    ...reachedNodes(members, changes, latest),
    changes,
    baselines: baselinesInForce(changes, members, spec),
    unchanged: unchangedNodes(facts, changes),
  }
}

export function circumstancesOf(
  { changed, unchanged, changes }: ChangedFacts,
  spec: Pick<RolloutSpec, 'workloads' | 'settles'>,
  nowMs: number,
  inProgress: readonly string[],
): Circumstances {
  const { timeoutSeconds } = workloadPolicy(spec)
  const rules = evidenceRules(changes, { nowMs, timeoutSeconds, isSettling: spec.settles === true })
  return { nowMs, changed: sinceByName(changed), inProgress: new Set(inProgress), unchanged, ...rules }
}

/** Returns each fault that a changed node has got since its verification, and that the spec does not allow. */
export async function lostOffers(
  reader: WorkloadReader,
  { limits }: RolloutSpec,
  { changes, changed }: ChangedFacts,
): Promise<{ readonly id: string; readonly why: string }[]> {
  const members = changed.map(({ member }) => member)
  return (await lossesSinceVerification(reader, changes, members)).flatMap(({ node, losses }) =>
    losses
      .filter((loss) => isDemanded(loss, limits))
      .map((fault) => ({ id: `${fault.name} on ${node.name}`, why: sayLaterFault(node, fault) })),
  )
}
