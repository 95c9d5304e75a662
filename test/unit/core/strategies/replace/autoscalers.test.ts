import { expect, it } from 'vitest'
import { listsOf } from '../../../../../src/core/findings/lists.ts'
import type { Member } from '../../../../../src/core/model/member.ts'
import { autoscaleVerdict, type PeakFacts, peaksOf } from '../../../../../src/core/strategies/replace/autoscalers.ts'
import { aWorker, inGroup } from '../../../../support/builders.ts'
import { withSentences } from '../../../../support/plan-sentences.ts'

function instance(name: string, isOld: boolean, strategy: Member['need']['strategy'] = 'replace'): Member {
  const member = aWorker(name, { machine: { group: inGroup({ id: 'set' }) } })
  const differences = isOld ? [{ kind: 'bootstrap', hash: 'new' } as const] : []
  return { ...member, need: { ...member.need, strategy, differences } }
}

const OLD = ['a', 'b', 'c'].map((name) => instance(name, true))
const surge = (count: number) => ({ pools: [{ name: 'worker', limits: { maxSurge: { count } } }] })

it.each<[string, Partial<PeakFacts>, number[], 'refusals' | 'warnings' | null]>([
  ['refuses a spare if the capacity is at the maximum', {}, [3], 'refusals'],
  ['refuses more spares than the maximum allows', surge(2), [4], 'refusals'],
  ['warns if only one profile is too small', {}, [10, 2], 'warnings'],
  ['accepts a maximum with room for the spare', {}, [4], null],
  ['accepts a rollout without surge', surge(0), [3], null],
  ['accepts a change in place', { members: [instance('a', true, 'reimage')] }, [3], null],
  ['accepts a scale set that is up to date', { members: [instance('a', false)] }, [3], null],
  [
    'counts no more spares than old instances',
    { ...surge(3), members: [instance('a', true), instance('b', false), instance('c', false)] },
    [4],
    null,
  ],
  [
    'does not count the spare of a failed rollout twice',
    {
      members: [...OLD, instance('d', false)],
      machineGroups: [{ id: 'set', capacity: 4 }],
      records: { set: { wanted: 3 } },
    },
    [4],
    null,
  ],
])('VMSS-07 the check of an autoscaler %s', (_, changes, maxima, expected) => {
  const facts = { pools: [{ name: 'worker' }], members: OLD, machineGroups: [{ id: 'set', capacity: 3 }], records: {} }
  const autoscalers = [
    { name: 'own', group: 'set', maxima },
    { name: 'other', group: 'other', maxima: [1] },
  ]

  const { refusals, warnings } = withSentences(
    listsOf(autoscaleVerdict(peaksOf({ ...facts, ...changes }, undefined), autoscalers)),
  )
  const verdict = { refusals, warnings }

  expect(verdict).toEqual({
    refusals: [],
    warnings: [],
    ...(expected && { [expected]: [expect.stringContaining('setting own')] }),
  })
})
