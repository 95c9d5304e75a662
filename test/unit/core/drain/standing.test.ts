import { describe, expect, it } from 'vitest'
import { claimForce, podToForce } from '../../../../src/core/drain/force.ts'
import { type PodStanding, type Standing, sayWaits } from '../../../../src/core/drain/standing.ts'
import { attachmentsLeft, sayAttachment } from '../../../../src/core/drain/volumes.ts'
import type { Forced } from '../../../../src/core/model/record.ts'
import { aPod } from '../../../support/builders.ts'

function standing(name: string, is: Standing, ageSeconds: number | null = 100): PodStanding {
  return { pod: aPod({ name, uid: name, ageSeconds }), standing: is }
}

function heldBy(budget: string, has: number): Standing {
  return { kind: 'held', budget, why: `budget ${budget} (needs 20 healthy, has ${has})` }
}

describe('the reasons that a drain reports while it waits', () => {
  it('CKS-16 ANSWER-04, ANSWER-05 group pods by their budget, with its latest counts', () => {
    expect(
      sayWaits([
        standing('a', heldBy('shop/web', 19)),
        standing('x', heldBy('shop/db', 20)),
        standing('b', heldBy('shop/web', 20)),
      ]),
    ).toEqual([
      '2 pods are protected by budget shop/web (needs 20 healthy, has 20): shop/a, shop/b',
      'pod shop/x is protected by budget shop/db (needs 20 healthy, has 20)',
    ])
  })

  it('CKS-16 start with problems that an operator must fix', () => {
    expect(
      sayWaits([
        standing('a', { kind: 'queued' }),
        standing('b', { kind: 'asked' }),
        standing('c', { kind: 'due' }),
        standing('d', { kind: 'waits', why: 'terminating' }),
        standing('e', { kind: 'later', why: 'too many requests' }),
        standing('f', heldBy('shop/web', 20)),
        standing('g', { kind: 'overruled', why: 'protected by more than one budget (shop/p, shop/q)' }),
        standing('h', { kind: 'failed', why: 'Could not evict pod shop/h: no.' }),
      ]),
    ).toEqual([
      'Could not evict pod shop/h: no.',
      'pod shop/g is protected by more than one budget (shop/p, shop/q)',
      'pod shop/f is protected by budget shop/web (needs 20 healthy, has 20)',
      'pod shop/e is not evicted yet (too many requests)',
      'pod shop/d is terminating',
      'pod shop/b is being evicted',
      'pod shop/c will be evicted next',
      'pod shop/a will be evicted after an earlier group of pods (by default, critical pods go last)',
    ])
  })

  it('CKS-16 combine many pods into one sentence with the first ten names', () => {
    const many = Array.from({ length: 12 }, (_, n) => standing(`p${n}`, { kind: 'waits', why: 'terminating' }))

    expect(sayWaits(many)).toEqual([
      '12 pods are terminating: shop/p0, shop/p1, shop/p2, shop/p3, shop/p4, shop/p5, shop/p6, shop/p7, shop/p8, shop/p9 and 2 more',
    ])
  })

  it('CKS-16 name each attached volume and its VolumeAttachment', () => {
    expect(
      [
        { name: 'csi-1', nodeName: 'w-1', volume: 'pv-1' },
        { name: 'csi-2', nodeName: 'w-1', volume: null },
      ].map(sayAttachment),
    ).toEqual([
      'volume pv-1 is still attached (VolumeAttachment csi-1)',
      'volume without a name is still attached (VolumeAttachment csi-2)',
    ])
  })

  it('CKS-16 include volumes still attached to this node, except those of pods that stay', () => {
    const attachments = [
      { name: 'gone-pods', nodeName: 'w-1', volume: 'pv-1' },
      { name: 'of-a-daemon', nodeName: 'w-1', volume: 'pv-2' },
      { name: 'elsewhere', nodeName: 'w-2', volume: 'pv-3' },
      { name: 'inline', nodeName: 'w-1', volume: null },
    ]

    const left = attachmentsLeft(attachments, 'w-1', new Set(['pv-2']))

    expect(left.map(({ name }) => name)).toEqual(['gone-pods', 'inline'])
  })
})

describe('deleting a pod despite its PodDisruptionBudget', () => {
  const LIMITS = { drainOlderThanSeconds: 600, lastForcedOlderThanSeconds: 3_600, podOlderThanSeconds: 50 }

  function forced(left: readonly PodStanding[], drainSeconds = 600): string | undefined {
    return podToForce(left, drainSeconds, LIMITS)?.pod.name
  }

  const HELD = heldBy('shop/web', 20)

  it.each<[string, PodStanding[], number, string | undefined]>([
    ['the oldest pod that a budget protects', [standing('a', HELD, 60), standing('b', HELD, 70)], 600, 'b'],
    ['no pod before drain.force.drainOlderThan', [standing('a', HELD)], 599, undefined],
    ['no pod that is younger than drain.force.podOlderThan', [standing('a', HELD, 49)], 600, undefined],
    ['no pod with an unknown age', [standing('a', HELD, null)], 600, undefined],
    ['no pod that is terminating', [standing('a', { kind: 'waits', why: 'terminating' })], 600, undefined],
    [
      'no pod that two budgets protect, because an administrator must fix this',
      [standing('a', { kind: 'overruled', why: '' })],
      600,
      undefined,
    ],
    ['no pod whose eviction failed', [standing('a', { kind: 'failed', why: '' })], 600, undefined],
    ['no pod before its first eviction was refused', [standing('a', { kind: 'due' })], 600, undefined],
  ])('CKS-16 selects %s', (_, left, drainSeconds, expected) => {
    expect(forced(left, drainSeconds)).toBe(expected)
  })

  const NEXT: Forced = { at: '2026-01-01T12:00:00.000Z', pod: 'shop/next', node: 'w-2' }
  const lastAt = (at: string): Forced => ({ at, pod: 'shop/last', node: 'w-1' })

  it.each<[string, Forced | null, Forced]>([
    ['begins immediately if no pod was deleted before', null, NEXT],
    ['begins one hour after the last deletion', lastAt('2026-01-01T11:00:00Z'), NEXT],
    [
      'waits if the last deletion was less than one hour ago',
      lastAt('2026-01-01T11:00:01Z'),
      lastAt('2026-01-01T11:00:01Z'),
    ],
    ['waits if the clock of another worker is ahead', lastAt('2026-01-01T12:10:00Z'), lastAt('2026-01-01T12:10:00Z')],
    ['waits one hour if the time of the last deletion is unreadable', lastAt('yesterday'), lastAt(NEXT.at)],
    [
      'waits one hour if the time of the last deletion is far in the future',
      lastAt('2062-01-01T12:00:00Z'),
      lastAt(NEXT.at),
    ],
  ])('CKS-16 %s', (_, last, recorded) => {
    expect(claimForce(last, NEXT, LIMITS)).toEqual(recorded)
  })

  it('CKS-16 begins after the waiting time, even if the time of the last deletion was unreadable', () => {
    const corrected = claimForce(lastAt('yesterday'), NEXT, LIMITS)
    const later = { ...NEXT, at: '2026-01-01T13:00:00.000Z' }

    expect(claimForce(corrected, later, LIMITS)).toBe(later)
  })
})
