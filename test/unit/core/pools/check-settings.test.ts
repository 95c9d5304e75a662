import { describe, expect, it } from 'vitest'
import { sayFinding } from '../../../../src/core/findings/finding.ts'
import {
  cannotProve,
  checkSettings,
  dueSettings,
  type SettingsFacts,
} from '../../../../src/core/goals/check-settings.ts'
import type { Machine } from '../../../../src/core/model/machine.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import type { PoolSettings } from '../../../../src/core/model/pool.ts'
import type { EffectivePool } from '../../../../src/core/pools/settings.ts'
import {
  aControl,
  aGroup,
  aNode,
  anEtcd,
  aPool,
  aWorker,
  LARGE,
  several,
  someSettings,
  withNeed,
} from '../../../support/builders.ts'

/** A pool whose settings the spec changes. */
function asking(name: string, asked: Partial<PoolSettings>, previous: Partial<PoolSettings> = {}): EffectivePool {
  return aPool(name, {
    asked: someSettings(asked),
    previous: someSettings(previous),
    settings: someSettings({ ...previous, ...asked }),
  })
}

/** A pool whose stored settings are not changed by this rollout. */
function storing(name: string, stored: Partial<PoolSettings>): EffectivePool {
  return aPool(name, { previous: someSettings(stored), settings: someSettings(stored) })
}

function facts(
  pools: readonly EffectivePool[],
  members: readonly Member[],
  more: Partial<SettingsFacts> = {},
): SettingsFacts {
  return { pools, members: members.map((member) => withNeed(member, pools)), outsiders: [], refusals: {}, ...more }
}

function said(found: SettingsFacts, rollout: boolean): string[] {
  return checkSettings(found, rollout).problems.map(({ where, what }) => `${where}: ${what}`)
}

const workers = (machine: Partial<Machine>) => [aWorker('w-1', { machine }), aWorker('w-2')]

describe('the check of root disk sizes', () => {
  const EPHEMERAL = { rootDiskFixed: 'its OS disk is ephemeral' }
  const SHRINKS = 'root disk size 80 GiB would shrink the 100 GiB disk of w-1'
  const FIXED = 'root disk size 80 GiB cannot be set for w-1: its OS disk is ephemeral'

  it.each<[string, Partial<Machine>, string | null]>([
    ['is smaller, and can grow', {}, null],
    ['has this size already', { rootDiskGiB: 80 }, null],
    ['is larger, and cannot shrink', { rootDiskGiB: 100 }, SHRINKS],
    ['cannot change its size', EPHEMERAL, FIXED],
    ['cannot change its size, but has this size already', { ...EPHEMERAL, rootDiskGiB: 80 }, null],
    ['cannot change its size, which is unknown', { ...EPHEMERAL, rootDiskGiB: null }, FIXED],
    ['cannot change its size, and is larger', { ...EPHEMERAL, rootDiskGiB: 100 }, SHRINKS],
    ['has an unknown size', { rootDiskGiB: null }, null],
  ])('CKS-04 compares the requested size with a disk that %s', (_, machine, what) => {
    const found = facts([asking('worker', { rootDiskGiB: 80 })], workers(machine))

    expect(said(found, true)).toEqual(what === null ? [] : [`pools.worker.rootDiskGiB: ${what}`])
    expect(checkSettings(found, true).skippedPools).toEqual({})
  })

  it.each<[string, Partial<Machine>]>([
    ['is larger, and cannot shrink', { rootDiskGiB: 100 }],
    ['cannot change its size', EPHEMERAL],
  ])('CKS-04 accepts the size with rollout: false for a disk that %s', (_, machine) => {
    const found = facts([asking('worker', { rootDiskGiB: 80 })], workers(machine))

    expect(checkSettings(found, false)).toEqual({ problems: [], skippedPools: {} })
  })

  it.each<[string, EffectivePool]>([
    ['and the spec does not change the pool', storing('worker', { rootDiskGiB: 80 })],
    [
      'and the spec changes another setting of the pool',
      asking('worker', { offerings: ['large'] }, { rootDiskGiB: 80 }),
    ],
  ])('CKS-04 skips the pool but accepts the spec if a stored size is impossible, %s', (_, pool) => {
    const found = facts([pool], workers({ rootDiskGiB: 100 }))

    expect(checkSettings(found, true)).toEqual({
      problems: [],
      skippedPools: { worker: `pool worker: the stored ${SHRINKS}` },
    })
  })

  it('CKS-04 skips only the pool whose own machines have larger disks', () => {
    const pools = [storing('a', { rootDiskGiB: 80 }), storing('b', { rootDiskGiB: 80 })]
    const members = [aWorker('a-1', { pool: 'a', machine: { rootDiskGiB: 100 } }), aWorker('b-1', { pool: 'b' })]

    expect(Object.keys(checkSettings(facts(pools, members), true).skippedPools)).toEqual(['a'])
  })

  it('CKS-04 suggests the size of the largest disk as the minimum', () => {
    const members = [60, 120, 90].map((rootDiskGiB, index) => aWorker(`w-${index}`, { machine: { rootDiskGiB } }))

    const { problems } = checkSettings(facts([asking('worker', { rootDiskGiB: 55 })], members), true)

    expect(problems.map(({ fix }) => fix)).toEqual(['set at least 120 GiB'])
  })
})

describe('an affinity group for explicit dedication', () => {
  const dedicated = aWorker('w-1', {
    machine: { affinityGroups: [aGroup('host-7', true), aGroup('spread')] },
  })

  it.each([true, false])('CKS-05 is refused in the settings of a pool, with rollout: %s', (rollout) => {
    const pools = [asking('worker', { affinityGroups: ['spread', 'host-7'] })]

    expect(said(facts(pools, [dedicated]), rollout)).toEqual([
      'pools.worker.affinityGroups: host-7 reserves dedicated hardware, and noderoll never changes such a group',
    ])
  })

  it('CKS-05 is refused even if only machines of another pool have it', () => {
    const pools = [asking('gpu', { affinityGroups: ['host-7'] })]

    expect(said(facts(pools, [dedicated]), true)).toEqual([
      'pools.gpu.affinityGroups: host-7 reserves dedicated hardware, and noderoll never changes such a group',
    ])
  })

  it('CKS-05 is accepted on existing machines', () => {
    const pools = [asking('worker', { affinityGroups: ['spread'] })]

    expect(said(facts(pools, [dedicated]), true)).toEqual([])
  })
})

describe('settings that the provider refuses', () => {
  const refusals = { 'id-w-1': ['no offering huge'], 'id-w-2': ['no offering huge', 'no quota'] }

  it.each([true, false])('CKS-04 are reported once for each reason, with rollout: %s', (rollout) => {
    const found = facts([asking('worker', { offerings: ['huge'] })], workers({}), { refusals })

    expect(said(found, rollout)).toEqual(['pools.worker: no offering huge (w-1, w-2)', 'pools.worker: no quota (w-2)'])
  })

  it('CKS-04 cause a pool to be skipped if they were stored earlier', () => {
    const found = facts([storing('worker', { offerings: ['huge'] })], workers({}), { refusals })

    expect(checkSettings(found, true)).toEqual({
      problems: [],
      skippedPools: { worker: 'pool worker: no offering huge (w-1, w-2)' },
    })
    expect(checkSettings(found, false)).toEqual({ problems: [], skippedPools: {} })
  })

  it.each<[string, Machine['power'], string[]]>([
    ['refuse the rollout', 'running', []],
    ['do not keep a stopped machine from starting', 'stopped', ['worker']],
  ])('CKS-04 %s if their change has begun', (_, power, skipped) => {
    const members = [aWorker('w-1'), { ...aWorker('w-3', { machine: { power } }), reach: 'touched' as const }]

    const verdict = checkSettings(facts([storing('worker', { offerings: ['huge'] })], members, { refusals }), true)

    expect(Object.keys(verdict.skippedPools)).toEqual(skipped)
    expect(verdict.problems).toHaveLength(1 - skipped.length)
  })

  it('CKS-04 are reported with at most five node names for each reason', () => {
    const members = several(7, aWorker, 'w')
    const all = Object.fromEntries(members.map((member) => [member.machine.id, ['no quota']]))
    const found = facts([asking('worker', { offerings: ['huge'] })], members, { refusals: all })

    expect(said(found, true)).toEqual(['pools.worker: no quota (w-1, w-2, w-3, w-4, w-5 and 2 more)'])
  })
})

it.each<[string, Partial<PoolSettings>, Partial<PoolSettings>]>([
  ['a new offering', { offerings: ['large'], rootDiskGiB: 20 }, { offerings: ['large'] }],
  ['a larger disk', { offerings: ['large', 'small'], rootDiskGiB: 80 }, { rootDiskGiB: 80 }],
  ['nothing in a reboot', { anyModel: true, oldBoot: 'a' }, {}],
])('the last question to the provider names only what changes: %s', (_, wants, due) => {
  const { machine } = aWorker('w-1', { machine: { offering: 'small', rootDiskGiB: 40 } })

  expect(dueSettings(machine, someSettings(wants))).toEqual(someSettings(due))
})

describe('new settings for a node type that cannot lose a node', () => {
  const one = [aControl('cp-1')]
  const refused = (name: string, why: string) =>
    `pools.control: these settings need a restart of ${name}, but noderoll must not stop ${why}`
  const ONLY = refused('cp-1', 'the only control-plane node')

  it.each<[string, EffectivePool, Member[], string[]]>([
    ['the only control node would be out of date', asking('control', LARGE), one, [ONLY]],
    [
      'one of two stacked control nodes would be out of date',
      asking('control', LARGE),
      [aControl('cp-1'), aControl('cp-2', { machine: { offering: 'large' } })],
      [refused('cp-1', 'an etcd member, because the cluster has only 2')],
    ],
    ['one of three control nodes may be out of date', asking('control', LARGE), several(3, aControl, 'cp'), []],
    ['the node matches the new settings', asking('control', { offerings: ['small', 'large'] }), one, []],
    ['the node was already out of date', asking('control', { rootDiskGiB: 80 }, { offerings: ['large'] }), one, []],
    ['the node is stopped', asking('control', LARGE), [aControl('cp-1', { machine: { power: 'stopped' } })], []],
    [
      'the power state of the node is unknown',
      asking('control', LARGE),
      [aControl('cp-1', { machine: { power: 'unknown' } })],
      [ONLY],
    ],
    ['the node is out of date only because of stored settings', storing('control', LARGE), one, []],
    ['a single worker may be out of date', asking('worker', LARGE), [aWorker('w-1')], []],
  ])('CKS-14 are refused only if they put such a node out of date: %s', (_, pool, members, expected) => {
    expect(said(facts([pool], members), true)).toEqual(expected)
  })

  it('CKS-14 are refused for two etcd members', () => {
    const found = facts([asking('etcd', LARGE)], several(2, anEtcd, 'e'))

    expect(said(found, true)).toEqual([
      'pools.etcd: these settings need a restart of e-1, e-2, but noderoll must not stop an etcd member, because the cluster has only 2',
    ])
  })

  it('CKS-14 are accepted if control nodes outside the pools raise the count to three', () => {
    const outsiders = ['o-1', 'o-2'].map((name) => aNode(name, { controlPlane: true }))

    expect(said(facts([asking('control', LARGE)], one, { outsiders }), true)).toEqual([])
  })

  it('CKS-14 are stored without this check if rollout is false', () => {
    expect(said(facts([asking('control', LARGE)], one), false)).toEqual([])
  })

  it('CKS-04, CKS-05, CKS-14 are refused with all problems of all pools in one error', () => {
    const pools = [asking('control', LARGE), asking('worker', { rootDiskGiB: 40, affinityGroups: ['host-7'] })]
    const members = [...one, aWorker('w-1', { machine: { affinityGroups: [aGroup('host-7', true)] } })]

    expect(checkSettings(facts(pools, members), true).problems.map(({ where }) => where)).toEqual([
      'pools.control',
      'pools.worker.affinityGroups',
      'pools.worker.rootDiskGiB',
    ])
  })
})

describe('the warning about nodes whose restart cannot be verified', () => {
  const masked = { bootId: null }

  it.each<[string, Member, boolean]>([
    ['out of date, without a boot id', aWorker('w-1', { node: masked }), true],
    ['out of date, with a boot id', aWorker('w-1'), false],
    ['up to date, without a boot id', aWorker('w-1', { node: masked, machine: { offering: 'large' } }), false],
    [
      'stopped, so every boot id after its start is new',
      aWorker('w-1', { node: masked, machine: { power: 'stopped' } }),
      false,
    ],
    ['an external etcd machine, which has no Node', anEtcd('e-1', { pool: 'worker' }), false],
  ])('CKS-18 depends on the boot id of the node: %s', (_, member, expected) => {
    const pools = [aPool('worker', { settings: LARGE })]

    expect(cannotProve({ members: [withNeed(member, pools)] }).map(sayFinding)).toEqual(
      expected
        ? ['noderoll cannot verify a restart of w-1: the boot id is empty, masked or shared with another node']
        : [],
    )
  })
})
