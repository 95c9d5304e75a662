import { expect, it } from 'vitest'
import type { Marks } from '../../../../src/core/model/marks.ts'
import { task } from '../../../../src/core/strategies/task.ts'
import { anAttempt, aWorker, someMarks } from '../../../support/builders.ts'

it.each([
  ['stays cordoned while it is not selected', 'task', false, false, 'leave'],
  ['gets the task again when it is selected', 'task', true, true, 'roll'],
  ['returns if its check finds nothing to do', 'task', true, false, 'return'],
  ['returns if only its verification had failed', 'verify', false, false, 'return'],
])('a failed host of a closed task %s', (_name, step, rolled, differs, expected) => {
  const marks = someMarks({ attempt: anAttempt(), failure: { step } as Marks['failure'] })

  const found = task.recoveryOf(aWorker('w-1', { node: { marks } }), { rolled, differs, startStopped: true })

  expect(found.kind === 'do' ? found.how : found.kind).toBe(expected)
})
