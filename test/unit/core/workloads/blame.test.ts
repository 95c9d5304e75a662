import { describe, expect, it } from 'vitest'
import { newChange } from '../../../../src/core/change/change.js'
import type { NodeRecord } from '../../../../src/core/model/node.js'
import type { PodRecord } from '../../../../src/core/pods.js'
import { hasRelapsed, withBaselines, withExcuses } from '../../../../src/core/workloads/baselines.js'
import type { Circumstances } from '../../../../src/core/workloads/blame.js'
import { evidenceRules, unchangedNodes } from '../../../../src/core/workloads/control-group.js'
import type { Disturbed } from '../../../../src/core/workloads/ledger.js'
import { harmInSoak } from '../../../../src/core/workloads/soak-harm.js'
import { judgeWorkload, type Listed } from '../../../../src/core/workloads/verdict.js'
import { byWorkloadOrRemains } from '../../../../src/core/workloads/workload.js'
import { aNode, aPod } from '../../../support/builders.js'

const WEB = 'Deployment shop/web'
const BEFORE: Disturbed = { id: WEB, ready: 4, wanted: 4, revision: 'a', template: 'v1', atMs: 0 }
const AROUND: Circumstances = {
  nowMs: 600_000,
  changed: new Map([
    ['new-1', 0],
    ['new-2', 0],
  ]),
  unchanged: new Set(['old-1', 'old-2']),
  inProgress: new Set(),
  startSeconds: 300,
  hiccupSeconds: 30,
}
const V2 = { labels: { 'pod-template-hash': 'v2' }, ageSeconds: 500 }
const SUCCESSOR = { ageSeconds: 590 }
const UPDATED = { revision: 'b' }
const EXCUSED = { ready: 2, wanted: 4, revision: 'a', atMs: 1, brokenAt: ['old-1'] }

const failsOn = (nodeName: string, more: Partial<PodRecord> = {}) =>
  aPod({
    name: `p-${nodeName}`,
    nodeName,
    ready: false,
    ageSeconds: 9_000,
    unreadySeconds: 400,
    labels: { 'pod-template-hash': 'v1' },
    ...more,
  })
const runsOn = (node: string, template = 'v1') => ({ readyPods: [{ node, template }] })

interface Case {
  readonly before?: Partial<Disturbed>
  readonly now?: Partial<Listed>
  readonly around?: Partial<Circumstances>
}

function factsOf(unready: PodRecord[], { before, now, around }: Case) {
  const ready = 4 - unready.length
  const selector = { matchLabels: {}, matchExpressions: [] }
  const listed = {
    ready,
    available: ready,
    wanted: 4,
    minReadySeconds: 0,
    revision: 'a',
    selector,
    whyNoPods: null,
    ...now,
  }
  return [{ ...BEFORE, ...before }, listed, unready, { ...AROUND, ...around }] as const
}

describe('the rule of blame', () => {
  it.each<[string, PodRecord[], Case, string]>([
    [
      'has been down since its eviction, and a restart has replaced the failing pod',
      [failsOn('old-1', V2)],
      { now: { ...UPDATED, ready: 0 }, around: { unrecovered: new Set([WEB]) } },
      'harmed',
    ],
    [
      'had recovered, and is down after a bad deploy',
      [failsOn('old-1', V2)],
      { now: { ...UPDATED, ready: 0 } },
      'foreign',
    ],
    [
      'was excused, and its witness has moved to a changed node',
      [failsOn('new-1')],
      { before: { excused: EXCUSED }, now: runsOn('new-2') },
      'harmed',
    ],
    ['is as broken as before', [failsOn('new-1')], { before: { ready: 3 } }, 'recovered'],
    ['fails on a changed node', [failsOn('new-1')], {}, 'harmed'],
    ['fails there after a restart', [failsOn('new-1', V2)], { now: UPDATED }, 'harmed'],
    ['fails only on an unchanged node', [failsOn('old-1')], {}, 'foreign'],
    ['newly fails on both', [failsOn('new-1'), failsOn('old-1')], {}, 'foreign'],
    ['fails on both after a deploy', [failsOn('new-1', V2), failsOn('old-1', V2)], { now: UPDATED }, 'foreign'],
    ['fails on both with different templates', [failsOn('new-1'), failsOn('old-1', V2)], { now: UPDATED }, 'harmed'],
    [
      'is only starting on the unchanged node',
      [failsOn('new-1', V2), failsOn('old-1', { ...V2, ageSeconds: 60 })],
      { now: UPDATED },
      'harmed',
    ],
    ['has a hiccup on the unchanged node', [failsOn('new-1'), failsOn('old-1', { unreadySeconds: 5 })], {}, 'harmed'],
    ['also fails on a dead node', [failsOn('new-1'), failsOn('dead')], {}, 'harmed'],
    ['has old damage at an unknown place', [failsOn('new-1'), failsOn('old-1')], { before: { ready: 3 } }, 'harmed'],
    [
      'has more pods on a node where it failed before',
      [failsOn('new-1'), failsOn('old-1'), failsOn('old-1')],
      { before: { ready: 3, brokenAt: ['old-1'] } },
      'harmed',
    ],
    [
      'has old damage on the changed node, and new damage elsewhere',
      [failsOn('new-1'), failsOn('old-1')],
      { before: { ready: 3, brokenAt: ['new-1'] } },
      'foreign',
    ],
    ['does not start again after its eviction', [failsOn('old-1', SUCCESSOR)], {}, 'harmed'],
    [
      'is restarted after that failure',
      [failsOn('old-1', V2)],
      { now: UPDATED, around: { hasFailed: true } },
      'harmed',
    ],
    ['crashes long after its eviction', [failsOn('old-1', SUCCESSOR)], { around: { evictionsSinceMs: 1 } }, 'foreign'],
    [
      'gets a version that runs on changed nodes',
      [failsOn('new-1', { ...V2, ageSeconds: 5 })],
      { now: { ...UPDATED, ...runsOn('new-2', 'v2') } },
      'deploying',
    ],
    [
      'gets a version that runs only on unchanged nodes',
      [failsOn('new-1', { ...V2, ageSeconds: 5 })],
      { now: { ...UPDATED, ...runsOn('old-1', 'v2') } },
      'harmed',
    ],
    [
      'is a DaemonSet whose update is stuck',
      [failsOn('old-1', V2)],
      { now: { ...UPDATED, isUpdating: true } },
      'harmed',
    ],
    [
      'was excused, and no unchanged node is left',
      [failsOn('new-1'), failsOn('new-2')],
      { before: { excused: EXCUSED } },
      'foreign',
    ],
    [
      'was excused, and runs on unchanged nodes again',
      [failsOn('new-1')],
      { before: { excused: EXCUSED }, now: runsOn('old-1') },
      'harmed',
    ],
    [
      'was excused, and fails on a further changed node',
      [failsOn('new-1'), failsOn('new-2'), failsOn('old-1')],
      { before: { excused: EXCUSED } },
      'harmed',
    ],
  ])('a workload that %s', (_, unready, facts, kind) => {
    expect(judgeWorkload(...factsOf(unready, facts)).kind).toBe(kind)
  })

  it.each<[string, PodRecord[], Case, boolean]>([
    ['newly fails everywhere', ['new-1', 'new-2', 'old-1', 'old-2'].map((node) => failsOn(node)), {}, true],
    ['newly fails on some nodes of both kinds', [failsOn('new-1'), failsOn('old-1')], {}, false],
    [
      'failed on the canary before',
      [failsOn('new-1')],
      { before: { ready: 3, brokenAt: ['new-1'] }, now: runsOn('old-1') },
      false,
    ],
    [
      'has healed elsewhere, and now fails on the canary',
      [failsOn('new-1')],
      { before: { ready: 3, brokenAt: ['old-1'] }, now: runsOn('old-1') },
      true,
    ],
    [
      'has grown, and fails on the canary',
      [failsOn('new-1')],
      { now: { ready: 4, wanted: 5, ...runsOn('old-1') } },
      true,
    ],
  ])('in a soak, a workload that %s', (_, pods, facts, isHarm) => {
    const [baseline, now, unready, around] = factsOf(pods, facts)

    expect(harmInSoak({ id: WEB, baseline, now, unready }, around) !== null).toBe(isHarm)
  })

  it.each([
    ['was excused in this stage', { ...BEFORE, excused: { ...EXCUSED, ready: 0 } }, true],
    [
      'was excused weeks after a trial',
      { ...BEFORE, excused: { ...EXCUSED, ready: 0, cameLater: true as const } },
      false,
    ],
    ['the rollout has not disturbed', undefined, true],
  ])('in a soak, the outage of a workload that %s', (_, baseline, isHarm) => {
    const [, now, unready, around] = factsOf([failsOn('new-1'), failsOn('old-1')], { now: { ready: 0 } })

    expect(harmInSoak({ id: WEB, baseline, now, unready }, around) !== null).toBe(isHarm)
  })

  it('counts a failed pod only if its workload has no other', () => {
    const [failed, running] = [aPod({ phase: 'Failed' }), aPod({})]

    expect([[failed], [failed, running]].map((pods) => [...byWorkloadOrRemains(pods).values()].flat())).toEqual([
      [failed],
      [running],
    ])
  })

  it('keeps a baseline through a deploy and an excuse, and judges each other loss again', () => {
    const [kept = BEFORE] = withBaselines(withExcuses([BEFORE], [WEB], { [WEB]: EXCUSED }), [
      { ...BEFORE, ready: 2, ...UPDATED },
    ])

    expect(kept).toEqual({ ...BEFORE, excused: EXCUSED })
    expect([1, 2, 3, 4].map((ready) => hasRelapsed(kept, { ...BEFORE, ready }))).toEqual([true, false, true, false])
    expect(withBaselines([kept], [BEFORE])).toEqual([BEFORE])
  })

  it.each<[string, Partial<NodeRecord>, boolean]>([
    ['is healthy', {}, true],
    ['has a taint of an administrator', { taints: ['gpu:NoSchedule'] }, true],
    ['is not Ready', { ready: 'notReady' }, false],
    ['has a full disk', { taints: ['node.kubernetes.io/disk-pressure:NoSchedule'] }, false],
  ])('an unchanged node that %s', (_, node, counts) => {
    expect(unchangedNodes({ members: [], outsiders: [aNode('w-1', node)] }, []).has('w-1')).toBe(counts)
  })

  it.each([
    ['an hour ago, in a rollout that was interrupted', 1, null, true],
    ['an hour ago, in a rollout that was done', 1, '2026-01-01', false],
    ['last week', 168, null, false],
  ])('an eviction %s', (_, hours, provenAt, counts) => {
    const change = { ...newChange('worker', 'reboot', ''), workloads: [BEFORE], provenAt }

    const { evictionsSinceMs = 0 } = evidenceRules([change], {
      nowMs: hours * 3_600_000,
      timeoutSeconds: 600,
      isSettling: true,
    })

    expect(BEFORE.atMs >= evictionsSinceMs).toBe(counts)
  })
})
