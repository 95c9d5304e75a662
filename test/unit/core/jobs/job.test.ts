import { describe, expect, it } from 'vitest'
import { START_POSITION } from '../../../../src/core/batch.js'
import { type JobFacts, jobRefusals, jobWarnings, withJob } from '../../../../src/core/jobs/job.js'
import { lastChangeOf } from '../../../../src/core/jobs/last-change.js'
import { rebootToStore } from '../../../../src/core/jobs/reboot.js'
import { type MachineType, type Member, NO_SETTINGS, nameOf } from '../../../../src/core/model.js'
import { toBatch } from '../../../../src/core/next-batch.js'
import { planRollout } from '../../../../src/core/plan.js'
import { quorumHoldups } from '../../../../src/core/preflight.js'
import { type ClusterRecord, endedReboot, type LastChange } from '../../../../src/core/record.js'
import type { Job } from '../../../../src/core/spec.js'
import type { RolloutFacts, Work } from '../../../../src/core/work.js'
import {
  aMachine,
  aNode,
  aPool,
  aRecord,
  aVoter,
  aWorker,
  etcdOf,
  FAILED,
  LARGE,
  someFacts,
  someSettings,
} from '../../../support/builders.js'

const HOLDER = 'server/default/rollout/run'
const WORKERS = ['w-1', 'w-2', 'w-3'].map((name) => aWorker(name, { node: { bootId: 'b1' } }))
const SMALL = someSettings({ offerings: ['small'] })
const BY = { rollout: 'server/default/rollout/earlier', at: '2026-01-02' }
const lastChange: LastChange = { ...BY, pools: { worker: { from: SMALL, to: LARGE } }, models: {} }

function seenBy(job: Job, members = WORKERS, stored: Partial<ClusterRecord> = {}): JobFacts & RolloutFacts {
  const facts = { ...someFacts(members), record: { value: aRecord(stored) }, signals: new Map() }
  return { ...facts, ...withJob(facts, { job }) }
}

const worksOf = (facts: RolloutFacts): Work[] => planRollout(facts, START_POSITION).groups.flatMap(({ works }) => works)
const rolled = (facts: RolloutFacts): string[] => worksOf(facts).map(({ member }) => nameOf(member))

/** The Node has another name than its host. */
function aHost(name: string, ...roles: MachineType[]): Member[] {
  const host = { address: name, bootId: 'b1', isUnconfirmed: false, versions: [] }
  return roles.map((role) => ({
    pool: role,
    type: role,
    machine: aMachine(name, { id: `${role}/${name}`, role, host, strategy: 'services', keepsPods: true }),
    node: role === 'worker' ? aNode(`${name}.example.com`, { controlPlane: true }) : null,
  }))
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
      ['b', 'b', 'b.example.com'],
    ],
    ['a node that joins during a reboot stays', { reboot: 'always', hasBegun: true }, WORKERS, []],
  ])('%s', (_, job, members, names) => {
    expect(rolled(seenBy(job, members))).toEqual(names)
  })

  const edited = { worker: { type: 'worker', select: { kind: 'rest' }, settings: NO_SETTINGS } } as const
  it.each<[string, Job, Member[]?, Partial<ClusterRecord>?]>([
    ['no pool contains w-9', { nodes: ['w-9'] }],
    ['the cluster has no node w1', { skipNodes: ['w1'] }],
    ['contains w-1, but it has the annotation', { nodes: ['w-1'] }, [aWorker('w-1', { node: { isExcluded: true } })]],
    ['selects no node', { reboot: 'always' }, []],
    ['only the provider ssh', { reboot: 'ifRequired' }],
    ['only workers in scale sets', { reboot: 'replace' }],
    ['so that noderoll checks the quorum', { reboot: 'always' }, aHost('a', 'worker')],
    ['has stored no change', { undo: 'last' }],
    ['the old folder in machines.release', { undo: 'last' }, STACKED],
    ['this rollout changed no stored setting', { undo: 'own' }, WORKERS, { lastChange }],
    ['has changed the settings of pool worker', { undo: 'last' }, WORKERS, { lastChange, pools: edited }],
  ])('refuses: %s', (says, job, members, stored) => {
    expect(jobRefusals(seenBy(job, members, stored), { job }, HOLDER)).toEqual([expect.stringContaining(says)])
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

  it('of one node does not end the unfinished reboot of the others', () => {
    const unfinished = { endsWith: BY.rollout, bootIds: { 'id-w-1': 'b0', 'id-w-2': 'b1' }, others: [] }
    const job: Job = { reboot: 'always', nodes: ['w-3'] }

    const reboot = rebootToStore(seenBy(job, WORKERS, { reboot: unfinished }), { job }, unfinished, HOLDER)
    const ended = endedReboot(aRecord({ reboot, rollout: HOLDER }))

    expect(rolled(seenBy({ reboot: 'always' }, WORKERS, ended))).toEqual(['w-2', 'w-3'])
  })
})

describe('the last change', () => {
  it('keeps the old models if a retry finds one of them already written', () => {
    const members = ['a', 'b'].map((group) => aWorker(group, { machine: { group } }))
    const cluster = { members, outsiders: [], pools: [aPool('worker', { asked: LARGE })] }
    const group = (id: string, offering: string) => ({ id, model: { offering, rootDiskGiB: 50, imageVersion: null } })

    const first = lastChangeOf(cluster, [group('a', 'small'), group('b', 'tiny')], undefined, BY)
    const retried = lastChangeOf(cluster, [group('a', 'large'), group('b', 'tiny')], first, BY)

    expect(retried?.models).toMatchObject({ a: { from: SMALL }, b: { from: { offerings: ['tiny'] } } })
  })

  it.each([
    ['no common offering', LARGE],
    ['no common affinity groups', someSettings({ affinityGroups: ['near'] })],
  ])('cannot be undone if the machines had %s', (says, to) => {
    const job: Job = { undo: 'last' }
    const facts = seenBy(job, WORKERS, { lastChange: { ...lastChange, pools: { worker: { from: NO_SETTINGS, to } } } })

    expect([...jobWarnings(facts, { job })]).toEqual([expect.stringContaining(says)])
  })
})
