import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import type { Member } from '../../../../../src/core/model/member.ts'
import type { GroupRecord } from '../../../../../src/core/model/record.ts'
import { withRemoval } from '../../../../../src/core/strategies/replace/group-record.ts'
import { nextCapacity } from '../../../../../src/core/strategies/replace/next-capacity.ts'
import { nextReplacements } from '../../../../../src/core/strategies/replace/next-replacements.ts'
import {
  mustWaitForSpare,
  type ReplacePool,
  type Replacing,
  whyNotReplaced,
} from '../../../../../src/core/strategies/replace/replace-pool.ts'
import { surgeBounds } from '../../../../../src/core/strategies/replace/surge-bounds.ts'
import { aWorker, several } from '../../../../support/builders.ts'

interface Recorded {
  readonly replicas: number
  readonly maxSurge: number
  readonly maxUnavailable: number
  /** A change during the recorded rollout, such as `scale down to 6`. Null if there was none. */
  readonly then: string | null
  /** For each round: the numbers of existing, wanted, available and up-to-date machines. */
  readonly states: readonly (readonly [number, number, number, number])[]
}

const { rollouts } = JSON.parse(
  readFileSync(new URL('../../../../fixtures/surge-rollouts.json', import.meta.url), 'utf8'),
) as { readonly rollouts: readonly Recorded[] }

/** In these rollouts, Cluster API had already replaced three machines before the first recorded state. */
const HALFWAY = ['scale down to 6', 'scale up to 12']

/**
 * Counts the rounds that noderoll needs. As in the recorded rollouts, each round ends when all new nodes are Ready and
 * all drained machines are deleted.
 */
function countRounds({ maxSurge, maxUnavailable, then, states: [first] }: Recorded): number {
  const [existing = 0, asked = 0] = first ?? []
  const upToDate = HALFWAY.includes(then ?? '') ? 3 : 0
  const old = several(existing - upToDate, aWorker, 'old')
  // If another client has lowered the capacity, the provider deletes old machines, because new ones are protected.
  const kept = old.slice(0, old.length - Math.max(0, existing - asked))
  let members: Member[] = [...kept, ...several(upToDate, aWorker, 'new')]
  let capacity = asked
  let record: GroupRecord = { wanted: existing, capacity: existing, writes: [], removing: [], machines: [] }
  let running: Replacing[] = []
  for (let round = 0; ; round++) {
    const isPresent = (id: string) => members.some(({ machine }) => machine.id === id)
    const waiting = () =>
      members.filter((one) => kept.includes(one) && !running.some(({ machineId }) => machineId === one.machine.id))
    const pool = (): ReplacePool => {
      const limits = { maxSurge: { count: maxSurge }, maxUnavailable: { count: maxUnavailable } }
      const bounds = surgeBounds({ name: 'worker', limits }, record.wanted)
      return { members, old: waiting(), running, bounds }
    }
    if (members.length === record.wanted && !members.some((member) => kept.includes(member))) return round
    running = running.filter(({ machineId }) => isPresent(machineId) || whyNotReplaced(machineId, pool()) !== null)
    const next = nextReplacements(pool()).map(({ member, surge }) => ({ machineId: member.machine.id, surge }))
    running = [...running, ...next]

    const group = {
      capacity,
      version: `${round}`,
      operation: null,
      machineIds: members.map(({ machine }) => machine.id),
      protectedIds: [],
    }
    const decided = nextCapacity(record, group, running, pool().bounds.surge)
    if (decided.kind === 'wait') throw new Error(decided.why)
    record = decided.record
    if (decided.kind === 'write') capacity = decided.write.capacity

    const leaving = members.filter(({ machine }) => running.some(({ machineId }) => machineId === machine.id))
    const later = mustWaitForSpare(leaving, pool())?.machineIds ?? []
    const deleted = leaving.filter(({ machine }) => !later.includes(machine.id))
    for (const { machine } of deleted) record = withRemoval(record, machine.id)
    capacity -= deleted.length
    const stay = members.filter((member) => !deleted.includes(member))
    members = [...stay, ...several(capacity - stay.length, aWorker, `round-${round}`)]
  }
}

describe('the rollouts that Cluster API has recorded', () => {
  it.each(rollouts)(
    'VMSS-03 need no more rounds with noderoll: $replicas machines, maxSurge $maxSurge, maxUnavailable $maxUnavailable, $then',
    (recorded) => {
      expect(countRounds(recorded)).toBeLessThanOrEqual(recorded.states.length - 1)
    },
  )
})
