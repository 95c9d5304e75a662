import { describe, expect, it } from 'vitest'
import type { BatchNode } from '../../../../src/core/model/batch.ts'
import type { Machine, StrategyName } from '../../../../src/core/model/machine.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import {
  type Expected,
  isSameMachine,
  nodeOf,
  ownSystemUuid,
  renamedNode,
  rootFsNotGrown,
  type VerifyFacts,
  whyNotBack,
} from '../../../../src/core/safety/verify.ts'
import {
  aJob,
  aMachine,
  aNode,
  aVoter,
  etcdOf,
  LARGE,
  OLD_KUBELET,
  onHost,
  someSettings,
} from '../../../support/builders.ts'

const WORKER: Expected = { bootId: 'b1', settings: LARGE, needsNode: true, name: 'n' }
const CONTROL = WORKER
const ETCD: Expected = { ...WORKER, bootId: null, needsNode: false }
const BACK: VerifyFacts = {
  machine: aMachine('n', { offering: 'large' }),
  node: aNode('n', { bootId: 'b2' }),
  etcd: etcdOf(['n', 'other']),
  apiServer: { kind: 'ok' },
}
const SHUTDOWN = 'node.cloudprovider.kubernetes.io/shutdown:NoSchedule'
const machine = (overrides: Partial<Machine>) => ({
  machine: aMachine('n', { offering: 'large', ...overrides }),
})
const node = (overrides: Partial<NodeRecord>) => ({ node: aNode('n', { bootId: 'b2', ...overrides }) })

describe('the check of a node after its restart', () => {
  it.each<[string, Expected, Partial<VerifyFacts>, string[]]>([
    ['CKS-18 a worker has returned', WORKER, { etcd: null, apiServer: null }, []],
    ['CKS-18 a control node has returned', CONTROL, {}, []],
    ['CKS-18 an external etcd machine has returned', ETCD, { node: null, apiServer: null }, []],
    [
      'CKS-18 the provider does not list the machine',
      WORKER,
      { machine: null },
      ['the provider does not list its machine'],
    ],
    [
      'the Node has restarted, but on another host',
      WORKER,
      machine({ host: onHost({ bootId: 'b3' }) }),
      ['the node does not report the boot id of its host'],
    ],
    ['CKS-18 the machine is stopped', WORKER, machine({ power: 'stopped' }), ['its machine is stopped']],
    ['CKS-18 the machine is starting', WORKER, machine({ power: 'starting' }), ['its machine is starting']],
    [
      'the host is still booting',
      WORKER,
      machine({ power: 'unknown', whyUnknown: 'Connection refused', host: onHost({ bootId: 'b2' }) }),
      ['noderoll cannot read its machine: Connection refused'],
    ],
    [
      'CKS-18 the power state of the machine is unknown',
      WORKER,
      machine({ power: 'unknown' }),
      ['the provider does not report whether its machine is running'],
    ],
    [
      'CKS-18 the machine has a different offering',
      WORKER,
      machine({ offering: 'small' }),
      ['its machine does not have the configured settings: offering small → large'],
    ],
    [
      'CKS-18 the machine has several wrong settings',
      { ...WORKER, settings: someSettings({ rootDiskGiB: 80, affinityGroups: ['near'] }) },
      {},
      [
        'its machine does not have the configured settings: root disk 50 → 80 GiB',
        'its machine does not have the configured settings: affinity groups none → near',
      ],
    ],
    ['CKS-18 the Node has not joined', WORKER, { node: null }, ['the node has not joined the cluster yet']],
    [
      'B10 the node is Ready, but has the boot id from before the stop',
      WORKER,
      node({ bootId: 'b1', ready: 'ready' }),
      ['its kubelet has not reported a new boot id'],
    ],
    [
      'B10 a new boot id proves the restart, even if the node was never seen as not ready',
      WORKER,
      node({ bootId: 'b2' }),
      [],
    ],
    [
      'CKS-18 the boot id is new, but the node is not ready',
      WORKER,
      node({ ready: 'notReady' }),
      ['the node is not ready'],
    ],
    [
      'CKS-18 the boot id is new, but the readiness is unknown',
      WORKER,
      node({ ready: 'unknown' }),
      ['the node has stopped reporting its status'],
    ],
    [
      'B10 an unknown boot id does not prove a restart',
      WORKER,
      node({ bootId: null }),
      ['the boot id of the node is unknown'],
    ],
    [
      'B10 the machine was off before, so every boot id is new',
      { ...WORKER, bootId: null },
      node({ bootId: 'b1' }),
      [],
    ],
    [
      'B10 the machine was off before, and the node reports no boot id',
      { ...WORKER, bootId: null },
      node({ bootId: null }),
      ['the boot id of the node is unknown'],
    ],
    [
      'CKS-18 the node still has the taint for a stopped machine',
      WORKER,
      node({ taints: [SHUTDOWN] }),
      [expect.stringContaining(SHUTDOWN)],
    ],
    [
      'CKS-18 the node has not restarted yet, so its taints are ignored',
      WORKER,
      node({ bootId: 'b1', taints: [SHUTDOWN] }),
      ['its kubelet has not reported a new boot id'],
    ],
    [
      'CKS-18 the etcd member is missing',
      CONTROL,
      { etcd: etcdOf(['other']) },
      ['its etcd member is missing from the member list'],
    ],
    [
      'CKS-18 the etcd member is a learner',
      CONTROL,
      { etcd: etcdOf([aVoter('n', { learner: true })]) },
      ['its etcd member is a learner'],
    ],
    [
      'CKS-18 the etcd member is unhealthy',
      ETCD,
      { etcd: etcdOf([aVoter('n', { health: 'unhealthy' })]) },
      ['its etcd member is unhealthy'],
    ],
    [
      'CKS-18 the etcd member is behind the leader',
      ETCD,
      { etcd: etcdOf([aVoter('n', { caughtUp: false, behind: 5_000 })]) },
      ['its etcd member lags 5,000 raft entries behind'],
    ],
    [
      'CKS-18 the etcd member list cannot be read',
      CONTROL,
      { etcd: { kind: 'unknown', why: 'timed out' } },
      ['could not read the etcd members: timed out'],
    ],
    [
      'CKS-18 an unhealthy etcd member of another node is ignored',
      CONTROL,
      { etcd: etcdOf(['n', aVoter('other', { health: 'unhealthy' })]) },
      [],
    ],
    [
      'CKS-18 the API server is not ready',
      CONTROL,
      { apiServer: { kind: 'notOk', why: '500' } },
      ['its API server is not ready: 500'],
    ],
    [
      'CKS-18 the API server does not respond',
      CONTROL,
      { apiServer: { kind: 'unknown', why: 'refused' } },
      ['its API server is not ready: refused'],
    ],
    [
      'CKS-18 all problems are reported together',
      CONTROL,
      {
        ...machine({ power: 'stopped' }),
        node: null,
        etcd: { kind: 'unknown', why: 'timed out' },
        apiServer: { kind: 'notOk', why: '500' },
      },
      [
        'its machine is stopped',
        'the node has not joined the cluster yet',
        'could not read the etcd members: timed out',
        'its API server is not ready: 500',
      ],
    ],
  ])('%s', (_, expected, overrides, why) => {
    expect(whyNotBack(expected, { ...BACK, ...overrides })).toEqual(why)
  })
})

describe('a machine that joins the cluster again under another Node name', () => {
  const OLD = aNode('w-1', { providerId: 'sim://1', systemUuid: 'uuid-1' })
  const renamed = (overrides: Partial<NodeRecord>) => aNode('w-1-new', overrides)

  it.each<[string, Partial<NodeRecord>, string | null, string | null, string | null]>([
    ['by providerID', { providerId: 'SIM://1' }, 'sim://1', null, 'w-1-new'],
    [
      'by system UUID before it has a providerID',
      { providerId: null, systemUuid: 'uuid-1' },
      'sim://1',
      'uuid-1',
      'w-1-new',
    ],
    [
      'by system UUID if the provider has no providerIDs',
      { providerId: 'k3s://w-1-new', systemUuid: 'uuid-1' },
      null,
      'uuid-1',
      'w-1-new',
    ],
    [
      'not by system UUID if the providerID belongs to another machine',
      { providerId: 'sim://2', systemUuid: 'uuid-1' },
      'sim://1',
      'uuid-1',
      null,
    ],
    ['not by an unknown system UUID', { providerId: null, systemUuid: null }, 'sim://1', null, null],
  ])('CKS-18 is identified correctly: %s', (_, node, providerId, systemUuid, name) => {
    const found = renamedNode([OLD, renamed(node)], { node: 'w-1', providerId }, systemUuid)

    expect(found?.name ?? null).toBe(name)
  })

  it('CKS-18 is not recognized by a system UUID that two nodes share', () => {
    const clone = aNode('w-2', { systemUuid: 'uuid-1' })

    expect(ownSystemUuid(OLD, [OLD, aNode('w-3')])).toBe('uuid-1')
    expect(ownSystemUuid(OLD, [OLD, clone])).toBeNull()
  })
})

describe('a Node with the same name on another machine', () => {
  it.each<[string, string | null, string | null, boolean | null]>([
    ['the providerID is the same', 'azure://a/1', 'azure://a/1', true],
    ['the providerID is the same in another letter case', 'azure://A/1', 'azure://a/1', true],
    ['the providerID is different', 'azure://a/2', 'azure://a/1', false],
    ['the new Node has no providerID yet', null, 'azure://a/1', null],
    ['the provider has no providerIDs', 'k3s://n', null, null],
  ])('B11 is recognized by its providerID: %s', (_, ofNode, ofBatch, expected) => {
    expect(isSameMachine(aNode('n', { providerId: ofNode }), { providerId: ofBatch })).toBe(expected)
  })
})

it.each<[string, StrategyName | undefined, Partial<Machine>, string | null, number]>([
  ['has only restarted its services', undefined, {}, 'b1', 0],
  ['has a Node without a boot id', undefined, {}, null, 0],
  ['has not rebooted yet', 'reboot', {}, 'b1', 1],
  ['still runs its old kubelet', undefined, { host: onHost({ behind: [OLD_KUBELET] }) }, 'b1', 1],
  [
    'cannot be read, so that its files are unknown',
    undefined,
    { power: 'unknown', host: onHost({ behind: [OLD_KUBELET] }) },
    'b1',
    1,
  ],
])('CKS-18 verifies a host that %s', (_, strategy, machine, bootId, count) => {
  const expected = { bootId: 'b1', settings: someSettings({}), strategy, needsNode: true, name: 'w-1' }
  const found = {
    machine: aMachine('w-1', { host: onHost({ bootId: 'b1' }), ...machine }),
    node: aNode('w-1', { bootId }),
    etcd: null,
    apiServer: null,
  }

  expect(whyNotBack(expected, found)).toHaveLength(count)
})

it.each<[string, Partial<BatchNode>, Partial<NodeRecord>, boolean]>([
  ['has its providerID', {}, { name: 'other' }, true],
  ['has its name, but another providerID', {}, { providerId: 'sim://other' }, false],
  ['has the name of its host', { providerId: null }, {}, true],
  ['has another name, and no providerID', {}, { name: 'other', providerId: null }, false],
  ['has the UUID of its VM', { guest: { systemUuids: ['uuid-w-1'] } }, { name: 'other', providerId: null }, true],
  [
    'has its UUID, and another spelling of its providerID',
    { guest: { systemUuids: ['uuid-w-1'] } },
    { providerId: 'sim://region/w-1' },
    true,
  ],
  ['has its name, but another UUID', { guest: { systemUuids: ['other'] } }, { providerId: null }, false],
])('decides whether a new Node belongs to a started machine if it %s', (_, job, fields, belongs) => {
  const joined = aNode('w-1', fields)

  expect(nodeOf([joined], aJob({ node: null, ...job }).node)).toBe(belongs ? joined : null)
})

it('does not take another Node without a providerID for a renamed one', () => {
  expect(renamedNode([aNode('w-2', { providerId: null })], aJob().node, 'uuid-w-1')).toBeNull()
})

it.each([
  ['has not grown with its disk', 80, 100, 100, true],
  ['has grown', 80, 100, 160, false],
  ['already had the wanted disk', 50, 100, 100, false],
  ['was not meant to grow', null, 100, 100, false],
  ['had no known size', 80, null, 0, false],
  ['reports no size', 80, 100, null, false],
])('CKS-26 warns or not of a root file system that %s', (_, rootDiskGiB, before, now, warns) => {
  const { node, baseline } = aJob({ wants: someSettings({ rootDiskGiB }) }, { ephemeralStorageKiB: before })

  expect(rootFsNotGrown(aNode('w-1', { ephemeralStorageKiB: now }), node, baseline)).toEqual(
    warns ? expect.stringContaining('RootFsNotGrown') : null,
  )
})
