import { describe, expect, it } from 'vitest'
import { toBatch } from '../../../../src/core/choice/next-batch.ts'
import { planRollout } from '../../../../src/core/choice/plan.ts'
import type { RolloutFacts, Work } from '../../../../src/core/choice/work.ts'
import { sayFinding } from '../../../../src/core/findings/finding.ts'
import type { GoalFacts } from '../../../../src/core/goals/goal.ts'
import { assessJob, jobRefusals, jobWarnings } from '../../../../src/core/goals/job.ts'
import { withLimit } from '../../../../src/core/goals/selection.ts'
import { START_POSITION } from '../../../../src/core/model/batch.ts'
import type { MachineType } from '../../../../src/core/model/machine.ts'
import { type Member, nameOf } from '../../../../src/core/model/member.ts'
import { NO_SETTINGS } from '../../../../src/core/model/pool.ts'
import type { ClusterRecord, LastChange } from '../../../../src/core/model/record.ts'
import type { Job } from '../../../../src/core/model/spec.ts'
import { quorumHoldups } from '../../../../src/core/safety/preflight.ts'
import {
  aMachine,
  aNode,
  aRecord,
  aVoter,
  aWorker,
  etcdOf,
  FAILED,
  LARGE,
  onHost,
  someFacts,
  someSettings,
  withNeed,
} from '../../../support/builders.ts'

const HOLDER = 'server/default/rollout/run'
const WORKERS = ['w-1', 'w-2', 'w-3'].map((name) => aWorker(name, { node: { bootId: 'b1' } }))
const SMALL = someSettings({ offerings: ['small'] })
const BY = { rollout: 'server/default/rollout/earlier', at: '2026-01-02' }
const lastChange: LastChange = { ...BY, pools: { worker: { from: SMALL, to: LARGE } }, models: {} }

function seenBy(job: Job, members = WORKERS, stored: Partial<ClusterRecord> = {}): GoalFacts & RolloutFacts {
  const facts = {
    ...someFacts(members),
    record: { value: aRecord(stored) },
    signals: new Map(),
    changes: [],
    machineGroups: [],
    nowMs: 0,
  }
  return { ...facts, ...assessJob(facts, { job }) }
}

const worksOf = (facts: RolloutFacts): Work[] => planRollout(facts, START_POSITION).groups.flatMap(({ works }) => works)
const rolled = (facts: RolloutFacts): string[] => worksOf(facts).map(({ member }) => nameOf(member))

/** The Node has another name than its host. */
function aHost(name: string, ...roles: MachineType[]): Member[] {
  const host = { address: name, bootId: 'b1', needsDrain: false }
  return roles.map((role) =>
    withNeed({
      pool: role,
      type: role,
      machine: aMachine(name, { id: `${role}/${name}`, host: onHost({ ...host, role }) }),
      node: role === 'worker' ? aNode(`${name}.example.com`, { controlPlane: true }) : null,
    }),
  )
}

const STACKED = ['a', 'b', 'c'].flatMap((name) => aHost(name, 'etcd', 'control', 'worker'))

describe('the nodes of a job', () => {
  const failed = [...WORKERS, aWorker('w-4', { node: { bootId: 'b1', marks: FAILED } })]
  it.each<[string, Job, Member[], string[]]>([
    ['only the named nodes', { nodes: ['w-2'] }, WORKERS, ['w-2']],
    ['a skipped node does not use up the limit', { skipNodes: ['w-1'], limit: 1 }, WORKERS, ['w-2']],
    ['a failed node uses up the limit first', { limit: 1 }, failed, ['w-4']],
    ['a skipped node is not even recovered', { skipNodes: ['w-4'] }, failed, ['w-1', 'w-2', 'w-3']],
    [
      'the name of a Node selects all roles of its host',
      { nodes: ['b.example.com'] },
      STACKED,
      ['b.example.com', 'b.example.com', 'b.example.com'],
    ],
    ['a node that joins during a reboot stays', { reboot: 'always', hasBegun: true }, WORKERS, []],
  ])('%s', (_, job, members, names) => {
    expect(rolled(seenBy(job, members))).toEqual(names)
  })

  it.each([
    ['replace', 0, 1, 'w-4'],
    ['replace', 1, 1, 'w-1'],
    ['replace', 0, 2, 'w-1'],
    ['restart', 0, 1, 'w-1'],
  ] as const)('%s, maxSurge %i, maxUnavailable %i, w-4 dead: the limit selects %s', (strategy, surge, count, name) => {
    const facts = someFacts([...WORKERS, aWorker('w-4', { node: { ready: 'unknown' } })])
    const members = facts.members.map((one) => ({
      ...one,
      need: { ...one.need, strategy },
    }))
    const limits = { maxSurge: { count: surge }, maxUnavailable: { count } }
    const pools = facts.pools.map((pool) => ({ ...pool, limits }))
    const limited = withLimit({ ...facts, members, pools }, { job: { limit: 1 } })
    expect(limited.filter((one) => !one.isUnselected).map(nameOf)).toEqual([name])
  })

  const edited = { worker: { type: 'worker', select: { kind: 'rest' }, settings: NO_SETTINGS } } as const
  it.each<[string, Job, Member[]?, Partial<ClusterRecord>?]>([
    ['no pool contains w-9', { nodes: ['w-9'] }],
    ['the cluster has no node w1', { skipNodes: ['w1'] }],
    ['contains w-1, but it has the annotation', { nodes: ['w-1'] }, [aWorker('w-1', { node: { isExcluded: true } })]],
    ['selects no node', { reboot: 'always' }, []],
    ['only the provider ssh', { reboot: 'ifRequired' }],
    ['only workers in scale sets', { reboot: 'replace' }],
    ['has stored no change', { undo: 'last' }],
    ['the old folder in machines.release', { undo: 'last' }, STACKED],
    ['this rollout changed no stored setting', { undo: 'own' }, WORKERS, { lastChange }],
    ['has changed the settings of pool worker', { undo: 'last' }, WORKERS, { lastChange, pools: edited }],
  ])('refuses: %s', (says, job, members, stored) => {
    expect(jobRefusals(seenBy(job, members, stored), { job }, HOLDER).map(sayFinding)).toEqual([
      expect.stringContaining(says),
    ])
  })
})

describe('a reboot', () => {
  it('drains and reboots a host with three roles once, and counts its etcd member as down', () => {
    const facts = seenBy({ reboot: 'always' }, STACKED)
    const nodes = toBatch(facts, worksOf(facts).slice(0, 1), false)?.nodes ?? []
    const etcd = etcdOf(['a', 'b', aVoter('c', { health: 'unhealthy' })])
    const ok = { kind: 'ok' } as const

    expect(rolled(facts)).toEqual(['a.example.com', 'b.example.com', 'c.example.com'])
    expect(nodes).toMatchObject([{ node: 'a.example.com', type: 'control', etcdMember: true }])
    expect(nodes[0]).not.toHaveProperty('keepsPods')
    expect(quorumHoldups(nodes, { ...facts, etcd, etcdReady: ok, apiServers: { a: ok } })).toEqual([
      expect.stringContaining('only 1 would remain'),
      'no other API server is healthy',
    ])
  })
})

describe('the last change', () => {
  it.each([
    ['no common offering', LARGE],
    ['no common affinity groups', someSettings({ affinityGroups: ['near'] })],
  ])('cannot be undone if the machines had %s', (says, to) => {
    const job: Job = { undo: 'last' }
    const facts = seenBy(job, WORKERS, { lastChange: { ...lastChange, pools: { worker: { from: NO_SETTINGS, to } } } })

    expect([...jobWarnings(facts, { job, pools: [] })].map(sayFinding)).toEqual([expect.stringContaining(says)])
  })
})

it.each<[Job, string[]]>([
  [{ nodes: ['w-1'] }, ['no selected node needs a change']],
  [{ nodes: ['w-4'] }, []],
  [{ reboot: 'ifRequired' }, ['no selected node needs a reboot']],
])('beside the unfinished node w-4, the job %j warns %j', (job, warnings) => {
  const machine = { offering: 'large' }
  const facts = seenBy(job, [aWorker('w-1', { machine }), aWorker('w-4', { machine, node: { marks: FAILED } })])

  expect([...jobWarnings(facts, { job, pools: [] })].map(sayFinding)).toEqual(warnings)
})
