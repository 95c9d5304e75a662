import { expect, it } from 'vitest'
import { type DeploymentRecord, successorOf, whyNoSuccessor } from '../../../../src/core/drain/start-first.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import { timingOf } from '../../../../src/core/workloads/pod-health.ts'
import { DEFAULT_POLICY } from '../../../../src/core/workloads/workload.ts'
import { aPod } from '../../../support/builders.ts'
import { PROOF } from '../workloads/situations.ts'

const WEB: DeploymentRecord = {
  name: 'web',
  selector: { matchLabels: {}, matchExpressions: [] },
  replicas: 1,
  availableReplicas: 1,
  maxSurge: 1,
}
const OLD = aPod({
  controller: null,
  labels: { 'noderoll.io/detached': 'abc' },
  annotations: { 'noderoll.io/replica-set': 'web-abc', 'noderoll.io/ready-before': '1' },
})

function podOf(name: string, more: Partial<PodRecord> = {}): PodRecord {
  const controller = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name }
  return aPod({ uid: 'new', ready: true, labels: { 'pod-template-hash': 'x' }, controller, ...more })
}

it.each<[string, Partial<DeploymentRecord>, PodRecord[], string | null]>([
  ['the successor is Ready', {}, [podOf('web-abc')], null],
  ['a pod of a newer version is Ready', {}, [podOf('web-def')], null],
  ['the Deployment was scaled to zero', { replicas: 0, availableReplicas: 0 }, [], null],
  ['another replica was broken before', { replicas: 2 }, [podOf('web-abc'), podOf('web-abc', { ready: false })], null],
  ['the status still counts the old pod', {}, [], 'ReplicaSet web-abc has not created it'],
  ['only a pod of another Deployment is Ready', {}, [podOf('web-canary-abc')], 'has not created it'],
  ['only another detached pod is Ready', {}, [{ ...OLD, uid: 'other' }], 'has not created it'],
  ['the successor is terminating', {}, [podOf('web-abc', { terminating: true })], 'has not created it'],
  [
    'the successor has no room',
    {},
    [podOf('web-abc', { ready: false, whyNotReady: 'Unschedulable' })],
    'Unschedulable',
  ],
  [
    'the successor is in a crash loop',
    {},
    [podOf('web-abc', { crash: { count: 3, ranSeconds: 1, upSeconds: 0 } })],
    'keeps crashing',
  ],
  ['the successor is not available yet', { availableReplicas: 0 }, [podOf('web-abc')], 'minReadySeconds'],
])('decides whether a detached pod may go: %s', (_, changes, pods, why) => {
  expect(successorOf(OLD, { ...WEB, ...changes }, [OLD, ...pods], timingOf(DEFAULT_POLICY))).toMatchObject(
    why === null ? { kind: 'available' } : { why: expect.stringContaining(why) },
  )
})

it.each([
  ['a shared volume', WEB, 'data', 'ReadWriteMany', null],
  ['an ephemeral volume', WEB, 'web-1-scratch', 'ReadWriteOnce', null],
  ['a volume for one node', WEB, 'data', 'ReadWriteOnce', 'its claim data'],
  ['a volume for one pod', WEB, 'data', 'ReadWriteOncePod', 'its claim data'],
  ['a volume for one writer and many readers', WEB, 'data', 'ReadWriteOnce,ReadOnlyMany', 'its claim data'],
  ['a volume that is only read', WEB, 'data', 'ReadOnlyMany', null],
  ['the strategy Recreate', { ...WEB, maxSurge: 0 }, 'data', 'ReadOnlyMany', 'Recreate'],
  ['a fixed node', { ...WEB, isPinned: true as const }, 'data', 'ReadOnlyMany', 'nodeName'],
  ['no Deployment', null, 'data', 'ReadOnlyMany', 'does not belong to a Deployment'],
])('decides whether two pods may run together: %s', (_, deployment, name, mode, why) => {
  expect(whyNoSuccessor(aPod(), deployment, [{ name, accessModes: mode.split(',') }])).toEqual(
    why && expect.stringContaining(why),
  )
})

it.each<[string, Partial<PodRecord>, string, boolean?]>([
  ['has been Ready for 20 s', { readySeconds: 20 }, 'proving'],
  ['has been Ready for 31 s', { readySeconds: 31 }, 'available'],
  ['has been Ready for 14 s in a proven pool', { readySeconds: 14 }, 'proving', true],
  ['has been Ready for 16 s in a proven pool', { readySeconds: 16 }, 'available', true],
  ['has crashed', { ready: false, hasFailed: true }, 'unproven'],
  ['cannot start', { ready: false, hasStarted: false }, 'unproven'],
  ['runs, and may wait for a lock', { ready: false, hasStarted: true }, 'starting'],
])('judges a successor on a changed node that %s', (_, pod, kind, isPoolProven = false) => {
  const pods = [OLD, podOf('web-abc', { nodeName: 'new-1', ...pod })]

  expect(successorOf(OLD, WEB, pods, PROOF, { ...PROOF, isPoolProven }).kind).toBe(kind)
})
