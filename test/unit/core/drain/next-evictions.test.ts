import { expect, it } from 'vitest'
import { type Guard, type Holds, nextEvictions } from '../../../../src/core/drain/next-evictions.ts'
import type { Standing } from '../../../../src/core/drain/standing.ts'
import type { Urgency } from '../../../../src/core/drain/urgency.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import type { EvictionOrder } from '../../../../src/core/model/spec.ts'
import { podOf } from './full-nodes.ts'

interface Drain {
  readonly tied?: string
  readonly urgent?: Record<string, Urgency>
  readonly order?: EvictionOrder
  /** The pods that each guard holds back. */
  readonly holds?: Partial<Record<Guard, string>>
  readonly isKept?: boolean
  /** Makes `a` a writer, with this answer to its stop. */
  readonly stop?: Standing['kind']
}

const ALL = 'a b-1 b-2 dns'

function decide(names: string, drain: Drain) {
  const { tied = '', urgent = {}, order = { by: 'criticalLast' }, holds = {}, isKept, stop } = drain
  const fields: Record<string, Partial<PodRecord>> = { dns: { priority: 2e9 }, a: stop ? { writesTo: 'claim a' } : {} }
  const evict = names.split(' ').map((name) => ({ pod: podOf(name, 'w-1', 1, fields[name]) }))
  const standing: Standing = isKept
    ? { kind: 'kept', why: '', remedies: [{ kind: 'repair', text: '' }] }
    : { kind: 'paced', why: '' }
  const answers: Partial<Record<Guard, Holds>> = {}
  const asked: Partial<Record<Guard, string>> = {}
  let later = ''
  const say = (pods: readonly PodRecord[]) => pods.map(({ name }) => name).join(' ')
  for (;;) {
    const next = nextEvictions({
      ...{ left: { evict, wait: [] }, order, answers },
      goesLast: ({ name }) => tied.split(' ').includes(name),
      urgencyOf: ({ name }) => urgent[name] ?? 'none',
      goesBeforeStorage: () => false,
      answerTo: () => ({ kind: stop }) as Standing,
    })
    if (next.kind === 'evict') return { now: say(next.now), asked, waiting: next.waiting, later }
    if (next.guard in asked) throw new Error(`it asks for ${next.guard} again`)
    asked[next.guard] = say(next.turn.due)
    later = say(next.turn.later ?? [])
    answers[next.guard] = new Map(holds[next.guard]?.split(' ').map((uid) => [uid, standing]))
  }
}

it.each<[string, Drain, string]>([
  ['nothing holds a pod', {}, 'a b-1 b-2'],
  ['one pod is tied', { tied: 'a' }, 'b-1 b-2'],
  ['only a critical pod can move', { tied: 'a b-1 b-2' }, 'dns'],
  ['a successor starts', { holds: { successors: 'a' } }, 'b-1 b-2'],
  ['a load balancer needs a pod', { holds: { balancers: 'a' } }, 'b-1 b-2'],
  ['a workload sets its pace', { holds: { pace: 'b-1' } }, 'a b-2'],
  ['a pod would not come back', { holds: { pace: 'b-1' }, isKept: true }, 'a b-2'],
  ['a single replica needs the scarce room', { urgent: { a: 'lastPod' } }, 'a'],
  ['a budget needs it even more', { urgent: { a: 'lastPod', 'b-2': 'budget' } }, 'b-2'],
  ['the spec wants no order', { urgent: { a: 'lastPod' }, tied: 'b-1', order: { by: 'together' } }, ALL],
  ['all are tied', { tied: ALL, urgent: { a: 'lastPod' } }, 'a b-1 b-2'],
  ['all are tied, and a successor may still get a node', { tied: ALL, holds: { successors: 'a' } }, ''],
  ['all are tied, and a load balancer needs one', { tied: ALL, holds: { balancers: 'a' } }, ''],
  ['all are tied, and a budget would refuse some', { tied: ALL, holds: { budgets: 'b-1 dns' } }, 'b-1 dns'],
  ['all are tied, and a workload sets its pace', { tied: ALL, holds: { pace: 'b-1' } }, 'b-2'],
  ['all are tied, and one would not come back', { tied: ALL, holds: { pace: 'b-1' }, isKept: true }, ''],
  ['a writer needs its stop', { stop: 'due' }, 'a'],
  ['a writer needs its stop, and the spec wants no order', { stop: 'due', order: { by: 'together' } }, 'a'],
  ['a writer has got its stop', { tied: ALL, stop: 'asked' }, 'a b-1 b-2'],
  ['a budget keeps a writer', { stop: 'held' }, 'a b-1 b-2'],
  ['a stop fails beside pods that can move', { stop: 'later' }, 'a b-1 b-2'],
  ['a stop fails beside tied pods', { tied: ALL, stop: 'later' }, 'a'],
])('the next evictions if %s', (_, drain, expected) => {
  expect(decide(ALL, drain).now).toBe(expected)
})

it('asks each guard only for the pods that are still free', () => {
  const { asked } = decide(ALL, { holds: { successors: 'a', balancers: 'b-1' } })

  expect(asked).toEqual({ successors: 'a b-1 b-2', balancers: 'b-1 b-2', pace: 'b-2' })
})

it.each<[string, Drain, Record<string, string>]>([
  ['the room is scarce', { urgent: { a: 'lastPod', 'b-1': 'lastPod' } }, { 'b-2': 'yields', dns: 'queued' }],
  ['one pod is tied', { tied: 'a' }, { a: 'last', dns: 'queued' }],
  ['all are tied', { tied: ALL }, { dns: 'queued' }],
])('why the other pods wait if %s', (_, drain, expected) => {
  expect(Object.fromEntries([...decide(ALL, drain).waiting].map(([uid, { kind }]) => [uid, kind]))).toEqual(expected)
})

it('tells the guards that the less urgent pods go later', () => {
  expect(decide(ALL, { urgent: { a: 'lastPod' } }).later).toBe('b-1 b-2 dns')
})
