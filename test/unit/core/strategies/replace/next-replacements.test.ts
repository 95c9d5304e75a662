import { describe, expect, it } from 'vitest'
import { nameOf } from '../../../../../src/core/model/member.ts'
import { nextReplacements } from '../../../../../src/core/strategies/replace/next-replacements.ts'
import { aWorker, several } from '../../../../support/builders.ts'
import { aReplacePool, CORDONED, NOT_READY } from './replace-pools.ts'

const W = several(5, aWorker, 'w')
const NEW = several(5, aWorker, 'new')
const broken = (name: string) => aWorker(name, NOT_READY)

describe('the next old machines to replace', () => {
  it.each<[string, Parameters<typeof aReplacePool>[0], string[]]>([
    ['one for each place in maxSurge', { old: W, surge: 2 }, ['add, w-1', 'add, w-2']],
    ['one for each place in maxUnavailable', { old: W, unavailable: 2 }, ['w-1', 'w-2']],
    ['both limits together', { old: W, surge: 1, unavailable: 1 }, ['add, w-1', 'w-2']],
    ['no old machines are left', { old: [], others: NEW, surge: 1 }, []],
    ['all places are taken', { old: W.slice(1), surging: W.slice(0, 1), surge: 1 }, []],
    [
      'a machine is replaced, so its place is free',
      { old: W.slice(2), surging: W.slice(1, 2), others: NEW.slice(0, 2), surge: 2, wanted: 5 },
      ['add, w-3'],
    ],
    [
      'a deleted machine keeps its place until a new node is Ready',
      { old: W.slice(1), deleted: 1, unavailable: 1, wanted: 5 },
      [],
    ],
    [
      'a broken node goes first, and needs no additional machine',
      { old: [...W.slice(0, 4), broken('w-5')], surge: 2 },
      ['w-5', 'add, w-1'],
    ],
    [
      'a machine without a Node goes first',
      { old: [...W.slice(0, 4), aWorker('w-5', { node: null })], surge: 1 },
      ['w-5'],
    ],
    [
      'if all nodes look broken, still only one for each place',
      { old: W.map((_, index) => broken(`w-${index}`)), surge: 1 },
      ['w-0'],
    ],
    [
      'two spare nodes exist already, so two nodes can leave',
      { old: W, others: NEW.slice(0, 2), surge: 1, wanted: 5 },
      ['add, w-1', 'add, w-2'],
    ],
    [
      'a spare node exists already, although maxSurge is 0',
      { old: W, others: NEW.slice(0, 1), unavailable: 1, wanted: 5 },
      ['add, w-1', 'w-2'],
    ],
    [
      'an up-to-date node is not Ready, so no other node may leave',
      { old: W.slice(1), others: [broken('new-1')], unavailable: 1 },
      [],
    ],
    [
      'another client has added machines that are not Ready yet, so only a surge is possible',
      { old: W, surge: 1, unavailable: 1, wanted: 8 },
      ['add, w-1'],
    ],
  ])('VMSS-02, VMSS-03 fill every free place: %s', (_, situation, expected) => {
    const next = nextReplacements(aReplacePool(situation))
    expect(next.map(({ member, surge }) => `${surge ? 'add, ' : ''}${nameOf(member)}`)).toEqual(expected)
  })

  it('CKS-09 are at most 50 at the same time', () => {
    const pool = aReplacePool({ old: several(60, aWorker, 'w'), surging: [aWorker('x', CORDONED)], surge: 60 })
    expect(nextReplacements(pool)).toHaveLength(49)
  })
})
