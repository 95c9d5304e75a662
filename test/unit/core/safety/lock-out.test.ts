import { expect, it } from 'vitest'
import type { BudgetRecord, PodRecord } from '../../../../src/core/model/pods.ts'
import { type LockOutFacts, lockingPods, spareFor } from '../../../../src/core/safety/lock-out.ts'
import { namespaceBehind, type ServiceNames } from '../../../../src/core/safety/service-names.ts'
import { aNode, aPod } from '../../../support/builders.ts'
import { withoutPauses } from '../../../support/without-pauses.ts'

function aService(namespace: string, name: string, more: Partial<ServiceNames> = {}): ServiceNames {
  return { namespace, name, clusterIps: [], externalAddresses: [], aliasOf: null, hasSelector: true, ...more }
}

const SERVICES = [
  aService('temporal', 'frontend', { clusterIps: ['10.96.0.7', 'fd00::7'], externalAddresses: ['lb.example.com'] }),
  aService('noderoll', 'beside'),
  aService('noderoll', 'alias', { aliasOf: 'frontend.temporal.svc.cluster.local' }),
  aService('noderoll', 'short', { aliasOf: 'frontend.temporal' }),
  aService('noderoll', 'loop', { aliasOf: 'loop' }),
  aService('noderoll', 'cloud', { aliasOf: 'temporal.example.com' }),
  aService('noderoll', 'by-hand', { hasSelector: false }),
]
const INSIDE = { isInside: true, namespaces: ['noderoll'] }

it.each([
  ['frontend.temporal', 'temporal', null],
  ['Frontend.Temporal.svc.corp.example.', 'temporal', null],
  ['frontend-0.frontend.temporal', 'temporal', null],
  ['10.96.0.7', 'temporal', null],
  ['[fd00::7]', 'temporal', null],
  ['lb.example.com', 'temporal', 'temporal'],
  ['beside', 'noderoll', null],
  ['alias', 'temporal', null],
  ['cloud.noderoll.svc', null, null],
  ['by-hand.noderoll.svc', null, null],
  ['short', 'temporal', null],
  ['loop', null, null],
  ['pod-0.beside', 'noderoll', null],
  ['pod-0.new.temporal.svc', 'temporal', null],
  ['frontend.example', null, null],
  ['eu.api.beside', null, null],
  ['eu.api.frontend.temporal', null, null],
  ['frontend', null, null],
  ['temporal.internal', null, null],
  ['frontend.temporal.example.com', null, null],
])('finds %s in the namespace %s from inside, and in %s from outside', (host, inside, outside) => {
  expect(namespaceBehind(host, SERVICES, INSIDE)).toBe(inside)
  expect(namespaceBehind(host, SERVICES, { isInside: false, namespaces: [] })).toBe(outside)
})

it('tells Services with the same address apart by their ports', () => {
  const at = (namespace: string, port: number) =>
    aService(namespace, 'lb', { externalAddresses: ['192.0.2.1'], ports: [80, port] })

  expect(namespaceBehind('192.0.2.1', [at('ingress', 443), at('temporal', 7233)], { ...INSIDE, port: 7233 })).toBe(
    'temporal',
  )
})

it.each([
  ['does not know its namespace', { namespaces: [] }, 'temporal'],
  ['has a search domain of another namespace', {}, 'temporal'],
  ['has such a Service beside it', { namespaces: ['own'] }, 'own'],
  ['uses another port', { port: 443 }, null],
  ['runs outside', { isInside: false }, null],
])('finds a name without a namespace for a worker that %s', (_, worker, expected) => {
  const services = [aService('a', 'other'), aService('temporal', 'frontend'), aService('own', 'frontend')].map(
    (one) => ({ ...one, ports: [7233] }),
  )

  expect(namespaceBehind('frontend', services, { ...INSIDE, port: 7233, ...worker })).toBe(expected)
})

it('goes by the name alone if it may not list Services', () => {
  const hosts = ['frontend', 'frontend.temporal', 'frontend.temporal.svc', 'temporal.example.com']

  expect(hosts.map((host) => namespaceBehind(host, null, INSIDE))).toEqual(['noderoll', 'temporal', 'temporal', null])
})

const W1 = aNode('w-1', { labels: { pool: 'db', 'kubernetes.io/hostname': 'w-1' } })
const only = (matchLabels: Record<string, string>): Partial<PodRecord> => ({
  nodeTerms: [{ matchLabels, matchExpressions: [] }],
})
const TIED = only({ 'kubernetes.io/hostname': 'w-1' })
const LARGE = { requests: { cpu: 1.5, memoryMiB: 0 } }
const controller = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' }
const db = (more: Partial<PodRecord> = {}): PodRecord =>
  aPod({ namespace: 'temporal', name: 'db-0', controller, ...more })
const TWIN = db({ name: 'db-1', nodeName: 'w-2' })
const FILLER = aPod({ nodeName: 'w-2', ...LARGE })
const AUTOSCALER = aPod({
  labels: { 'pod-template-hash': 'a' },
  controller: { ...controller, kind: 'ReplicaSet', name: 'karpenter-a' },
})
const BUDGET: BudgetRecord = {
  ...{ namespace: 'temporal', name: 'db', selector: { matchLabels: {}, matchExpressions: [] } },
  ...{ disruptionsAllowed: 1, currentHealthy: 2, desiredHealthy: 1, expectedPods: 2 },
}
const USUAL: LockOutFacts = {
  temporalNamespace: 'temporal',
  workers: [],
  nodes: [W1, aNode('w-2')],
  pods: [],
  budgets: [],
  goesOffWithMachine: () => false,
}
const WORKER = { node: 'w-1', namespace: 'shop', pod: 'web-1' }

it.each<[string, Partial<LockOutFacts>, boolean]>([
  ['the database is tied to the node', { pods: [db(TIED)] }, true],
  ['the database can move', { pods: [db()] }, false],
  ['Temporal runs without the tied pod', { pods: [db({ ...TIED, ready: false })] }, false],
  ['the tied pod is in another namespace', { pods: [aPod(TIED)] }, false],
  [
    'the pod belongs to a DaemonSet',
    { pods: [db({ ...TIED, controller: { ...controller, kind: 'DaemonSet' } })] },
    false,
  ],
  ['the other replica may be a shard', { pods: [db(TIED), TWIN] }, true],
  ['a budget says that the other replica is enough', { pods: [db(TIED), TWIN], budgets: [BUDGET] }, false],
  ['a frontend has another replica', { pods: [aPod(TIED), FILLER], temporalNamespace: 'shop' }, false],
  [
    'a budget allows the loss of all replicas',
    { pods: [db(TIED), TWIN], budgets: [{ ...BUDGET, desiredHealthy: 0 }] },
    true,
  ],
  ['only another workload has a budget', { pods: [db(TIED), TWIN], budgets: [{ ...BUDGET, namespace: 'shop' }] }, true],
  ['the only frontend is tied', { pods: [aPod(TIED), TWIN], temporalNamespace: 'shop' }, true],
  [
    'the replicas of a Deployment have data',
    { pods: [aPod({ ...TIED, claims: ['data'] }), FILLER], temporalNamespace: 'shop' },
    true,
  ],
  ['it comes before the other evicted pod', { pods: [db({ ...LARGE, priority: 1 }), aPod(LARGE)] }, false],
  [
    'only a namesake of the worker is tied',
    { pods: [aPod({ ...TIED, namespace: 'other' })], workers: [WORKER] },
    false,
  ],
  [
    'the worker is tied beside another pod',
    { pods: [aPod(TIED), aPod({ ...TIED, name: 'other' })], workers: [WORKER] },
    true,
  ],
  ['a spare can run it', { pods: [db(only({ pool: 'db' }))], nodes: [W1, spareFor(W1)] }, false],
  ['no spare can run it', { pods: [db(TIED)], nodes: [W1, spareFor(W1)] }, true],
  ['the other node is full', { pods: [db(LARGE), FILLER] }, true],
  ['another evicted pod can take the only room', { pods: [db(LARGE), aPod(LARGE)] }, true],
  ['it can preempt a pod', { pods: [db({ ...LARGE, priority: 1 }), FILLER] }, false],
  ['an autoscaler adds a node', { pods: [db(LARGE), FILLER, AUTOSCALER] }, false],
  ['the drain skips it', { pods: [db()], goesOffWithMachine: () => true }, true],
  ['the only worker is tied', { pods: [aPod(TIED)], workers: [WORKER] }, true],
  ['another worker runs', { pods: [aPod(TIED)], workers: [WORKER, { ...WORKER, node: 'w-2', pod: 'web-2' }] }, false],
])('CKS-24 decides whether a drain locks the rollout out if %s', (_, given, locks) => {
  expect(withoutPauses(lockingPods({ ...USUAL, ...given }, ['w-1'], 'asItIs'))).toHaveLength(locks ? 1 : 0)
})

it.each<[string, Partial<LockOutFacts>, number]>([
  ['the other node is full only now', { pods: [db(LARGE), FILLER] }, 0],
  ['the database needs a label of this node', { pods: [db(only({ pool: 'db' }))] }, 1],
  [
    'both workers are tied to it',
    { pods: [aPod(TIED), aPod({ ...TIED, name: 'web-2' })], workers: [WORKER, { ...WORKER, pod: 'web-2' }] },
    2,
  ],
])('CKS-24 predicts the lock-out by a later drain if %s', (_, given, count) => {
  expect(withoutPauses(lockingPods({ ...USUAL, ...given }, ['w-1'], 'ignored'))).toHaveLength(count)
})
