import { describe, expect, it } from 'vitest'
import { secondsUntilNextChoice } from '../../../../src/core/choice/free-slots.ts'
import { afterDrain, afterNode, ONE_SLOT, roundsOf } from '../../../../src/core/choice/slow-start.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import { lacksRoom } from '../../../../src/core/workloads/new-pods.ts'

const EMPTY = { hasRunPods: false, withoutRoom: [] }
const GOOD = { hasRunPods: true, withoutRoom: [] }
const FULL = { hasRunPods: true, withoutRoom: ['shop/web-1'] }

describe('slow start', () => {
  it.each([
    ['adds three slots for each node once a changed node has run pods', [EMPTY, GOOD, GOOD, GOOD], [1, 4, 16, 64]],
    ['does not jump after many empty nodes', [EMPTY, EMPTY, EMPTY, GOOD], [1, 1, 1, 4]],
    ['needs the pods only once', [GOOD, EMPTY], [4, 16]],
    ['stays at one node in a full pool', [FULL, FULL], [1, 1]],
    ['halves without room, and grows with it', [GOOD, FULL, GOOD], [4, 2, 8]],
  ])('CKS-32 %s', (_name, rounds, expected) => {
    let pace = ONE_SLOT
    const slots = rounds.map((trial) => {
      const nodes = Array.from({ length: pace.slots })
      for (const _ of nodes) pace = afterDrain(pace, trial, nodes.length)
      for (const _ of nodes) pace = afterNode(pace, trial)
      return pace.slots
    })
    expect(slots).toEqual(expected)
  })

  it.each([
    [100, 10, undefined, 10],
    [96, 10, 0, 12],
    [3, 10, 0, 3],
    [12, 10, 3, 2],
    [5_000, 1, 0, 5_000],
    [0, 10, 0, 0],
  ])('estimates %i nodes with the limit %i, after %s others, as %i rounds', (nodes, limit, after, rounds) => {
    expect(roundsOf(nodes, limit, after)).toBe(rounds)
  })

  it.each([
    ['1 node(s) were unschedulable, 2 Insufficient cpu', true],
    ['1 Too many pods, 2 node(s) were unschedulable', true],
    ['1 node(s) were unschedulable, 2 node(s) had volume node affinity conflict', false],
    ["1 node(s) were unschedulable, 2 node(s) didn't match pod anti-affinity rules", false],
  ])('takes "%s" for a lack of room: %s', (why, expected) => {
    expect(lacksRoom({ whyNotReady: `Unschedulable: 0/3 nodes are available: ${why}` } as PodRecord)).toBe(expected)
  })
})

describe('a slot that workloads keep free', () => {
  it.each([
    [undefined, 15],
    [3_600, 15],
    [100, 5],
    [0, 1],
  ])('is checked again, if a node takes %s s, after %i s', (nodeSeconds, pause) => {
    expect(secondsUntilNextChoice(0, nodeSeconds)).toBe(pause)
  })

  it('costs fewer than 40 choices in an hour', () => {
    const pauses = Array.from({ length: 39 }, (_, inVain) => secondsUntilNextChoice(inVain, 0))
    expect(pauses.reduce((sum, one) => sum + one)).toBeGreaterThan(3_600)
  })
})
