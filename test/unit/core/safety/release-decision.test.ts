import { describe, expect, it } from 'vitest'
import type { Machine } from '../../../../src/core/model/machine.ts'
import { type Marks, NO_MARKS } from '../../../../src/core/model/marks.ts'
import type { NodeRecord, Readiness } from '../../../../src/core/model/node.ts'
import { releaseDecision } from '../../../../src/core/safety/release.ts'
import {
  ACTED,
  ACTING,
  aMachine,
  aNode,
  anAttempt,
  CORDONED_BY_OTHERS,
  CORDONED_BY_US,
  FAILED,
  FAILURE,
  QUARANTINE,
  someMarks,
} from '../../../support/builders.ts'

const SIZE = { cpu: 2, memoryMiB: 4096 }
const BEFORE = { taints: [], node: SIZE, machine: SIZE }

interface ReleaseCase {
  readonly title: string
  readonly node: NodeRecord
  readonly machine: Machine | null
  readonly acting: boolean
  readonly failed: boolean
  readonly boot: 'same' | 'new' | 'unknown'
  readonly atRest: boolean
}

/** Returns every combination of noderoll's annotations, boot id, node readiness and machine state. */
function everyCase(): ReleaseCase[] {
  const machines: [string, Machine | null][] = [
    ['runs', aMachine('w')],
    ['runs, an operation in progress', aMachine('w', { operation: 'resize' })],
    ['is stopped', aMachine('w', { power: 'stopped' })],
    ['starts', aMachine('w', { power: 'starting' })],
    ['stops', aMachine('w', { power: 'stopping' })],
    ['is unknown', aMachine('w', { power: 'unknown' })],
    ['is not at the provider', null],
  ]
  const bootIds = { same: 'b1', new: 'b2', unknown: null } as const
  const readiness: Readiness[] = ['ready', 'notReady', 'unknown']
  const cordons: [string, Marks][] = [
    ['cordoned by us', CORDONED_BY_US],
    ['cordoned by others', CORDONED_BY_OTHERS],
  ]
  const cases: ReleaseCase[] = []
  for (const [cordon, marks] of cordons)
    for (const acting of [false, true])
      for (const failed of [false, true])
        for (const boot of ['same', 'new', 'unknown'] as const)
          for (const ready of readiness)
            for (const [power, machine] of machines)
              cases.push({
                title: `${cordon}, acting ${acting}, failed ${failed}, boot id ${boot}, ${ready}, machine ${power}`,
                node: aNode('w', {
                  marks: { ...marks, acting: acting ? ACTING : null, failure: failed ? FAILURE : null },
                  bootId: bootIds[boot],
                  ready,
                  unschedulable: true,
                }),
                machine,
                acting,
                failed,
                boot,
                atRest: power === 'runs',
              })
  return cases
}

describe('noderoll release', () => {
  const decide = ({ node, machine }: ReleaseCase) => releaseDecision(node, machine)
  const cameBack = ({ node, boot, failed }: ReleaseCase) => boot === 'new' && node.ready === 'ready' && !failed
  const untouched = ({ acting, failed, boot, atRest }: ReleaseCase) => !acting && !failed && boot === 'same' && atRest

  it('CKS-21 returns only nodes to service that restarted and are Ready, or were never changed', () => {
    const givenBack = everyCase().filter((one) => decide(one).kind === 'giveBack')
    const expected = everyCase().filter((one) => cameBack(one) || untouched(one))

    expect(givenBack.map(({ title }) => title)).toEqual(expected.map(({ title }) => title))
    expect([everyCase().filter(cameBack).length, everyCase().filter(untouched).length]).toEqual([28, 6])
  })

  it('CKS-21 reports a reason for each node that does not return to service', () => {
    const silent = everyCase().filter((one) => {
      const decision = decide(one)
      return decision.kind === 'nothing' || decision.why === ''
    })

    expect(silent).toEqual([])
  })

  it.each<[string, Partial<NodeRecord>, Machine | null, string]>([
    [
      'CKS-21 does not change a node without annotations of noderoll',
      { marks: NO_MARKS, unschedulable: true },
      null,
      'nothing',
    ],
    [
      'K1 returns a node to service if its machine was not changed, even if the node is not ready',
      { marks: CORDONED_BY_US, ready: 'notReady' },
      aMachine('w'),
      'giveBack: its machine was not changed',
    ],
    [
      'CKS-21 returns a restarted node to service',
      { marks: ACTED, bootId: 'b2' },
      aMachine('w'),
      'giveBack: ready after a restart',
    ],
    [
      'CKS-18, CKS-21 keeps a restarted node cordoned if it has a new taint',
      {
        marks: someMarks({ bootId: 'b1', attempt: anAttempt({ before: BEFORE }), acting: ACTING }),
        bootId: 'b2',
        taints: ['example.com/agent-not-ready:NoExecute'],
      },
      aMachine('w'),
      'leave: the taint example.com/agent-not-ready:NoExecute prevents new pods; remove the taint',
    ],
    [
      'CKS-21 returns a restarted node to service even if the provider does not list its machine',
      { marks: ACTED, bootId: 'b2' },
      null,
      'giveBack: ready after a restart',
    ],
    [
      'CKS-21 keeps a node cordoned if it has not restarted since its change began',
      { marks: ACTED },
      aMachine('w'),
      'leave: a rollout began to change its machine (stop), and the node has not restarted since',
    ],
    [
      'CKS-21 keeps a restarted node cordoned if it is not ready',
      { marks: ACTED, bootId: 'b2', ready: 'notReady' },
      aMachine('w'),
      'leave: a rollout began to change its machine (stop); the node has restarted since, but is not ready',
    ],
    [
      'K2 keeps a failed node cordoned, even if it has restarted and is ready',
      { marks: FAILED, bootId: 'b2' },
      aMachine('w'),
      'leave: the step "verify" failed: not ready',
    ],
    [
      'CKS-21 keeps a node in quarantine',
      { marks: { ...CORDONED_BY_US, quarantine: QUARANTINE } },
      aMachine('w'),
      'leave: in quarantine (since 2026-01-02T03:07:00Z): its pods did not go',
    ],
    [
      'CKS-21 keeps a node in quarantine, even if it has restarted',
      { marks: { ...CORDONED_BY_US, quarantine: QUARANTINE }, bootId: 'b2' },
      aMachine('w'),
      'leave: in quarantine (since 2026-01-02T03:07:00Z): its pods did not go',
    ],
    [
      'CKS-21 keeps a node cordoned if its annotations are unreadable',
      { marks: someMarks({ bootId: 'b1', unreadable: ['noderoll.io/attempt'] }), bootId: 'b2' },
      aMachine('w'),
      'leave: the node has annotations that noderoll cannot read (noderoll.io/attempt)',
    ],
    [
      'CKS-21 keeps a node cordoned if its machine has an operation in progress',
      { marks: CORDONED_BY_US },
      aMachine('w', { operation: 'stop' }),
      'leave: machine w has an operation in progress: stop',
    ],
    [
      'CKS-21 keeps a node cordoned if its machine is stopped',
      { marks: CORDONED_BY_US },
      aMachine('w', { power: 'stopped' }),
      'leave: its machine is stopped',
    ],
    [
      'CKS-21 keeps a node cordoned if the provider does not list its machine',
      { marks: CORDONED_BY_US },
      null,
      'leave: the provider does not list its machine',
    ],
    [
      'CKS-24 returns a node to service if its machine was off at first and has started since',
      {
        marks: someMarks({ bootId: 'none', attempt: anAttempt({ bootId: null }), acting: ACTING }),
        bootId: 'b1',
      },
      aMachine('w'),
      'giveBack: ready after a restart',
    ],
  ])('%s', (_, node, machine, expected) => {
    const decision = releaseDecision(aNode('w', node), machine)

    expect(decision.kind === 'nothing' ? 'nothing' : `${decision.kind}: ${decision.why}`).toBe(expected)
  })

  it.each([
    ['cordoned without verify.startupTaints', [], 'leave'],
    ['uncordoned if verify.startupTaints has the key of the taint', ['example.com/starting'], 'giveBack'],
  ])('CKS-21 a restarted node with a new taint is %s', (_, startupTaints, expected) => {
    const marks = someMarks({ bootId: 'b1', attempt: anAttempt({ before: BEFORE }), acting: ACTING })
    const node = aNode('w', { marks, bootId: 'b2', taints: ['example.com/starting:NoSchedule'] })

    expect(releaseDecision(node, aMachine('w'), startupTaints).kind).toBe(expected)
  })

  it.each<[string, Partial<NodeRecord>, string]>([
    ['ready with a boot id', { bootId: 'b1' }, 'giveBack'],
    ['not ready with a boot id', { bootId: 'b1', ready: 'notReady' }, 'leave'],
    ['still without a boot id', { bootId: null }, 'leave'],
  ])('CKS-21 decides about a node that was marked without a boot id and is now %s', (_, node, expected) => {
    const marks = someMarks({ bootId: 'none', attempt: anAttempt({ bootId: null }) })

    expect(releaseDecision(aNode('w', { ...node, marks }), aMachine('w')).kind).toBe(expected)
  })
})
