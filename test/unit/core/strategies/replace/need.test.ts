import { describe, expect, it } from 'vitest'
import type { RolloutFacts } from '../../../../../src/core/choice/work.ts'
import type { RunningNode } from '../../../../../src/core/model/batch.ts'
import type { Machine } from '../../../../../src/core/model/machine.ts'
import type { Member } from '../../../../../src/core/model/member.ts'
import { aPool, aWorker, CORDONED_BY_US, inGroup, OLD_IMAGE, several, someFacts } from '../../../../support/builders.ts'
import { next, skips } from '../../choice/next-batch-words.ts'

const OLD: Partial<Machine> = { group: inGroup({ behind: [OLD_IMAGE] }) }
const STOPPED = { machine: { ...OLD, power: 'stopped' as const } }

function factsOf(members: readonly Member[], overrides: Partial<RolloutFacts> = {}): RolloutFacts {
  const limits = { maxSurge: { count: 0 }, maxUnavailable: { count: 2 } }
  return someFacts(members, { pools: [aPool('worker', { limits })], ...overrides })
}

describe('the choice of the next old machine', () => {
  it.each<[string, Member, boolean, string]>([
    ['contains a stopped machine', aWorker('w', { ...STOPPED, node: null }), true, 'w roll'],
    ['contains no stopped machine if startStopped is false', aWorker('w', { ...STOPPED, node: null }), false, 'done'],
    [
      'contains a machine that an earlier rollout left cordoned and that is stopped now',
      aWorker('w', { ...STOPPED, node: { unschedulable: true, marks: CORDONED_BY_US } }),
      false,
      'w roll',
    ],
    [
      'waits while another client deletes a machine',
      aWorker('w', { machine: { ...OLD, operation: 'deleting' } }),
      true,
      'waits: the provider is deleting machine w',
    ],
  ])('VMSS-01 %s', (_, member, startStopped, expected) => {
    expect(next(factsOf([member], { startStopped }))).toBe(expected)
  })

  it('VMSS-01 names a stopped machine that noderoll does not replace', () => {
    const facts = factsOf([aWorker('w', STOPPED)], { startStopped: false })
    expect(skips(facts)).toEqual(['w: its machine is stopped, and startStopped is false'])
  })

  it('VMSS-03 uses a free slot although the first machine in progress is already deleted', () => {
    const running: RunningNode[] = [
      { machineId: 'deleted', node: 'w-0', pool: 'worker', surge: false, isDraining: false },
    ]
    expect(next(factsOf(several(5, aWorker, 'w', { machine: OLD }), { running }))).toBe('w-1 roll')
  })
})
