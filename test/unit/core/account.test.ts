import { expect, it } from 'vitest'
import { type AccountedJob, type AccountFacts, accountOf } from '../../../src/core/account/account-of.ts'
import { sayAccount, sayAccountReason } from '../../../src/core/account/say.ts'
import { nodesSoFar } from '../../../src/core/account/so-far.ts'
import { type Change, newChange } from '../../../src/core/model/change.ts'
import type { Machine, MachineType } from '../../../src/core/model/machine.ts'
import { keyOf } from '../../../src/core/model/machine-key.ts'
import type { Member } from '../../../src/core/model/member.ts'
import type { NodeRecord } from '../../../src/core/model/node.ts'
import type { Job } from '../../../src/core/model/spec.ts'
import type { HostAnswer, Task } from '../../../src/core/model/task.ts'
import { ACTED, aMember, aNode, aWorker, FAILED, inGroup, onHost, several } from '../../support/builders.ts'

const task: Task = { name: 'patch', path: null, reboot: 'ifRequired', timeoutSeconds: 60, kubernetesVersion: null }
const PLAN: AccountedJob = { job: { task }, skipped: [] }
const ended = (job: Job = {}): AccountedJob => ({ job: { task, hasBegun: true, ...job }, skipped: [], endedBy: 'us' })

function aRole(role: MachineType, node: Partial<NodeRecord> | null = {}, machine: Partial<Machine> = {}): Member {
  return aMember(role, 'w-1', { machine: { id: `${role}/w-1`, host: onHost({ role }), ...machine }, node })
}

function withProgress(word: string, more: Partial<Change> = {}): { changes: Change[] } {
  const key = keyOf('worker/w-1')
  const touched = word === 'due' ? [] : [key]
  return { changes: [{ ...newChange('worker', 'task', ''), rollout: 'us', due: { [key]: word }, touched, ...more }] }
}

function answering(kind: HostAnswer['kind']): Partial<AccountFacts> {
  return { task: { answers: new Map([['w-1', { kind, why: '' }]]), apiServers: { own: new Map(), any: null } } }
}

function factsOf({ members = [aRole('worker')], outsiders = [], ...more }: Partial<AccountFacts>): AccountFacts {
  const nodes = [...members.flatMap(({ node }) => node ?? []), ...outsiders]
  return { members, outsiders, nodes, changes: [], signals: new Map(), ...more }
}

const withNode = (node: Partial<NodeRecord>): Partial<AccountFacts> => ({ members: [aRole('worker', node)] })
const accepted = { failures: [], gates: [], machines: [keyOf('worker/w-1')] }
const ALL_ROLES = { members: [aRole('etcd', null), aRole('control', null), aRole('worker')] }

it.each<[string, Partial<AccountFacts>, AccountedJob | null, RegExp]>([
  ['answers current', answering('current'), PLAN, /1 current/],
  ['gives no clear answer', answering('unknown'), PLAN, /1 not included.*no result/],
  ['refuses the task', answering('refused'), PLAN, /1 not included/],
  ['was not asked by a refused plan', {}, PLAN, /1 not included.*has not run/],
  ['was not due', {}, ended(), /1 current/],
  ['is patched', withProgress('done'), ended(), /1 changed/],
  ['is patched in another change', withProgress('done', { rollout: 'others' }), ended(), /1 current/],
  ['is still due', withProgress('due'), ended(), /1 out of date.*not changed yet/],
  ['has failed after its task', { ...withProgress('done'), ...withNode({ marks: FAILED }) }, ended(), /date.*failed/],
  ['is not verified', { ...withProgress('done'), ...withNode({ marks: ACTED }) }, ended(), /date.*not verified/],
  ['is skipped after an acceptance', withProgress('done', { accepted }), ended(), /1 not included.*accepted/],
  ['is excluded', withNode({ isExcluded: true }), ended(), /1 not included.*noderoll.io\/exclude/],
  ['was patched before, and is skipped now', withProgress('done'), ended({ skipNodes: ['w-1'] }), /1 not included/],
  ['is not named', {}, ended({ nodes: ['w-2'], isNamed: true }), /1 not included.*not selected/],
  ['is beyond the limit, and was not due', {}, ended({ nodes: [] }), /1 current/],
  ['is off', { members: [aRole('worker', {}, { power: 'unknown' })] }, ended(), /1 not included.*not be read/],
  ['has three roles', ALL_ROLES, ended(), /1 current/],
  ['is also a control node', ALL_ROLES, { ...ended(), only: ['worker'] }, /1 not included.*pool control/],
  ['has no Node', { members: [aRole('etcd', null)] }, ended(), /1 current/],
  ['status does not ask', {}, null, /1 not included.*--task patch/],
  ['status finds in an open task', withProgress('due'), null, /1 out of date/],
  [
    'status compares with a release',
    { members: [aRole('worker', {}, { host: onHost({ release: 'a' }) })] },
    null,
    /1 current/,
  ],
  ['the provider does not list', { members: [], nodes: [aNode('w-1')] }, null, /1 not included.*no clear match/],
])('counts a host that %s', (_, facts, asked, expected) => {
  const account = accountOf(factsOf(facts), asked)

  expect(account.total).toBe(1)
  expect([sayAccount(account), ...account.reasons.map(sayAccountReason)].join()).toMatch(expected)
})

it.each([
  ['is still due', withProgress('due'), true],
  ['has failed', { ...withProgress('done'), ...withNode({ marks: FAILED }) }, undefined],
])('tells whether a host that %s only waits for its turn', (_, facts, onlyWaits) => {
  expect(accountOf(factsOf(facts), ended()).reasons.map((reason) => reason.onlyWaits)).toEqual([onlyWaits])
})

it.each([
  ['etcd', undefined],
  ['control', { count: 1, names: ['w-1'] }],
])('counts a host whose role control is due against a job for the pool %s only if that is its pool', (pool, left) => {
  const due = { ...newChange('control', 'task', ''), rollout: 'us', due: { [keyOf('control/w-1')]: 'due' } }

  const account = accountOf(factsOf({ ...ALL_ROLES, changes: [due] }), { ...ended(), only: [pool] })

  expect([account.outOfDate, account.left]).toEqual([1, left])
})

it.each([
  ['has the new model', [], {}, undefined],
  ['has the old model', [{ kind: 'imageVersion' as const, has: '1', wants: '2' }], {}, { count: 1, names: ['w-6'] }],
  ['is being verified', [], { marks: ACTED }, { count: 1, names: ['w-6'] }],
])('counts an added instance that %s against the job only if the job owes it something', (_, behind, node, left) => {
  const added = aWorker('w-6', { machine: { group: inGroup({ behind }) }, node })
  const changes = [{ ...newChange('worker', 'settings', ''), rollout: 'us', groups: [inGroup().id] }]

  const account = accountOf(factsOf({ members: [added], changes }), { job: {}, skipped: [], endedBy: 'us' })

  expect([account.missed?.names, account.left]).toEqual([['w-6'], left])
})

it('stays small and complete with 5,000 nodes and 500 reasons', () => {
  const members = several(5_000, aWorker, 'w').map((one, index) => ({ ...one, pool: `pool-${index % 500}` }))

  const account = accountOf(factsOf({ members }), { job: { reboot: 'always' }, only: ['none'], skipped: [] })

  expect(account).toMatchObject({ total: 5_000, notChecked: 5_000 })
  expect(account.reasons.reduce((sum, { count }) => sum + count, 0)).toBe(5_000)
  expect(JSON.stringify(account).length).toBeLessThan(2_000)
})

it('counts a machine that has come back under another node name once', () => {
  const old = aMember('worker', 'w-1', { node: { marks: FAILED } })
  const again = { ...old, node: aNode('auto-7f3') }
  const change = { ...newChange('worker', 'settings', ''), touched: [keyOf(old.machine.id)] }

  expect(nodesSoFar([again, old], [change]).changed.names).toEqual(['w-1'])
})
