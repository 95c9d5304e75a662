import { expect, it } from 'vitest'
import { lastWorking, onlyWorking } from '../../../../src/core/choice/last-working.ts'
import { toBatch } from '../../../../src/core/choice/next-batch.ts'
import { hasEtcdMember, withEtcdMembers } from '../../../../src/core/cluster/etcd-members.ts'
import { membership, type PoolSelection } from '../../../../src/core/cluster/membership.ts'
import { cannotLoseANode, expectedVoters } from '../../../../src/core/cluster/quorum.ts'
import { sayRemedies } from '../../../../src/core/findings/remedy.ts'
import { needOf } from '../../../../src/core/goals/need.ts'
import { withHostRules } from '../../../../src/core/hosts/host-rules.ts'
import { type Batch, START_POSITION } from '../../../../src/core/model/batch.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import { NO_SETTINGS } from '../../../../src/core/model/pool.ts'
import { whyControlPlaneNeeds } from '../../../../src/core/notices/notice-quorum.ts'
import { preflightRemedies } from '../../../../src/core/remedies/for-nodes.ts'
import { nodeHoldups, type PreflightFacts, quorumHoldups } from '../../../../src/core/safety/preflight.ts'
import { asDonor } from '../../../../src/core/steering/donor.ts'
import type { Shell } from '../../../../src/ports/shell.ts'
import { openEtcd } from '../../../../src/providers/etcd/control-planes.ts'
import { controlHosts } from '../../../../src/providers/etcd/on-hosts/control-hosts.ts'
import { aMachine, aNode, aVoter, etcdOf, someFacts } from '../../../support/builders.ts'
import { deadline } from '../../../support/deadline.ts'
import { apiServerPod, clusterWith } from '../../../support/kubernetes/static-pods.ts'

const NAMES = ['c-1', 'c-2', 'w-1', 'w-2']
const MEMBERS = ['c-1', 'c-2', 'w-1']
const NODES = NAMES.map((name, at) =>
  aNode(name, { controlPlane: at < 2, addresses: [`10.0.0.${at + 1}`, `fd00::${at + 1}`, '127.0.0.1'] }),
)
const WORKER: PoolSelection = { name: 'worker', type: 'worker', select: { kind: 'rest' } }
const CONTROL: PoolSelection = { name: 'control', type: 'control', select: { kind: 'controlPlaneRole' } }
const ETCD: PoolSelection = { name: 'etcd', type: 'etcd', select: { kind: 'machines', names: ['w-1'] } }
const OK = { kind: 'ok' } as const
const HEALTHY = { etcd: etcdOf(MEMBERS), etcdReady: OK, apiServers: { 'c-2': OK } }
const ONE_DEAD = { etcd: etcdOf([aVoter('c-1', { leader: true }), aVoter('c-2', { health: 'unknown' }), 'w-1']) }
const NO_QUORUM = [expect.stringContaining('etcd needs 2 of 3 voters')]

const using = (hosts: string[]) => [apiServerPod('c-1', `--etcd-servers=${hosts.map((one) => `https://${one}:2379`)}`)]

function clusterOf(pools: PoolSelection[], ofNodes: Record<string, Partial<NodeRecord>> = {}, hosts = MEMBERS) {
  const nodes = withEtcdMembers(NODES, using(hosts)).map((node) => ({ ...node, ...ofNodes[node.name] }))
  const { members, outsiders } = membership(
    pools,
    nodes,
    NAMES.map((name) => aMachine(name)),
  )
  const assessed = members.map((one) => ({ ...one, need: needOf(one.machine, NO_SETTINGS, []) }))
  const facts = { ...someFacts([]), outsiders, members: withHostRules({ members: assessed, outsiders }) }
  const named = (name: string) => facts.members.filter(({ machine }) => machine.name === name)
  const batchOf = (name: string) =>
    toBatch(
      facts,
      named(name).map((member) => ({ member, how: 'roll', why: '' })),
      false,
    ) as Batch
  const holdups = (name: string, more: Partial<PreflightFacts> = {}) =>
    quorumHoldups(batchOf(name).nodes, { ...facts, ...HEALTHY, ...more })
  return { ...facts, named, batchOf, holdups }
}

it.each([
  ['addresses', ['10.0.0.1', '10.0.0.2', '10.0.0.3'], MEMBERS],
  ['IPv6 addresses', ['[fd00::1]', '[FD00::2]', '[fd00::3]'], MEMBERS],
  ['DNS names', ['c-1', 'C-2.example.com', 'w-1.example.com'], MEMBERS],
  ['other machines', ['10.0.0.11', 'w-11', 'etcd.w-1'], []],
  ['the loopback', ['127.0.0.1'], []],
  ['a proxy on a control node', ['10.0.0.1'], []],
  ['one worker node', ['10.0.0.4'], ['w-2']],
])('finds the nodes with an etcd member if the API server uses %s', (_, hosts, names) => {
  expect(withEtcdMembers(NODES, using(hosts)).filter(hasEtcdMember)).toMatchObject(names.map((name) => ({ name })))
})

it('asks each member over SSH', async () => {
  const shells = async (hosts: readonly string[]) => hosts.map((name) => ({ name }) as Shell)
  const hosts = await controlHosts({}, clusterWith(using(MEMBERS), NODES), undefined, () => shells)(deadline())

  expect(hosts.map(({ name }) => name)).toEqual(['c-1=10.0.0.1', 'c-2=10.0.0.2', 'w-1=10.0.0.3'])
})

it('finds the members that only the spec lists', () => {
  const members = MEMBERS.map((name) => `${name}=https://${name}:2379`)
  const { listedMembers } = openEtcd({ options: { members } }, clusterWith())

  expect(expectedVoters({ members: [], outsiders: withEtcdMembers(NODES, [], listedMembers) })).toEqual(MEMBERS)
})

it.each([
  ['w-1', 'worker', [WORKER]],
  ['w-1', 'worker and control', [WORKER, CONTROL]],
  ['w-1', 'etcd', [ETCD]],
  ['c-1', 'control', [CONTROL]],
  ['c-1', 'worker and control', [WORKER, CONTROL]],
  ['c-1', 'etcd and control', [ETCD, CONTROL]],
])('CKS-13 %s may stop only beside two healthy members, with the pools %s', (name, _, pools) => {
  const cluster = clusterOf(pools)

  expect(cannotLoseANode(cluster.batchOf(name).type, cluster)).toBeNull()
  expect(cluster.batchOf(name).nodes).toMatchObject([{ etcdMember: true }])
  expect(cluster.holdups(name)).toEqual([])
  expect(cluster.holdups(name, ONE_DEAD)).toEqual(NO_QUORUM)
})

it('CKS-13 checks the quorum for a control node that only etcd lists as a member', () => {
  expect(clusterOf([ETCD, CONTROL], {}, []).holdups('c-1', ONE_DEAD)).toEqual(NO_QUORUM)
})

it('CKS-13 checks the quorum before it approves a notice for the worker node', () => {
  const { outsiders } = clusterOf([])
  const facts = { members: [], outsiders, ...HEALTHY, ...ONE_DEAD }

  expect(whyControlPlaneNeeds(aNode('w-1'), facts)).toEqual(NO_QUORUM)
  expect(whyControlPlaneNeeds(aNode('w-1'), { ...facts, ...HEALTHY })).toEqual([])
})

it.each<[string, Record<string, Partial<NodeRecord>>, number]>([
  ['Ready nodes', {}, 0],
  ['a broken node without a member', { 'c-2': { ready: 'notReady' } }, 0],
  ['a broken member in its pool', { 'w-2': { ready: 'unknown' } }, 1],
  ['a broken member in no pool', { 'c-1': { ready: 'notReady' } }, 1],
  ['a cordoned member', { 'w-2': { unschedulable: true } }, 1],
])('CKS-13 judges an unchecked member beside %s', (_, nodes, count) => {
  const { holdups } = clusterOf([WORKER], nodes, ['c-1', 'w-1', 'w-2'])

  expect(holdups('w-1', { etcd: undefined, cannotAskEtcd: true })).toHaveLength(count)
})

it('keeps the rules of a worker node for a member', () => {
  const broken = clusterOf([WORKER], { 'w-1': { ready: 'notReady' } })
  const last = clusterOf([WORKER], { 'w-2': { ready: 'notReady' } })

  expect(nodeHoldups(broken.batchOf('w-2'), broken, { tolerateUnready: 1, startStopped: true })).toEqual([])
  expect(lastWorking(last.named('w-1'), last)).toBeDefined()
})

it.each<[string, Partial<PreflightFacts>, string[]]>([
  ['no member answers', { etcd: { kind: 'unknown', why: 'timeout' } }, ['etcd.members']],
  ['no API server answers', { apiServers: { 'c-2': { kind: 'unknown', why: 'timeout' } } }, ['etcd.apiServers']],
  ['one member is dead', ONE_DEAD, []],
  ['etcd is down', { etcd: { kind: 'unknown', why: 'timeout' }, etcdReady: { kind: 'notOk', why: '500' } }, []],
])('names the field with the addresses only if they may be wrong: %s', (_, facts, fields) => {
  const addressFields = { members: 'etcd.members', apiServers: 'etcd.apiServers' }
  const why = clusterOf([CONTROL]).holdups('c-1', { ...facts, addressFields })

  expect(why.join().match(/etcd\.\w+/g) ?? []).toEqual(fields)
})

it('lets a member give its pods to a canary', () => {
  const cluster = clusterOf([WORKER])
  const donors = cluster
    .named('w-1')
    .map((member) => asDonor({ member, how: 'roll', why: '' }, cluster, START_POSITION))

  expect(donors).toMatchObject([{ node: 'w-1', isDonor: true }])
})

it.each([
  ['w-1', ['w-1', 'w-2']],
  ['c-1', []],
])('advises no skip that leaves %s beside a dead member', (name, skipped) => {
  const { batchOf, members } = clusterOf([WORKER, CONTROL], { 'w-2': { ready: 'notReady' } }, ['c-1', 'w-1', 'w-2'])
  const advice = sayRemedies(preflightRemedies(batchOf(name), members))

  expect(/--skip-node (\S+)/.exec(advice)?.[1]?.split(',') ?? []).toEqual(skipped)
  expect(advice).not.toContain('kubectl')
})

it.each([
  [true, ['w-1 is the last working node of the worker pools']],
  [false, []],
])('protects the only node of a pool if the other pools are out of service: %s', (unschedulable, why) => {
  const pools = ['w-1', 'w-2'].map(
    (name): PoolSelection => ({ ...WORKER, name, select: { kind: 'machines', names: [name] } }),
  )
  const { members } = clusterOf(pools, { 'w-2': { unschedulable } }, [])

  expect(onlyWorking(members).map((one) => one.why.split(',')[0])).toEqual(why)
})
