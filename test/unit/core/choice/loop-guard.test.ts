import { describe, expect, it } from 'vitest'
import { NO_TURNS, type TurnKind, whyNoProgress, withTurn } from '../../../../src/core/choice/loop-guard.ts'
import type { BatchNode, How } from '../../../../src/core/model/batch.ts'

/** Returns how many turns the guard allows in a pool of this size. */
function allowed(how: How, kind: TurnKind, size: number, idOf: (turn: number) => number): number {
  let turns = NO_TURNS
  for (let turn = 0; turn < 100_000; turn++) {
    const node = { node: 'w', machineId: `m-${idOf(turn)}`, pool: 'worker', how, why: 'old' } as BatchNode
    if (whyNoProgress(turns, node) !== null) return turn
    turns = withTurn(turns, kind, node, size)
  }
  return Number.POSITIVE_INFINITY
}

describe('the guard against endless rollouts', () => {
  it.each<[string, How, TurnKind, number, (turn: number) => number, number]>([
    ['one machine that is changed back', 'roll', 'change', 100, () => 0, 2],
    ['two machines that are stopped in turn', 'start', 'start', 100, (turn) => turn % 2, 6],
    ['a machine that is chosen, but never changed', 'roll', 'none', 100, () => 0, 20],
    ['new machines that are always out of date', 'roll', 'change', 3, (turn) => turn, 6],
    ['a loop over more machines than it remembers', 'roll', 'change', 500, (turn) => turn % 500, 1000],
  ])('CKS-22 ends %s', (_, how, kind, size, idOf, expected) => {
    expect(allowed(how, kind, size, idOf)).toBe(expected)
  })
})
