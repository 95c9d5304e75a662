import { describe, expect, it } from 'vitest'
import { withAcceptance } from '../../../../src/core/change/acceptance.ts'
import type { Change } from '../../../../src/core/model/change.ts'
import { keyOf } from '../../../../src/core/model/machine-key.ts'
import type { HostAnswer, Task } from '../../../../src/core/model/task.ts'
import { idForSecondCheck, withNewRounds } from '../../../../src/core/tasks/round.ts'
import { dataOf, recordOf } from '../../../../src/providers/kubernetes/records/record-data.ts'
import { aWorker } from '../../../support/builders.ts'
import { Attempts, FAILURE, NOW, specOf } from './attempts.ts'

const DAY_MS = 86_400_000
const STAGED = { reboot: true, stages: [{ nodes: 1 }, { approval: true }] }
const APPROVED = { index: 1, done: 0, soaked: 0, machines: 3, isApproved: true }
const cluster = () => new Attempts(['w-1', 'w-2', 'w-3'].map((name) => aWorker(name, { node: { bootId: 'b' } })))
const sized = (offering: string) => ({ pools: { worker: { offering } } })

function approved(): Attempts {
  const attempts = cluster().begin(STAGED).change('w-1', {}, { bootId: 'b2' })
  return attempts.tell({ kind: 'staged', position: APPROVED, approvals: [] })
}

describe('a reboot', () => {
  it.each([
    [5, true],
    [7, false],
  ])('keeps its failure after %i days. Its approval stays: %s', (days, isApproved) => {
    const attempts = approved().tell({ kind: 'failed', failure: FAILURE })
    attempts.end()
    attempts.nowMs += days * DAY_MS

    expect(attempts.begin(STAGED).changes).toMatchObject([
      { stage: { isApproved }, touched: ['id-w-1'], failure: { id: 'f1', soakSeconds: 60 } },
    ])
  })

  it('of one node a week reaches each node in turn', () => {
    const [attempts, weekly] = [cluster(), { reboot: true, limit: 1 }]

    const names = [1, 2, 3, 4, 5].map((week) => {
      const [name = ''] = attempts.due(weekly)
      attempts.begin(weekly).change(name, {}, { bootId: `b${week}` })
      attempts.end({ proof: { isComplete: false } })
      attempts.nowMs += 7 * DAY_MS
      return name
    })

    expect(names).toEqual(['w-1', 'w-2', 'w-3', 'w-1', 'w-2'])
  })

  it.each([
    [['w-2', 'w-1'], ['w-2']],
    [['w-1'], ['w-1']],
  ])('of %s, after an unfinished one of w-1 and w-2, takes %s', (nodes, due) => {
    const attempts = cluster().begin({ reboot: true, nodes: ['w-1', 'w-2'] })
    attempts.change('w-1', {}, { bootId: 'b2' }).end()

    expect(attempts.due({ reboot: true, nodes })).toEqual(due)
  })
})

describe('the approval of a task', () => {
  const CURRENT: HostAnswer = { kind: 'current', why: '' }
  const lacks = (to: string): HostAnswer => ({ kind: 'outdated', why: 'old', updates: [{ name: 'a', from: '1', to }] })

  it.each<[string, Record<string, HostAnswer>, boolean]>([
    ['stays for the same versions', { 'w-1': CURRENT, 'w-2': lacks('2') }, true],
    ['ends with another version', { 'w-1': CURRENT, 'w-2': lacks('3') }, false],
    ['ends if a finished host is out of date', { 'w-1': { kind: 'outdated', why: 'old' } }, false],
  ])('%s', (_, answers, isApproved) => {
    const facts = approved().facts(specOf({}))
    const progress = { due: { 'id-w-1': 'done', 'id-w-2': 'due' }, versions: [keyOf('a=2')] }
    const changes = facts.changes.map((one) => ({ ...one, ...progress, kind: 'task' as const, sources: { task: 'a' } }))
    const read = { answers: new Map(Object.entries(answers)), apiServers: { own: new Map(), any: null } }
    const task = { name: 'a', path: '/a', reboot: 'never', timeoutSeconds: 1, kubernetesVersion: null } as const

    expect(withNewRounds({ ...facts, changes, task: read }, { task })).toMatchObject([{ stage: { isApproved } }])
  })
})

describe('the id for the second check of a task', () => {
  interface Situation {
    readonly change?: Partial<Change>
    readonly task?: Partial<Task>
    readonly answer?: Partial<HostAnswer>
    readonly days?: number
  }
  const TASK: Task = { name: 'a', path: '/a', reboot: 'never', timeoutSeconds: 1, kubernetesVersion: null }
  const failedAt = (nodes: string[]): Partial<Change> => ({
    provenAt: null,
    failure: { ...FAILURE, at: NOW, of: 'task', nodes },
  })

  it.each<[string, Situation, string | null]>([
    ['a finished host on the seventh day of a trial', { days: 6.5 }, 'c1'],
    ['an older trial', { days: 7.5 }, null],
    ['the failure of another host', { change: failedAt(['w-2']), days: 5.5 }, 'c1'],
    ['an older failure', { change: failedAt(['w-2']), days: 6.5 }, null],
    ['a host that may have caused the failure', { change: failedAt([]) }, null],
    ['an unfinished host', { change: { due: { 'id-w-1': 'due' } } }, null],
    ['a host that names a pending version', { answer: { updates: [{ name: 'a', from: '1', to: '2' }] } }, null],
    ['a refusal', { answer: { kind: 'refused' } }, null],
    ['a recipe', { task: { path: null } }, null],
    ['another version of Kubernetes', { task: { kubernetesVersion: '1.34.1' } }, null],
  ])('for %s', (_, { change, task, answer, days = 0 }, id) => {
    const facts = approved().facts(specOf({}))
    const sources = { task: 'a', kubernetesVersion: '', id: 'c1' }
    const trial = { kind: 'task', sources, due: { 'id-w-1': 'done' }, provenAt: NOW } as const
    const changes = facts.changes.map((one) => ({ ...one, ...trial, ...change }))
    const later = { ...facts, changes, nowMs: Date.parse(NOW) + days * 86_400_000 }
    const said: HostAnswer = { kind: 'outdated', why: 'old', ...answer }

    const [first] = facts.members.map((one) => idForSecondCheck(later, { task: { ...TASK, ...task } }, one, said))

    expect(first).toBe(id)
  })
})

describe('a change that lacks only skipped nodes', () => {
  it('keeps a restored machine accepted for the same settings', () => {
    const attempts = cluster().begin(sized('large')).change('w-1', {})
    attempts.tell({ kind: 'failed', failure: { ...FAILURE, nodes: ['w-1'] } }).end()
    const acceptance = { id: 'f1', failure: '', by: 'ops', reason: 'known', at: NOW }
    const { members } = attempts.facts(specOf({}))
    const changes = attempts.changes.map((one) => withAcceptance(one, acceptance, members, []))
    attempts.record = { ...attempts.record, changes }
    attempts.begin(sized('large')).change('w-2', { offering: 'large' }).change('w-3', { offering: 'large' })
    attempts.end({ proof: { isComplete: true } })

    expect([attempts.changes, attempts.due(sized('large'))]).toEqual([[], []])
    expect(attempts.begin(sized('huge')).due(sized('huge'))).toEqual(['w-1', 'w-2', 'w-3'])
  })

  it('is closed if version 0.4.0 has left it open, and can be undone', () => {
    const attempts = cluster().begin(sized('large')).change('w-1', { offering: 'large' })
    const { changes } = attempts.end({ proof: { isComplete: false } })
    const old = { ...attempts.record, changes: changes.map((one) => ({ ...one, lacksOnlySkipped: true })) }

    attempts.record = { ...recordOf({ ...dataOf(old, {}), version: '1' }, 'the record'), lastChange: undefined }

    expect([attempts.changes, attempts.due({ undo: true })]).toEqual([[], ['w-1']])
  })
})

it.each([
  ['the old size', 'small', true],
  ['a size that somebody has chosen', 'huge', false],
])(
  'after a node has joined with %s, the same resize keeps the last change for an undo, or replaces it',
  (_, offering, isKept) => {
    const attempts = cluster().begin(sized('large'))
    for (const name of ['w-1', 'w-2', 'w-3']) attempts.change(name, { offering: 'large' })
    attempts.end({ proof: { isComplete: true } })
    attempts.members = [...attempts.members, aWorker('w-4', { machine: { offering } })]

    const earlier = { rollout: 'an earlier one', at: '2020-01-01T00:00:00.000Z' }
    const lastChange = attempts.record.lastChange && { ...attempts.record.lastChange, ...earlier }
    attempts.record = { ...attempts.record, lastChange }

    attempts.begin(sized('large'))

    expect([
      lastChange?.pools.worker?.from.offerings,
      JSON.stringify(attempts.record.lastChange) === JSON.stringify(lastChange),
    ]).toEqual([['small'], isKept])
  },
)
