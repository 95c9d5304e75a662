import { expect, it } from 'vitest'
import { overdueVerification } from '../../../../src/core/choice/overdue-verification.ts'
import type { NodeStep } from '../../../../src/core/model/progress.ts'

const TIMES = { quick: { nodes: 2, seconds: 200 }, slow: { nodes: 1, seconds: 1_000 } }

it.each<[string, string, NodeStep, number, boolean]>([
  ['a verification as long as a whole node', 'quick', 'verify', 100, false],
  ['a longer verification', 'quick', 'verify', 101, true],
  ['a long drain', 'quick', 'drain', 900, false],
  ['a long verification in a slow pool', 'slow', 'verify', 900, false],
  ['five minutes in a pool without a finished node', 'other', 'verify', 300, false],
  ['more than that', 'other', 'verify', 301, true],
])('%s', (_, pool, step, seconds, isOverdue) => {
  const node = { node: 'w-1', pool, step, since: new Date(0).toISOString(), waitsFor: [] }

  expect(overdueVerification([node], new Map(), TIMES, seconds * 1000)).toBe(isOverdue ? 'w-1' : undefined)
})

it.each<[string, NodeStep, number, string | undefined]>([
  ['a new machine that joins in the usual time', 'addMachine', 100, undefined],
  ['one that takes longer, although the wait of this old node has just begun', 'addMachine', 101, 'new-1'],
  ['one for which no old node waits', 'drain', 900, undefined],
])('%s', (_, step, seconds, overdue) => {
  const node = { node: 'w-1', pool: 'quick', step, since: new Date(seconds * 1000).toISOString(), waitsFor: [] }

  expect(overdueVerification([node], new Map([['new-1', 0]]), TIMES, seconds * 1000)).toBe(overdue)
})
