import { describe, expect, it } from 'vitest'
import { planRollout } from '../../../../../src/core/choice/plan.ts'
import { poolsWithSpares } from '../../../../../src/core/choice/room.ts'
import { describeChange } from '../../../../../src/core/description/describe.ts'
import { sayFinding } from '../../../../../src/core/findings/finding.ts'
import { START_POSITION } from '../../../../../src/core/model/batch.ts'
import { type Change, newChange } from '../../../../../src/core/model/change.ts'
import { keysOf } from '../../../../../src/core/model/machine-key.ts'
import { type Member, nameOf } from '../../../../../src/core/model/member.ts'
import type { PoolLimits } from '../../../../../src/core/model/pool.ts'
import { emptyZoneVerdict } from '../../../../../src/core/strategies/replace/empty-zones.ts'
import { replacePoolNow } from '../../../../../src/core/strategies/replace/replace-pool.ts'
import { replace } from '../../../../../src/core/strategies/replace.ts'
import { aWorker, inGroup, OLD_IMAGE, several, someFacts } from '../../../../support/builders.ts'
import { fleetOf, type Layout, membersOf, statesFrom } from './zone-model.ts'

type Spec = Parameters<typeof emptyZoneVerdict>[1]

const limits = (surge: number, unavailable: number): PoolLimits => ({
  maxSurge: { count: surge },
  maxUnavailable: { count: unavailable },
})
const old = (...counts: number[]): Layout => counts.map((count) => 'o'.repeat(count))
const SINGLES = old(1, 1, 1)

describe('all orders of nodes, and all answers of Azure to a tie', () => {
  const words = ['', 'o', 'n', 'oo', 'no']
  const layouts = words.flatMap((a, i) =>
    words.slice(i).flatMap((b, j) => [[a, b], ...words.slice(i + j).map((c) => [a, b, c])]),
  )

  it.each([
    [1, 0],
    [4, 0],
    [0, 1],
    [0, 2],
    [2, 1],
  ])(
    'VMSS-15 an accepted rollout with maxSurge %i and maxUnavailable %i ends, keeps each zone, and allows a retry',
    (surge, unavailable) => {
      const asked = limits(surge, unavailable)
      const isAccepted = (layout: Layout, wanted?: number) =>
        emptyZoneVerdict(fleetOf(layout, asked, wanted), {}).length === 0
      const accepted = [...layouts, old(1, 2, 3), old(2, 2, 3), old(1, 1, 4), old(0, 0, 5)].filter((layout) =>
        isAccepted(layout),
      )

      const wrong = accepted.flatMap((start) => {
        const wanted = start.join('').length
        return statesFrom(start, asked).flatMap(({ layout, isEnd }) => {
          const hasGap = start.some((zone, at) => zone !== '' && layout[at] === '')
          // A pod that waits for its zone would hold up the next node.
          const mustBeWhole = isEnd || (layout.join('').length >= wanted && (unavailable === 0 || !start.includes('')))
          const stopped = layout.map((zone) => zone.replace(/[sd]/g, 'o'))
          const isStuck = isEnd && layout.join('') !== 'n'.repeat(wanted)
          return (hasGap && mustBeWhole) || isStuck || !isAccepted(stopped, wanted) ? `${start} → ${layout}` : []
        })
      })

      expect(wrong.slice(0, 5)).toEqual([])
      expect(accepted.length).toBeGreaterThan(25)
    },
    60_000,
  )

  it('VMSS-15 each refusal has a remedy that ends it', () => {
    for (const layout of layouts)
      for (const { remedy } of emptyZoneVerdict(fleetOf(layout, {}), {})) {
        const [, surge, unavailable] = /maxSurge: (\d) and maxUnavailable: (\d)/.exec(remedy ?? '') ?? []
        const filled = layout.map((zone) => zone || 'o')
        const fixed = remedy?.includes(`capacity of workers to ${filled.join('').length}`) ? filled : layout

        expect(emptyZoneVerdict(fleetOf(fixed, limits(Number(surge), Number(unavailable))), {}), `${layout}`).toEqual(
          [],
        )
      }
  })
})

describe('the surge of a scale set with zones', () => {
  it.each<[Layout, PoolLimits, number]>([
    [SINGLES, limits(1, 1), 0],
    [old(2, 1, 1), limits(1, 1), 0],
    [old(2, 2, 1), limits(2, 1), 1],
    [old(1, 2, 3), limits(2, 1), 1],
    [old(2, 2, 2), { maxSurge: { percent: 50 } }, 1],
    [['no', 'no', 'no'], limits(3, 0), 1],
    [old(3, 3, 3), limits(9, 0), 3],
    [old(0, 10, 10), { maxSurge: { percent: 10 } }, 2],
    [SINGLES, limits(3, 0), 1],
    [['s', 's', 'o'], limits(3, 1), 2],
  ])('%j with %j is %i', (layout, asked, surge) => {
    expect(replacePoolNow(fleetOf(layout, asked), START_POSITION, 'worker').bounds.surge).toBe(surge)
  })

  it.each([0, 3])('stays 0 if the operator sets maxUnavailable to %i during the rollout', (count) => {
    const position = { ...START_POSITION, maxUnavailable: { worker: { count } } }

    expect(replacePoolNow(fleetOf(SINGLES, limits(1, 1)), position, 'worker').bounds.surge).toBe(0)
  })

  it('follows the smallest scale set of a pool, even if another one has a spare', () => {
    const large = fleetOf(['nooo', 'ooo', 'ooo'], limits(2, 1), 9)
    const small = membersOf(SINGLES, 'small')

    expect(replace.choose(small, { ...large, members: [...large.members, ...small] }, START_POSITION, 0)).toMatchObject(
      [{ surge: false }],
    )
  })

  it('shows in the plan, where a replacement first fills the empty zone', () => {
    const { members, pools } = fleetOf(old(1, 2, 0), limits(1, 1))
    const facts = someFacts(members, { pools })

    const { groups, notes } = planRollout(facts, START_POSITION)

    expect(groups.flatMap(({ works }) => works.map(({ member }) => member.machine.group?.zone))).toEqual([
      'z2',
      'z2',
      'z1',
    ])
    expect(notes.map(sayFinding)).toEqual([
      'pool worker: noderoll uses maxSurge 0 instead of 1, because more spares could leave a zone without a node',
    ])
    expect(describeChange(facts, groups).pools).toMatchObject([{ atOnce: 1, hasNoSpares: true }])
    expect(poolsWithSpares(facts).size).toBe(0)
  })
})

describe('the check for empty zones', () => {
  it.each<[Layout, PoolLimits, Spec, string]>([
    [
      SINGLES,
      {},
      {},
      'the replacement of scale set workers could leave a zone without a node (at risk: z1, z2, z3). Azure chooses the zone of a spare, and the limits do not let noderoll delete an old instance first. To keep each zone, set maxSurge: 0 and maxUnavailable: 1 in pools.worker',
    ],
    [SINGLES, { minAvailable: { count: 3 } }, {}, 'in pools.worker, and remove its minAvailable'],
    [SINGLES, { maxUnavailable: { percent: 10 } }, { workerLimit: { percent: 10 } }, 'use --max-unavailable 1'],
    [old(1, 1, 0), limits(0, 1), {}, 'empty zone instead (z3). To keep each zone, raise the capacity of workers to 3'],
  ])('explains the risk of %j with %j', (layout, asked, spec, text) => {
    expect(emptyZoneVerdict(fleetOf(layout, asked), spec).map(sayFinding)).toEqual([expect.stringContaining(text)])
  })

  const gap = membersOf(['', 'no', 'o'])
  const begun = (z1?: number): Change => ({
    ...newChange('worker', 'settings', ''),
    groups: ['workers'],
    ...(z1 !== undefined && { zoneNodes: { workers: { z1 } } }),
  })
  const onlyFirst = (others: Partial<Member>): Member[] =>
    membersOf(old(2, 1, 1)).map((one) => (nameOf(one).endsWith('z1-0o') ? one : { ...one, ...others }))
  const withoutZone = several(3, aWorker, 'w', {
    machine: { group: inGroup({ zones: ['z1', 'z2'], behind: [OLD_IMAGE] }) },
  })

  it.each<[string, Member[], Change[], Spec, string[]]>([
    ['a retry with its own gap', gap, [begun(1)], {}, ['warning']],
    ['a retry with the gap of an older version', gap, [begun()], {}, ['warning']],
    ['a retry with a zone that was empty before', gap, [begun(0)], {}, ['refusal']],
    ['a change that was only stored', gap, [{ ...begun(), before: keysOf(gap) }], {}, ['refusal']],
    ['a retry that would make the first gap', membersOf(['n', 'o', 'o']), [begun(1)], {}, ['refusal']],
    ['an undo with a gap', gap, [], { job: { undo: 'last' } }, ['warning']],
    ['an undo that would make the first gap', membersOf(SINGLES), [], { job: { undo: 'last' } }, ['refusal']],
    ['an automatic undo', membersOf(SINGLES), [], { job: { undo: 'own' } }, ['warning']],
    ['a rollout of another pool', gap, [], { only: ['other'] }, []],
    ['a selected node whose zone keeps another', onlyFirst({ isUnselected: true }), [], {}, []],
    ['skipped nodes in each zone', onlyFirst({ whySkipped: 'skipNodes' }), [], {}, []],
    ['nodes that only wait for a proof', onlyFirst({ isUnselected: true, isDeferred: true }), [], {}, ['refusal']],
    ['a change in place', gap.map((one) => ({ ...one, need: { ...one.need, strategy: 'reimage' } })), [], {}, []],
    ['instances that are older than the zones', withoutZone, [], {}, []],
  ])('VMSS-15 judges %s', (_, members, changes, spec, levels) => {
    const { pools } = fleetOf([], {})

    expect(emptyZoneVerdict({ pools, members, changes }, spec).map(({ level }) => level)).toEqual(levels)
  })
})
