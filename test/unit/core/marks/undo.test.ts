import { describe, expect, it } from 'vitest'
import { type Undo, undo, undoMachine } from '../../../../src/core/marks/undo.ts'
import type { Baseline, How } from '../../../../src/core/model/batch.ts'
import type { Machine } from '../../../../src/core/model/machine.ts'
import { type Marks, NO_MARKS } from '../../../../src/core/model/marks.ts'
import {
  ACTED,
  ACTING,
  aJob,
  aMachine,
  aNode,
  anAttempt,
  CORDONED_BY_OTHERS,
  CORDONED_BY_US,
  FAILURE,
  QUARANTINE,
  someMarks,
} from '../../../support/builders.ts'
import { changed } from './changed.ts'

const ADDED = { labels: {}, annotations: {} }
const OF_ANOTHER = someMarks({ bootId: 'b1', attempt: anAttempt({ token: 'token-2' }) })

describe('undoing a batch', () => {
  it.each<[string, Marks, Partial<Baseline>, boolean]>([
    ['K1 noderoll cordoned it', CORDONED_BY_US, {}, false],
    ['B14 another client had cordoned it', CORDONED_BY_OTHERS, {}, true],
    ['K1 another client removed all marks except the boot id', someMarks({ bootId: 'b1' }), { added: ADDED }, false],
  ])('restores a node: %s', (_, marks, baseline, staysCordoned) => {
    const node = aNode('w-1', { unschedulable: true, marks })

    const { kind, change } = undo(node, aJob({}, baseline))

    expect(kind).toBe('restored')
    expect(changed(node, change ?? {})).toEqual(aNode('w-1', { unschedulable: staysCordoned }))
  })

  it.each<[string, Marks, Partial<Baseline>, Undo['kind']]>([
    ['noderoll has not written to it', NO_MARKS, {}, 'restored'],
    ['K2 the change of its machine has begun', ACTED, {}, 'acted'],
    ['CKS-23 it belongs to another rollout', OF_ANOTHER, {}, 'left'],
    ['K1 an earlier rollout had marked it', CORDONED_BY_US, { foundMarked: true }, 'left'],
    [
      'K1 an earlier rollout had marked it, as its annotation shows',
      someMarks({ attempt: anAttempt({ foundMarked: true }) }),
      {},
      'left',
    ],
    ['K1 an earlier rollout failed on it', { ...CORDONED_BY_US, failure: FAILURE }, {}, 'left'],
    [
      'K1 an earlier rollout began to change it',
      { ...CORDONED_BY_US, acting: { ...ACTING, token: 'token-0' } as Marks['acting'] },
      {},
      'left',
    ],
    ['K1 it was in quarantine', { ...CORDONED_BY_US, quarantine: QUARANTINE }, {}, 'quarantined'],
    [
      'only the boot id annotation is left, and an earlier rollout had marked it',
      someMarks({ bootId: 'b1' }),
      { foundMarked: true, added: ADDED },
      'left',
    ],
  ])('does not change a node: %s', (_, marks, baseline, kind) => {
    const node = aNode('w-1', { unschedulable: true, marks })

    expect(undo(node, aJob({}, baseline))).toMatchObject({ kind, change: null })
  })

  it.each<[string, Partial<Machine> | null, How, Undo['kind']]>([
    ['its machine runs as before', {}, 'roll', 'restored'],
    ['its machine was already stopped before the batch', { power: 'stopped' }, 'start', 'restored'],
    ['K2 its machine was stopped by the batch', { power: 'stopped' }, 'roll', 'acted'],
    ['K2 its machine has another size', { offering: 'large' }, 'roll', 'acted'],
    ['K2 its machine has an operation in progress', { operation: 'resize' }, 'roll', 'acted'],
    ['its machine was deleted', null, 'roll', 'left'],
  ])('decides by the machine if the Node is missing: %s', (_, machine, how, kind) => {
    const found = machine === null ? null : aMachine('w-1', machine)

    expect(undoMachine(found, aJob({ how }).node).kind).toBe(kind)
  })
})
