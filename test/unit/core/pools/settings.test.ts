import { describe, expect, it } from 'vitest'
import type { Machine } from '../../../../src/core/model/machine.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import { NO_SETTINGS, type PoolSettings, type PoolSpec } from '../../../../src/core/model/pool.ts'
import type { StoredPool } from '../../../../src/core/model/record.ts'
import { effectivePools, poolsInForce, poolsToStore, settingsOfToday } from '../../../../src/core/pools/settings.ts'
import { aControl, aGroup, aMachine, aRecord, aWorker, someSettings } from '../../../support/builders.ts'

function asked(name: string, settings: Partial<PoolSettings> = {}, more: Partial<PoolSpec> = {}): PoolSpec {
  return {
    name,
    type: 'worker',
    select: { kind: 'labels', labels: { pool: name } },
    asked: someSettings(settings),
    maxUnavailable: { count: 1 },
    ...more,
  }
}

function stored(name: string, settings: Partial<PoolSettings> = {}): StoredPool {
  return {
    type: 'worker',
    select: { kind: 'labels', labels: { pool: name } },
    settings: someSettings(settings),
  }
}

function settingsIn(pools: readonly PoolSpec[], record: Parameters<typeof effectivePools>[1], members: Member[]) {
  return Object.fromEntries(effectivePools(pools, record, members).map((pool) => [pool.name, pool.settings]))
}

describe('the current settings of the machines in a pool', () => {
  it.each<[string, Partial<Machine>[], PoolSettings]>([
    [
      'equal machines, so everything is recorded',
      [{ affinityGroups: [aGroup('b'), aGroup('a')] }, { affinityGroups: [aGroup('a'), aGroup('b')] }],
      { offerings: ['small'], rootDiskGiB: 50, affinityGroups: ['a', 'b'] },
    ],
    [
      'two offerings, so no offering is recorded',
      [{ offering: 'small' }, { offering: 'large' }],
      { offerings: null, rootDiskGiB: 50, affinityGroups: [] },
    ],
    [
      'two disk sizes, so no disk size is recorded',
      [{ rootDiskGiB: 50 }, { rootDiskGiB: 60 }],
      { offerings: ['small'], rootDiskGiB: null, affinityGroups: [] },
    ],
    [
      'one unknown disk size, so no disk size is recorded',
      [{ rootDiskGiB: 50 }, { rootDiskGiB: null }],
      { offerings: ['small'], rootDiskGiB: null, affinityGroups: [] },
    ],
    [
      'an additional affinity group on one machine, so no groups are recorded',
      [{ affinityGroups: [aGroup('a')] }, { affinityGroups: [aGroup('a'), aGroup('b')] }],
      { offerings: ['small'], rootDiskGiB: 50, affinityGroups: null },
    ],
    ['no machines, so nothing is recorded', [], NO_SETTINGS],
  ])('CKS-03 are recorded if all machines share them: %s', (_, machines, expected) => {
    expect(settingsOfToday(machines.map((machine, index) => aMachine(`w-${index}`, machine)))).toEqual(expected)
  })

  it('CKS-05 are recorded without affinity groups for explicit dedication', () => {
    const machines = [
      aMachine('w-1', { affinityGroups: [aGroup('spread'), aGroup('dedicated', true)] }),
      aMachine('w-2', { affinityGroups: [aGroup('spread')] }),
    ]

    expect(settingsOfToday(machines).affinityGroups).toEqual(['spread'])
  })
})

describe('the effective settings of a pool', () => {
  const workers = [aWorker('w-1'), aWorker('w-2')]
  const today = { offerings: ['small'], rootDiskGiB: 50, affinityGroups: [] }

  it('CKS-03 keep the current value of each property that the first spec does not set', () => {
    expect(settingsIn([asked('worker', { rootDiskGiB: 80 })], aRecord(), workers)).toEqual({
      worker: { ...today, rootDiskGiB: 80 },
    })
  })

  it('CKS-03 are recorded for every pool in the first spec, even if it changes nothing there', () => {
    const pools = [asked('control', {}, { type: 'control' }), asked('worker', { offerings: ['large'] })]
    const members = [...workers, aControl('cp-1', { machine: { offering: 'medium', rootDiskGiB: 30 } })]

    expect(settingsIn(pools, aRecord(), members)).toEqual({
      control: { offerings: ['medium'], rootDiskGiB: 30, affinityGroups: [] },
      worker: { ...today, offerings: ['large'] },
    })
  })

  it('CKS-03 are not read from the machines again once they are stored', () => {
    const record = aRecord({
      pools: { worker: stored('worker', { offerings: ['medium'] }) },
      poolOrder: ['worker'],
    })

    expect(settingsIn([asked('worker', { rootDiskGiB: 80 })], record, workers)).toEqual({
      worker: { offerings: ['medium'], rootDiskGiB: 80, affinityGroups: null },
    })
  })

  it('CKS-01 combine the stored settings with the properties that the new spec sets', () => {
    const record = aRecord({
      pools: {
        worker: stored('worker', { offerings: ['medium'], rootDiskGiB: 60, affinityGroups: ['spread'] }),
      },
      poolOrder: ['worker'],
    })
    const spec = asked('worker', { offerings: ['large', 'huge'] }, { maxUnavailable: { percent: 20 } })

    expect(effectivePools([spec], record, workers)).toEqual([
      {
        name: 'worker',
        type: 'worker',
        select: spec.select,
        asked: someSettings({ offerings: ['large', 'huge'] }),
        previous: { offerings: ['medium'], rootDiskGiB: 60, affinityGroups: ['spread'] },
        settings: { offerings: ['large', 'huge'], rootDiskGiB: 60, affinityGroups: ['spread'] },
        maxUnavailable: { percent: 20 },
      },
    ])
  })

  it('CKS-01 are the stored ones with maxUnavailable 1 if the spec does not name the pool', () => {
    const record = aRecord({
      pools: { gpu: stored('gpu', { offerings: ['medium'] }) },
      poolOrder: ['gpu'],
    })

    const [, gpu] = effectivePools([asked('worker')], record, workers)

    expect(gpu).toEqual({
      name: 'gpu',
      ...stored('gpu', { offerings: ['medium'] }),
      previous: someSettings({ offerings: ['medium'] }),
      asked: NO_SETTINGS,
      maxUnavailable: { count: 1 },
    })
  })

  it('CKS-03 do not depend on machines of other pools', () => {
    const members = [...workers, aWorker('g-1', { pool: 'gpu', machine: { offering: 'huge' } })]

    expect(settingsIn([asked('worker')], aRecord(), members)).toEqual({ worker: today })
  })
})

describe('the pools of a rollout', () => {
  const record = aRecord({
    pools: { a: stored('a'), b: stored('b'), c: stored('c') },
    poolOrder: ['c', 'a', 'b'],
  })

  it.each<[string, string[], string[]]>([
    ['the pools in the spec come first, in the order of the spec', ['b', 'd'], ['b', 'd', 'c', 'a']],
    ['without pools in the spec, the stored order applies', [], ['c', 'a', 'b']],
    ['a pool that is in the spec and stored appears only once', ['a'], ['a', 'c', 'b']],
  ])('CKS-08 follow the order of the spec, then the stored order: %s', (_, named, expected) => {
    const pools = named.map((name) => asked(name))

    expect(poolsInForce(pools, record).map((pool) => pool.name)).toEqual(expected)
  })

  it.each([
    ['the stored selector if the spec contains none', { a: { kind: 'labels', labels: { pool: 'a' } } }],
    ['their type if no selector is stored', {}],
  ] as const)('CKS-01 select their nodes by %s', (_, stored) => {
    const spec = asked('a', {}, { select: null })
    const pools = Object.fromEntries(
      Object.entries(stored).map(([name, select]) => [
        name,
        { type: 'worker' as const, select, settings: NO_SETTINGS },
      ]),
    )
    const here = aRecord({ pools, poolOrder: Object.keys(pools) })

    expect(poolsInForce([spec], here)[0]?.select).toEqual('a' in stored ? stored.a : { kind: 'rest' })
  })

  it('CKS-01 use the selector of the spec, or the stored one if the spec does not name them', () => {
    const spec = asked('a', {}, { select: { kind: 'labels', labels: { zone: 'new' } } })

    expect(poolsInForce([spec], record).map((pool) => pool.select)).toEqual([
      { kind: 'labels', labels: { zone: 'new' } },
      { kind: 'labels', labels: { pool: 'c' } },
      { kind: 'labels', labels: { pool: 'b' } },
    ])
  })

  it('CKS-02 are the same, in the same order, after they are stored and read again', () => {
    const pools = effectivePools([asked('d', { rootDiskGiB: 80 })], record, [])
    const later = aRecord(poolsToStore(pools))

    const again = effectivePools([], later, [])

    expect(again.map(({ name, type, select, settings }) => ({ name, type, select, settings }))).toEqual(
      pools.map(({ name, type, select, settings }) => ({ name, type, select, settings })),
    )
  })
})
