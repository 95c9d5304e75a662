import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import type { Baseline } from '../../../../src/core/model/baseline.ts'
import { keyOf } from '../../../../src/core/model/machine-key.ts'
import { afterLook, emptyBaseline } from '../../../../src/core/workloads/baseline.ts'
import { pastsIn } from '../../../../src/core/workloads/past.ts'
import { memoryOf } from '../../../../src/core/workloads/scope.ts'
import { AGENT, DB, EVICTED, judged, LOOPS, OPERATED, PENDING, type Pod, RESTARTED, V2, WEB } from './situations.ts'

const NODES = ['new-1', 'new-2', 'old-1', 'old-2', 'busy']
const STATES = {
  runs: {},
  hasJustStarted: { ageSeconds: 10, readySeconds: 5 },
  starts: { ready: false, ageSeconds: 5 },
  fails: { ready: false, hasFailed: true, unreadySeconds: 400 },
  wasReady: { ready: false, hasFailed: true, wasReady: true, unreadySeconds: 40 },
  isDownSinceBaseline: { ready: false, hasFailed: true, unreadySeconds: 8_000 },
  loops: LOOPS,
  hasRestarted: RESTARTED,
  isUpdated: V2,
  hasNoRoom: PENDING,
  ends: { terminating: true },
  isFinished: { ready: false, phase: 'Failed', unreadySeconds: 40 },
} satisfies Record<string, Pod>

const POD = fc.record({
  state: fc.constantFrom(...(Object.keys(STATES) as (keyof typeof STATES)[])),
  nodeName: fc.constantFrom(...NODES, 'dead', 'deleted'),
})
const LOOK = fc.record({
  pods: fc.array(POD, { maxLength: 8 }),
  wanted: fc.nat(8),
  changed: fc.subarray(NODES),
  inProgress: fc.subarray(NODES, { maxLength: 2 }),
  isEvicted: fc.boolean(),
  waitedSeconds: fc.constantFrom(0, 600),
})
const STORY = fc.record({
  id: fc.constantFrom(WEB, DB, AGENT, OPERATED),
  first: fc.record({ running: fc.nat(4), starting: fc.nat(2), broken: fc.nat(3) }),
  looks: fc.array(LOOK, { minLength: 1, maxLength: 8 }),
})

function oldDamageIn({ broken }: Baseline, id: string): number {
  const [ready, wanted] = broken[keyOf(id)] ?? [0, 0]
  return wanted - ready
}

it('no look adds to the old damage of a workload, except a pod that has been down since the baseline', async () => {
  const property = fc.property(STORY, ({ id, first: { running, starting, broken }, looks }) => {
    let baseline: Baseline = {
      ...emptyBaseline(new Date(0).toISOString(), NODES.length),
      broken: broken > 0 ? { [keyOf(id)]: [running + starting, running + starting + broken] } : {},
      running: running > 0 ? { [keyOf(id)]: running } : {},
    }
    for (const { pods, wanted, changed, inProgress, isEvicted, waitedSeconds } of looks) {
      const around = {
        changed: new Map(changed.map((node) => [node, 0])),
        unchanged: new Set(NODES.filter((node) => !changed.includes(node) && !inProgress.includes(node))),
        inProgress: new Set(inProgress),
        waitedSeconds,
      }
      const past = pastsIn(memoryOf(baseline, [], isEvicted ? [{ ...EVICTED.evicted, id }] : [], {}))(id)
      const own = pods.map(({ state, nodeName }) => ({ nodeName, ...STATES[state] }))
      const neverStarted = pods.filter(({ state }) => state === 'isDownSinceBaseline').length
      const before = oldDamageIn(baseline, id)

      baseline = afterLook(baseline, [judged(own, { id, wanted, ready: 0, past, around })], new Map())

      expect(oldDamageIn(baseline, id)).toBeLessThanOrEqual(Math.max(before, neverStarted))
    }
  })
  await fc.assert(property, { numRuns: 1_000 })
})
