import { describe, expect, it } from 'vitest'
import { type ClusterRecord, isLeftBehind } from '../../../src/core/model/record.ts'
import { endRecord } from '../../../src/core/safety/release.ts'
import { aRecord } from '../../support/builders.ts'

describe('a cluster state Updating that an ended rollout left behind', () => {
  it.each<[string, Partial<ClusterRecord>, string | null, boolean]>([
    ['its rollout still holds the Lease', { state: 'Updating', rollout: 'a' }, 'a', false],
    ['the Lease is free', { state: 'Updating', rollout: 'a' }, null, true],
    ['another rollout holds the Lease now', { state: 'Updating', rollout: 'a' }, 'b', true],
    ['the state is Running and the Lease is free', { state: 'Running' }, null, false],
    ['the state is Alert and a new rollout holds the Lease', { state: 'Alert' }, 'b', false],
    ['no state is recorded', {}, null, false],
  ])('CKS-07 is detected by the holder of the Lease: %s', (_, record, holder, expected) => {
    expect(isLeftBehind(aRecord(record), holder)).toBe(expected)
  })

  it('CKS-07 becomes Alert with a new capacity, and keeps the settings and the last error', () => {
    const before = { rollout: 'a', state: 'Running' as const, pools: {}, poolOrder: [], lastError: null }
    const left = aRecord({
      cluster: 'prod',
      identity: 'uid-1',
      state: 'Updating',
      rollout: 'a',
      poolOrder: ['worker'],
      capacity: { machines: 1, cpu: 1, memoryMiB: 1 },
      lastError: 'drain of w-1',
      before,
    })
    const capacity = { machines: 3, cpu: 12, memoryMiB: 1024 }

    expect(endRecord({ ...left, capacity }, ['unfinished'], null, null).capacity).toEqual(capacity)
    expect(endRecord(left, ['unfinished'], capacity, null)).toEqual({
      ...left,
      state: 'Alert',
      rollout: null,
      before: null,
      capacity,
    })
  })
})
