import { expect, it } from 'vitest'
import { beforeOf } from '../../../src/core/marks/before-drain.ts'

const offer = { taints: [], resources: { 'nvidia.com/gpu': 1 } }
const MARK = { bootId: 'old', offer, cordonedAt: 'Monday' }
const ON_TRIAL = { bootId: 'old', offer, isOnTrial: true }

it.each([
  ['under its own cordon', MARK, { unschedulable: true, cordonedAt: 'Monday' }, MARK],
  ['before Kubernetes has added the taint', MARK, { unschedulable: true }, MARK],
  ['after kubectl uncordon', MARK, { unschedulable: false }, undefined],
  ['under a later cordon', MARK, { unschedulable: true, cordonedAt: 'Friday' }, undefined],
  ['during its trial', ON_TRIAL, { unschedulable: false }, ON_TRIAL],
  ['after a crash in its trial, and kubectl cordon', ON_TRIAL, { unschedulable: true }, { bootId: 'new', offer }],
])('the mark of a drained node %s', (_, beforeDrain, state, expected) => {
  expect(beforeOf({ bootId: 'new', beforeDrain, ...state } as never)).toEqual(expected)
})
