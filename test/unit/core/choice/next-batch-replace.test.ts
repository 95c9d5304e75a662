import { describe, expect, it } from 'vitest'
import { nextBatch } from '../../../../src/core/choice/next-batch.ts'
import type { RolloutFacts } from '../../../../src/core/choice/work.ts'
import { START_POSITION } from '../../../../src/core/model/batch.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import type { PoolLimits } from '../../../../src/core/model/pool.ts'
import { aPool, aWorker, inGroup, OLD_IMAGE, someFacts } from '../../../support/builders.ts'

function anOld(name: string, node = {}): Member {
  return aWorker(name, { machine: { group: inGroup({ behind: [OLD_IMAGE] }) }, node })
}

function aNew(name: string, changes: Parameters<typeof aWorker>[1] = {}): Member {
  return aWorker(name, { ...changes, machine: { group: inGroup(), ...changes.machine } })
}

/** Returns the chosen nodes, each with `surge` or `direct`. If there are none, returns the decision, such as `wait`. */
function chosen(members: readonly Member[], limits: PoolLimits, running: RolloutFacts['running'] = []): string {
  const groups = { workers: { wanted: 3, capacity: 3, writes: [], removing: [], machines: [] } }
  const facts = someFacts(members, { pools: [aPool('worker', { limits })], groups, running })
  const answer = nextBatch(facts, START_POSITION)
  if (answer.kind !== 'batch') return answer.kind
  return answer.batch.nodes.map((node) => `${node.node} ${node.surge ? 'surge' : 'direct'}`).join(', ')
}

const OLD = ['w-1', 'w-2', 'w-3'].map((name) => anOld(name))
const NONE = { count: 0 }

describe('the choice of machines to replace', () => {
  it.each<[string, readonly Member[], PoolLimits, string]>([
    ['VMSS-03 one machine with a spare by default', OLD, {}, 'w-1 surge'],
    ['VMSS-02 as many machines as maxSurge', OLD, { maxSurge: { count: 2 } }, 'w-1 surge, w-2 surge'],
    ['VMSS-02 a percentage, rounded up', OLD, { maxSurge: { percent: 34 } }, 'w-1 surge, w-2 surge'],
    ['VMSS-02 no spare', OLD, { maxSurge: NONE, maxUnavailable: { count: 1 } }, 'w-1 direct'],
    ['VMSS-02 both limits together', OLD, { maxUnavailable: { count: 1 } }, 'w-1 surge, w-2 direct'],
    ['VMSS-03 a broken machine first', [...OLD.slice(0, 2), anOld('w-3', { ready: 'notReady' })], {}, 'w-3 direct'],
    ['VMSS-01 no machine if all are new', ['w-4', 'w-5', 'w-6'].map((name) => aNew(name)), {}, 'done'],
    [
      'VMSS-02 no machine while too few new nodes are Ready',
      [anOld('w-1'), aNew('w-5'), aNew('w-6', { node: { ready: 'notReady' } })],
      { maxSurge: NONE, maxUnavailable: { count: 1 } },
      'wait',
    ],
  ])('%s', (_, members, limits, expected) => {
    expect(chosen(members, limits)).toBe(expected)
  })

  it('VMSS-03 ignores a new machine that has not joined the cluster yet', () => {
    const joining = aNew('w-4', { machine: { power: 'starting', operation: 'creating' }, node: null })
    const running = [{ machineId: 'id-w-1', node: 'w-1', pool: 'worker', isDraining: false, surge: true }]

    expect(chosen([...OLD, joining], { maxSurge: { count: 2 } }, running)).toBe('w-2 surge')
  })
})
