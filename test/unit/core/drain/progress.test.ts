import { expect, it } from 'vitest'
import { type Figures, newRecords, standInsFor } from '../../../../src/core/drain/progress.ts'
import { ListedPods } from '../../../../src/core/workloads/pod-lookup.ts'
import { AROUND, LOOPS, on, type Pod, podsOf, starts, V2 } from '../workloads/situations.ts'

const STARTING = starts('new-1', V2)
const OWN = { controller: { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' } }

function figuresOf(some: Pod[]): Figures {
  const pods = podsOf([on('drained'), ...some].map((pod) => ({ ...pod, ...OWN })))
  return standInsFor(pods.slice(0, 1), new ListedPods(pods), new Set(['drained']), AROUND)
}

it.each<[string, Pod[][], boolean]>([
  ['a successor has got Ready', [[STARTING], [V2]], true],
  [
    'an update has replaced a pod',
    [
      [{}, V2],
      [V2, V2],
    ],
    true,
  ],
  [
    'a rollback has replaced a pod',
    [
      [{}, V2],
      [{}, {}],
    ],
    true,
  ],
  ['only a pod on a cordoned node has got Ready', [[starts('drained')], [on('drained')]], false],
  ['the new pod still starts', [[STARTING], [STARTING]], false],
  ['the new pod is Ready in a crash loop', [[STARTING], [{ ...LOOPS, ready: true }]], false],
  ['a pod is Ready for the second time', [[STARTING], [V2], [STARTING], [V2]], false],
])('tells whether a workload has advanced if %s', (_, looks, hasAdvanced) => {
  const figures = looks.map(figuresOf)
  const records = figures.slice(0, -1).reduce((best, next) => newRecords(best, next) ?? best)

  expect(newRecords(records, figures.at(-1) ?? records) !== null).toBe(hasAdvanced)
})
