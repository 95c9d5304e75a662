import { expect, it } from 'vitest'
import { podVerdict } from '../../../../src/core/drain/filters.ts'
import { budgetsInUndo, isOfBrokenStore, staysInUndo } from '../../../../src/core/drain/staying-pods.ts'
import { stayingChange } from '../../../../src/core/marks/last-evictions.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import type { BudgetRecord, PodRecord } from '../../../../src/core/model/pods.ts'
import { rescueRemedies } from '../../../../src/core/rescue/advice.ts'
import { sayMoveByHand } from '../../../../src/core/steering/donor.ts'
import type { Judged } from '../../../../src/core/workloads/judgement.ts'
import { timingOf } from '../../../../src/core/workloads/pod-health.ts'
import { ListedPods } from '../../../../src/core/workloads/pod-lookup.ts'
import { surroundingsOf } from '../../../../src/core/workloads/surroundings.ts'
import { aPod, DRAIN_POLICY } from '../../../support/builders.ts'

const around = surroundingsOf([], timingOf({ timeoutSeconds: 600 }), 0)
const judge = (pods: PodRecord[], more = {}) =>
  ({
    verdict: 'whole',
    pods,
    available: pods,
    gaps: [],
    oldGaps: [],
    workload: { wanted: 1, minReadySeconds: 0 },
    around,
    ...more,
  }) as unknown as Judged

it.each([
  ['the only writer', [aPod({ writesTo: 'data' })], 'scale the workload to 0'],
  ['one of two writers', [aPod({ writesTo: 'data' }), aPod({ writesTo: 'data' })], 'delete one such pod'],
  ['a pod without data', [aPod()], 'delete one such pod'],
])('says how to move %s by hand', (_, pods, advice) => {
  expect(sayMoveByHand(pods)).toContain(advice)
})

const CRASHING = { ready: false, hasFailed: true, crash: { count: 6, ranSeconds: 1, upSeconds: 0 } } as const

const MEMBER = {
  ...CRASHING,
  emptyDir: true,
  emptyDirPaths: ['/data'],
  controller: { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' },
}
const HELD = { kind: 'held', budget: 'db', why: '' } as const
const WEBHOOK = { kind: 'later', why: 'failed calling webhook "policy"', isWebhookDown: true } as const

it.each<[string, Partial<PodRecord>, typeof HELD | { kind: 'later'; why: string }, boolean, boolean]>([
  ['a broken pod that a budget keeps', CRASHING, HELD, true, true],
  ['a working one', {}, HELD, false, false],
  ['one that is starting', { ready: false, ageSeconds: 60 }, HELD, false, false],
  ['a member with its data in an emptyDir', MEMBER, HELD, false, true],
  ['a member with its data in memory', { ...MEMBER, emptyDirPaths: [] }, HELD, false, false],
  ['that member on a disk that is erased', MEMBER, HELD, true, false],
  ['a writer whose webhook stays down', { writesTo: 'data', uid: 'stalled' }, WEBHOOK, false, true],
  ['one whose webhook may only move', { writesTo: 'data' }, WEBHOOK, false, false],
  ['a pod without data beside that webhook', { uid: 'stalled' }, WEBHOOK, false, false],
  [
    'a writer beside a busy API server',
    { writesTo: 'data', uid: 'stalled' },
    { kind: 'later', why: 'busy' },
    false,
    false,
  ],
])('knows whether an undo leaves %s', (_, pod, standing, erasesDisk, stays) => {
  const facts = { ...around, erasesDisk, stalling: new Set(['stalled']) }

  expect(staysInUndo({ pod: aPod(pod), standing }, facts)).toBe(stays)
})

it.each<[string, Partial<PodRecord>, boolean]>([
  ['on the disk', {}, true],
  ['in memory', { emptyDirPaths: [] }, false],
  ['in memory, beside scratch space on the disk', { emptyDirPaths: ['/tmp'], memoryPaths: ['/data'] }, false],
  ['on a volume, beside an emptyDir in memory', { emptyDirPaths: [], claims: ['data'] }, true],
])('restarts a broken store past its budget only if its data survives: %s', (_, more, stays) => {
  const pod = aPod({ ...MEMBER, ...more })

  expect(isOfBrokenStore(pod, new ListedPods([pod, { ...pod, uid: 'twin' }]), around)).toBe(stays)
})

it.each<[string, Partial<PodRecord>, string]>([
  ['a broken pod', CRASHING, 'evict'],
  ['a broken writer', { ...CRASHING, writesTo: 'data' }, 'evict'],
  ['a working writer whose budget has agreed', { writesTo: 'data' }, 'skip'],
])('asks the budget again only for a pod that has recovered since an undo left it: %s', (_, more, whenReady) => {
  const change = stayingChange({ marks: { attempt: { token: 'a' } } } as NodeRecord, 'a', [aPod(more)])
  const mark = JSON.parse(Object.values(change?.annotations ?? {}).join())
  const facts = { daemonSets: new Set<string>(), silentSeconds: 0, ...mark }
  const kinds = [false, true].map((ready) => podVerdict(aPod({ ...more, ready }), DRAIN_POLICY, facts).kind)

  expect(kinds).toEqual(['skip', whenReady])
})

it.each<[string, Partial<PodRecord>, string[], boolean]>([
  ['a store whose disk stays', MEMBER, ['w-2'], false],
  ['a store whose disk is erased', MEMBER, ['w-1'], true],
  ['a store in memory', { ...MEMBER, emptyDirPaths: [] }, [], true],
  ['a pod without data', CRASHING, ['w-1'], false],
])('predicts whether a budget holds up the undo of %s', (_, pod, erased, holds) => {
  const ofAll = { namespace: aPod().namespace, selector: { matchLabels: {}, matchExpressions: [] } }
  const [budget] = budgetsInUndo([ofAll as unknown as BudgetRecord], [aPod(pod)], new Set(erased))

  expect(!budget?.allowsUnhealthy).toBe(holds)
})

const onNodes = { ...around, changed: new Map([['w-1', 0]]), unchanged: new Set(['w-2']) }
const LEFT = {
  fates: [],
  judged: [],
  moved: [],
  changes: [{ settings: null, models: {}, workloads: [] }] as never,
  pods: new ListedPods([]),
  around: onNodes,
  drain: DRAIN_POLICY,
  open: ['w-1'],
}

it.each([
  ['an ordinary pod', [], 'cordon'],
  ['one that tolerates the cordon', [{ key: '', operator: 'Exists', value: '', effect: '' }], undefined],
])('advises a cordon only if that steers the pod: %s', (_, tolerations, verb) => {
  const fates = [{ pod: aPod({ ...CRASHING, tolerations }), fate: 'returned' }] as const

  expect(rescueRemedies({ ...LEFT, fates }).map(({ command }) => command?.[1])).toEqual([verb])
})

it.each([
  [100, 102],
  [101, undefined],
])('advises a cordon of all %i changed nodes, or of none', (length, words) => {
  const open = Array.from({ length }, (_, index) => `w-${index}`)
  const changed = new Map(open.map((name) => [name, 0]))
  const fates = [{ pod: aPod(CRASHING), fate: 'returned' }] as const
  const remedies = rescueRemedies({ ...LEFT, fates, open, around: { ...around, changed } })

  expect(remedies.map(({ command }) => command?.length)).toEqual([words])
})

const DRAIN = 'kubectl drain w-1 --ignore-daemonsets'
const STORE = { controller: MEMBER.controller }

it.each<[string, Partial<PodRecord>[], string?]>([
  ['working pods', [{}, {}], DRAIN],
  ['an emptyDir', [{ emptyDir: true }], `${DRAIN} --delete-emptydir-data`],
  ['a failing pod', [{}, CRASHING]],
  ['a pod without a controller', [{}, { controller: null }]],
  ['the only writer', [{ writesTo: 'data' }]],
  ['one of two writers', [{ writesTo: 'data' }, { writesTo: 'data', nodeName: 'w-2' }], DRAIN],
  ['one member of a store', [STORE, { ...STORE, nodeName: 'w-2' }], DRAIN],
  ['two members', [STORE, STORE]],
  ['the last working member', [STORE, { ...MEMBER, nodeName: 'w-2' }]],
])('advises only a drain that is safe without a pace: a node with %s', (_, own, advice) => {
  const client = aPod({ ...CRASHING, nodeName: 'w-2' })
  const judged = [judge([], { verdict: 'harmed', gaps: [{ cause: 'foreign', pod: client }], around: onNodes })]
  const pods = new ListedPods(own.map((more, index) => aPod({ ...more, uid: `${index}` })))

  expect(rescueRemedies({ ...LEFT, judged, pods }).map(({ command }) => command?.join(' '))).toEqual([advice])
})
