import { describe, expect, it } from 'vitest'
import { USUAL_NODE_SECONDS } from '../../../../src/core/choice/node-times.ts'
import { expectedSeconds, type Plan, planRollout } from '../../../../src/core/choice/plan.ts'
import { sayFinding } from '../../../../src/core/findings/finding.ts'
import { START_POSITION } from '../../../../src/core/model/batch.ts'
import { nameOf } from '../../../../src/core/model/member.ts'
import { aControl, anEtcd, aPool, aWorker, LARGE, several, someFacts } from '../../../support/builders.ts'

const stopped = { machine: { power: 'stopped' as const } }

/** Describes each group of a plan, such as `worker x2: w-1, w-2`. */
function groupsOf({ groups }: Plan): string[] {
  return groups.map(
    ({ pool, recovery, atOnce, works }) =>
      `${recovery ? 'recovery ' : ''}${pool} x${atOnce}: ${works.map(({ member }) => nameOf(member)).join(', ')}`,
  )
}

describe('the plan of a rollout', () => {
  it('CKS-08, CKS-11 starts with recovery, then etcd, control and each worker pool', () => {
    const members = [
      ...several(3, aWorker, 'a', { pool: 'a' }),
      ...several(3, aWorker, 'b', { pool: 'b' }),
      aWorker('b-4', { pool: 'b', ...stopped }),
      ...several(3, aControl, 'cp'),
      ...several(3, anEtcd, 'e'),
    ]
    const pools = [
      aPool('b', { settings: LARGE, maxUnavailable: { count: 2 } }),
      aPool('a', { settings: LARGE }),
      aPool('control', { settings: LARGE }),
      aPool('etcd', { settings: LARGE }),
    ]

    expect(groupsOf(planRollout(someFacts(members, { pools }), START_POSITION))).toEqual([
      'recovery b x50: b-4',
      'etcd x1: e-1, e-2, e-3',
      'control x1: cp-1, cp-2, cp-3',
      'b x2: b-1, b-2, b-3',
      'a x1: a-1, a-2, a-3',
    ])
  })

  it('CKS-22 is empty if every machine is up to date', () => {
    const plan = planRollout(someFacts([aWorker('w-1', { machine: { offering: 'large' } })]), START_POSITION)

    expect(plan).toEqual({ groups: [], skipped: [], notes: [], waitsFor: [] })
  })

  it('CKS-09, CKS-14 reports a reduced maxUnavailable and the skipped nodes', () => {
    const members = [aControl('cp-1'), ...several(3, aWorker, 'w')]
    const pools = [
      aPool('control', { settings: LARGE }),
      aPool('worker', { settings: LARGE, maxUnavailable: { count: 5 } }),
    ]

    const plan = planRollout(someFacts(members, { pools }), START_POSITION)

    expect(plan.notes.map(sayFinding)).toEqual([
      'pool worker: noderoll uses maxUnavailable 2 instead of 5, because the pool has 3 workers',
    ])
    expect(plan.skipped.map((skip) => skip.name)).toEqual(['cp-1'])
    expect(groupsOf(plan)).toEqual(['worker x2: w-1, w-2, w-3'])
  })

  it('CKS-11 names a machine that is starting, and still includes the other nodes', () => {
    const members = [aWorker('w-1'), aWorker('w-2', { machine: { power: 'starting', offering: 'large' } })]

    const plan = planRollout(someFacts(members), START_POSITION)

    expect(plan.waitsFor).toEqual([expect.stringContaining('w-2')])
    expect(groupsOf(plan)).toEqual(['worker x1: w-1'])
  })

  it.each<[string, number, Record<string, number>, number]>([
    ['one node at a time, without a measured time', 1, {}, 4 * USUAL_NODE_SECONDS],
    ['one node at a time, with a measured time', 1, { worker: 60 }, 240],
    ['two nodes at a time', 2, { worker: 60 }, 120],
    ['at least the time for one node', 3, { worker: 60 }, 80],
  ])('CKS-06 estimates the duration: %s', (_, count, nodeSeconds, expected) => {
    const pools = [aPool('worker', { settings: LARGE, maxUnavailable: { count } })]
    const { groups } = planRollout(someFacts(several(4, aWorker, 'w'), { pools }), START_POSITION)

    expect(expectedSeconds(groups, nodeSeconds)).toBe(expected)
  })
})
