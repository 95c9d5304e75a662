import { describe, expect, it } from 'vitest'
import { type Member, nameOf } from '../../../../../src/core/model/member.ts'
import type { GroupRecord } from '../../../../../src/core/model/record.ts'
import { surplusOf } from '../../../../../src/core/strategies/replace/surplus.ts'
import { aWorker, several } from '../../../../support/builders.ts'
import { CORDONED, NOT_READY } from './replace-pools.ts'

const OLD = several(3, aWorker, 'w')
const NEW = several(2, aWorker, 'new')
const RECORD: GroupRecord = {
  ...{ wanted: 3, capacity: 3, writes: [], removing: [] },
  machines: OLD.map(({ machine }) => machine.id),
}

describe('the surplus machines at the end of a rollout', () => {
  it.each<[string, Member[], Partial<GroupRecord>, string[]]>([
    ['none', OLD, {}, []],
    ['none, because the new machines have replaced old ones', [...OLD.slice(2), ...NEW], {}, []],
    ['the newest machine', [...OLD.slice(1), ...NEW], {}, ['new-2']],
    [
      'a machine whose node never became Ready',
      [...OLD, aWorker('new-1', NOT_READY), aWorker('new-2')],
      { wanted: 4 },
      ['new-1'],
    ],
    ['all new machines', [...OLD, ...NEW], {}, ['new-2', 'new-1']],
  ])('VMSS-08 are removed: %s', (_, members, record, expected) => {
    const { remove, left } = surplusOf({ ...RECORD, ...record }, members)
    expect(remove.map(nameOf)).toEqual(expected)
    expect(left).toBeNull()
  })

  it.each<[string, Member[], Partial<GroupRecord>, string]>([
    [
      'machines that existed before',
      OLD,
      { wanted: 2 },
      'the group has 1 more machine than the 2 that it needs, because noderoll deletes no machine that existed before the rollout',
    ],
    [
      'the replacement of a node that stays cordoned',
      [...OLD.slice(0, 2), aWorker('w-3', CORDONED), ...NEW.slice(0, 1)],
      {},
      'the group has 1 more machine than the 3 that it needs, because these nodes stay cordoned: w-3',
    ],
  ])('VMSS-08 stay, and are named with the reason: %s', (_, members, record, left) => {
    expect(surplusOf({ ...RECORD, ...record }, members)).toEqual({ remove: [], left })
  })
})
