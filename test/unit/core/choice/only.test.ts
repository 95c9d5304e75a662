import { describe, expect, it } from 'vitest'
import { nextBatch } from '../../../../src/core/choice/next-batch.ts'
import { planRollout } from '../../../../src/core/choice/plan.ts'
import { START_POSITION } from '../../../../src/core/model/batch.ts'
import { type Member, nameOf } from '../../../../src/core/model/member.ts'
import { NO_SETTINGS } from '../../../../src/core/model/pool.ts'
import { holdups } from '../../../../src/core/safety/preflight.ts'
import {
  ACTED,
  aControl,
  anEtcd,
  aWorker,
  CORDONED_BY_US,
  QUARANTINE,
  several,
  someFacts,
} from '../../../support/builders.ts'
import { cordonedByUs, next, skips, stopped, takenDown, upToDate } from './next-batch-words.ts'

describe('a rollout of the control pool only', () => {
  const controls = several(3, aControl, 'cp', upToDate)
  const only = ['control']
  const quarantined = { unschedulable: true, marks: { ...CORDONED_BY_US, quarantine: QUARANTINE } }

  it.each<[string, Member, string, string[]]>([
    ['a worker that differs from its settings is not rolled', aWorker('w-1'), 'done', []],
    ['a worker that an earlier rollout stopped is started', aWorker('w-1', takenDown), 'recovery w-1 start', []],
    [
      'a worker that an earlier rollout cordoned returns to service',
      aWorker('w-1', cordonedByUs),
      'recovery w-1 return',
      [],
    ],
    [
      'a worker that an earlier rollout was about to stop is restarted, because the stop may still come',
      aWorker('w-1', { node: { unschedulable: true, marks: ACTED } }),
      'recovery w-1 roll',
      [],
    ],
    [
      'a worker that another client stopped stays off',
      aWorker('w-1', stopped()),
      'done',
      ['w-1: its machine is stopped, and this rollout does not include pool worker'],
    ],
    [
      'an etcd machine that is off is started, because its missing Node cannot show who stopped it',
      anEtcd('e-1', stopped()),
      'recovery e-1 start',
      [],
    ],
    ['a worker in quarantine stays there', aWorker('w-1', { node: quarantined }), 'done', []],
    [
      'a working node with an operation in progress delays nothing',
      aWorker('w-1', { machine: { operation: 'snapshot' } }),
      'done',
      [],
    ],
  ])('CKS-29 %s', (_, member, expected, skipped) => {
    const facts = someFacts([...controls, member], { only })

    expect(next(facts)).toBe(expected)
    expect(skips(facts)).toEqual(skipped)
  })

  it.each([
    ['started', takenDown],
    ['restarted', { node: { unschedulable: true, marks: ACTED } }],
  ])('CKS-29 does not change the size of a worker that is %s', (_, overrides) => {
    const answer = nextBatch(someFacts([...controls, aWorker('w-1', overrides)], { only }), START_POSITION)

    expect(answer.kind === 'batch' && answer.batch.nodes[0]?.wants).toEqual(NO_SETTINGS)
  })

  it('CKS-29 plans only control nodes, and still counts outdated workers', () => {
    const members = [...several(3, aControl, 'cp'), ...several(9, aWorker, 'w')]
    const facts = someFacts(members, { only })

    const { groups } = planRollout(facts, START_POSITION)

    expect(groups.map(({ works }) => works.map(({ member }) => nameOf(member)))).toEqual([['cp-1', 'cp-2', 'cp-3']])
    expect(nextBatch(facts, START_POSITION).view.counts).toMatchObject([
      { pool: 'control', outOfDate: 3 },
      { pool: 'worker', outOfDate: 9, rolled: false },
    ])
  })

  it('CKS-29 is not blocked by a worker that another client stopped', () => {
    const members = [...several(3, aControl, 'cp'), aWorker('w-1'), aWorker('w-2', stopped())]
    const answer = nextBatch(someFacts(members, { only: ['worker'] }), START_POSITION)
    const batch = nextBatch(someFacts(members, { only }), START_POSITION)
    if (batch.kind !== 'batch') throw new Error('there is a control node to roll')
    const facts = { members, outsiders: [], apiServers: {} }
    const options = { tolerateUnready: 0, startStopped: true }

    expect(answer.kind === 'batch' && answer.batch.nodes[0]?.node).toBe('w-2')
    expect(holdups(batch.batch, facts, { ...options, only })).not.toContain('the machine of w-2 is stopped')
    expect(holdups(batch.batch, facts, options)).toContain('the machine of w-2 is stopped')
  })
})
