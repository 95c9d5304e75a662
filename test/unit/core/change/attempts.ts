import { withClosed } from '../../../../src/core/change/closed.ts'
import { type ChangeEvent, withEvents } from '../../../../src/core/change/events.ts'
import { withoutReplacedGuesses } from '../../../../src/core/change/guess.ts'
import { changesOf, withStoredChanges } from '../../../../src/core/change/migration.ts'
import { changesOfJob } from '../../../../src/core/change/of-job.ts'
import { afterOpening, withOpened } from '../../../../src/core/change/opening.ts'
import { type Ended, verdictOf } from '../../../../src/core/change/verdict.ts'
import type { GoalFacts } from '../../../../src/core/goals/goal.ts'
import { assessJob } from '../../../../src/core/goals/job.ts'
import { goalOf } from '../../../../src/core/goals/table.ts'
import type { Change } from '../../../../src/core/model/change.ts'
import { isOutOfDate, type Member, nameOf } from '../../../../src/core/model/member.ts'
import type { ClusterRecord } from '../../../../src/core/model/record.ts'
import { isIncluded, type RolloutSpec } from '../../../../src/core/model/spec.ts'
import { effectivePools } from '../../../../src/core/pools/settings.ts'
import { parseRollout } from '../../../../src/spec/parse.ts'
import type { RolloutRequest } from '../../../../src/spec/schema.ts'
import { aRecord } from '../../../support/builders.ts'

export const HOLDER = 'server/default/rollout/run'
export const NOW = '2026-03-01T00:00:00.000Z'
export const FAILURE = {
  id: 'f1',
  type: 'SoakFailed',
  message: 'w-1 fails',
  at: NOW,
  nodes: [],
  soakSeconds: 60,
  gates: [],
}

export function specOf(request: Partial<RolloutRequest>): RolloutSpec {
  const target = { cluster: 'prod', kubernetes: { inCluster: true }, machines: { provider: 'simulated' } }
  const parsed = parseRollout({ ...target, rollout: true, pools: { worker: {} }, ...request })
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems))
  return parsed.value
}

/** The decisions of rollouts about one cluster, without Temporal and Kubernetes. */
export class Attempts {
  record: ClusterRecord
  members: readonly Member[]
  machineGroups: GoalFacts['machineGroups'] = []
  nowMs = Date.parse(NOW)

  constructor(members: readonly Member[], record: Partial<ClusterRecord> = {}) {
    this.members = members
    this.record = aRecord(record)
  }

  get changes(): readonly Change[] {
    return changesOf(this.record, this.members, this.nowMs)
  }

  facts(spec: RolloutSpec): GoalFacts {
    const { members, record, changes, machineGroups, nowMs } = this
    const pools = effectivePools(goalOf(spec).askedPools(spec.pools, record), record, members)
    const facts = { members, outsiders: [], pools, record: { value: record }, changes, machineGroups, nowMs }
    const ofJob = { ...facts, ...changesOfJob(facts, spec), signals: new Map() }
    const known = { ...ofJob, changes: withoutReplacedGuesses(ofJob, spec) }
    return { ...known, ...assessJob(known, spec) }
  }

  /** Returns the names of the machines that a rollout with this request would change. */
  due(request: Partial<RolloutRequest>): string[] {
    const spec = specOf(request)
    return this.facts(spec)
      .members.filter((one) => isOutOfDate(one) && isIncluded(spec.only, one))
      .map(nameOf)
  }

  begin(request: Partial<RolloutRequest>): this {
    const spec = specOf(request)
    const goal = goalOf(spec)
    const attempt = { holder: HOLDER, spec, goal, facts: this.facts(spec) }
    const opened = withStoredChanges(this.record, [...(attempt.facts.otherChanges ?? []), ...withOpened(attempt)], [])
    this.record = { ...afterOpening(opened, attempt), rollout: HOLDER, reboot: null, unverified: null }
    this.record = { ...this.record, ...goal.recordAtStart(this.facts(spec), spec, { rollout: HOLDER, at: NOW }) }
    return this
  }

  tell(...events: ChangeEvent[]): this {
    this.record = { ...this.record, changes: withEvents(this.changes, events, HOLDER) }
    return this
  }

  /** Touches a machine, and gives it and its Node new values. */
  change(name: string, machine: Partial<Member['machine']>, node: Partial<Member['node']> = {}): this {
    this.members = this.members.map((one) =>
      nameOf(one) === name
        ? { ...one, machine: { ...one.machine, ...machine }, node: one.node && { ...one.node, ...node } }
        : one,
    )
    return this.tell({ kind: 'touched', machineId: `id-${name}`, stage: 0 })
  }

  end(ended: Partial<Ended> = {}) {
    const { members } = this.facts(specOf({}))
    const seen = { members, machines: members.map(({ machine }) => machine), machineGroups: this.machineGroups }
    const verdict = verdictOf(this.changes, seen, {
      holder: HOLDER,
      at: new Date(this.nowMs).toISOString(),
      failureId: 'f2',
      proof: null,
      created: [],
      ...ended,
    })
    const closedChanges = withClosed(this.record.closedChanges ?? [], verdict.closed, seen)
    this.record = { ...this.record, rollout: null, changes: verdict.changes, closedChanges }
    return verdict
  }
}
