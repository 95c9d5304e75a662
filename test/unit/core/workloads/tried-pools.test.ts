import { expect, it } from 'vitest'
import type { Change } from '../../../../src/core/model/change.ts'
import { poolsByProof } from '../../../../src/core/workloads/new-pods.ts'
import type { PodLookup } from '../../../../src/core/workloads/pod-lookup.ts'
import { aWorker } from '../../../support/builders.ts'
import { AROUND, LOOPS, type Pod, podsOf, RESTARTED } from './situations.ts'

it.each<[string, Pod, string[]]>([
  ['was created since the change', { ageSeconds: 10 }, ['worker']],
  ['was Pending during the change', { ageSeconds: 9_000, pendingSeconds: 8_990 }, ['worker']],
  ['ran before the change', { ageSeconds: 9_000 }, []],
  ['is Ready for a moment of its crash loop', { ...LOOPS, ageSeconds: 60 }, []],
  ['has just crashed', { ...RESTARTED, ageSeconds: 60 }, []],
])('counts a pool as tried or not if its only pod %s', (_, pod, pools) => {
  const pods = { on: () => podsOf([{ ...pod, nodeName: 'new-1' }]) } as unknown as PodLookup

  const facts = {
    changes: [{ pool: 'worker', hasRunPod: false } as Change],
    changed: [{ member: aWorker('new-1'), sinceMs: 0 }],
  }

  expect(poolsByProof(facts, pods, AROUND).tried).toEqual(pools)
})

it('misses no application on a control node that takes none', () => {
  const pods = { on: () => podsOf([{ hostNetwork: true, nodeName: 'new-1' }]) } as unknown as PodLookup
  const changes = [{ pool: 'worker', hasRunPod: false } as Change]
  const unproven = (type: 'worker' | 'control') =>
    poolsByProof({ changes, changed: [{ member: { ...aWorker('new-1'), type }, sinceMs: 0 }] }, pods, AROUND).unproven

  expect([unproven('worker'), unproven('control')]).toEqual([['worker'], []])
})
