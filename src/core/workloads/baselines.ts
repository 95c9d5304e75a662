import type { Change } from '../change/change.js'
import { isLeft, reachedBy } from '../change/reach.js'
import type { Member } from '../model/member.js'
import type { RolloutSpec } from '../spec.js'
import type { Disturbed } from './ledger.js'
import { lostPods, workloadPolicy } from './workload.js'

/** True if the workload has fewer Ready pods than in its baseline, and no update explains that. */
export function hasRelapsed(baseline: Disturbed, now: Disturbed): boolean {
  return baseline.revision === now.revision && lostPods(baseline, now) > 0
}

/** Adds the present state of workloads. A baseline follows an update or a scaling, but never a loss of pods. */
export function withBaselines(stored: readonly Disturbed[], seen: readonly Disturbed[]): Disturbed[] {
  const baselines = new Map(stored.map((one) => [one.id, one]))
  for (const { id, ready, wanted, revision, atMs } of seen) {
    const [old, now] = [baselines.get(id), { id, ready, wanted, revision, atMs }]
    const isSame = old?.ready === ready && old.wanted === wanted && old.revision === revision
    if (old === undefined || !(isSame || hasRelapsed(old, now))) baselines.set(id, now)
  }
  return [...baselines.values()]
}

/**
 * Returns the stored baselines that count now. While a rollout repairs the machines of an earlier attempt, their damage
 * must not hold it back. A spec can turn the checks off, but not those of a failure.
 */
export function baselinesInForce(
  changes: readonly Change[],
  members: readonly Member[],
  spec: Pick<RolloutSpec, 'workloads' | 'settles'>,
): Disturbed[] {
  const isRepairing = (change: Change): boolean =>
    reachedBy(change, members).some((member) => isLeft(change, member) && member.whySkipped === undefined)
  if (spec.settles && changes.some(isRepairing)) return []
  const isOn = workloadPolicy(spec).recovery === 'wait'
  return changes.flatMap(({ failure, workloads }) => (isOn || failure !== null ? workloads : []))
}

/** Returns each workload once, with its baseline from `first` if it has lost pods since. */
export function withFirstBaselines(first: readonly Disturbed[], later: readonly Disturbed[]): Disturbed[] {
  return withBaselines(withBaselines([], first), later)
}
