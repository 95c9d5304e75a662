import { expect, it } from 'vitest'
import { hasUpdateAdvanced } from '../../../../src/core/drain/update-progress.ts'
import { type Pod, podsOf, RESTARTED, starts, V2 } from '../workloads/situations.ts'

const STARTING = starts('new-1', V2)
const DUE = starts('drained', V2)

it.each<[string, Pod[], Pod[], boolean]>([
  ['a new pod has got Ready', [{}, STARTING], [{}, V2], true],
  ['the last old pod has been replaced', [{}, V2], [V2, V2], true],
  ['a rollback has replaced a pod', [{}, STARTING], [{}, {}], true],
  ['a pod has followed the one on the drained node', [{}, DUE], [V2, V2], true],
  ['only the pod on the drained node has got Ready', [{}, DUE], [STARTING, V2], false],
  ['the new pod still starts', [{}, STARTING], [{}, STARTING], false],
  ['the new pod is Ready after a crash', [{}, STARTING], [{}, { ...RESTARTED, ...V2 }], false],
  ['a pod has healed without an update', [V2, STARTING], [V2, V2], false],
  ['only a finished pod is old', [{ phase: 'Failed' }, STARTING], [V2], false],
])('tells whether an update has advanced if %s', (_, earlier, now, hasAdvanced) => {
  const pods = podsOf(earlier)
  const due = pods.filter(({ nodeName }) => nodeName === 'drained')

  expect(hasUpdateAdvanced({ pods, due }, podsOf(now))).toBe(hasAdvanced)
})
