import { expect, it } from 'vitest'
import { sayCauseAfter } from '../../../src/core/text/sentences.ts'

it.each([
  ['the quota is used up.', ' for the same reason'],
  ['the disk is locked', ': the disk is locked'],
])('after a failure for the quota, gives the cause "%s" only if it is new', (cause, said) => {
  expect(sayCauseAfter('could not start w-1: the quota is used up', cause)).toBe(said)
})
