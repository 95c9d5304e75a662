import { describe, expect, it } from 'vitest'
import { type DrainFacts, daemonSetOf, type PodVerdict, podVerdict } from '../../../../src/core/drain/filters.ts'
import { type PodRecord, podName } from '../../../../src/core/model/pods.ts'
import type { DrainPolicy } from '../../../../src/core/model/spec.ts'
import { aPod, DRAIN_POLICY } from '../../../support/builders.ts'

const STRICT: DrainPolicy = { ...DRAIN_POLICY, emptyDir: 'refuse' }
const LENIENT: DrainPolicy = { ...STRICT, barePods: 'evict', emptyDir: 'delete' }
const DAEMON_SET = { apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'logs' }
const KEEP = { namespace: null, matchLabels: { keep: 'yes' }, matchExpressions: [] }
const FACTS: DrainFacts = { daemonSets: new Set(['shop/logs']), silentSeconds: 0 }

function said({ kind, ...reason }: PodVerdict): string {
  return [kind, ...Object.values(reason)].join(': ')
}

describe('node drain', () => {
  const finished = { phase: 'Succeeded' }
  const terminating = { terminating: true, deletionAgeSeconds: 130, overdueSeconds: 100 }
  const daemon = { controller: DAEMON_SET }
  const orphan = { controller: { ...DAEMON_SET, name: 'deleted' } }
  const bare = { controller: null }

  it.each<[string, Partial<PodRecord>, DrainPolicy, string]>([
    ['CKS-16 a pod with a controller is evicted', {}, STRICT, 'evict'],
    ['CKS-16 a pod with an unknown phase is evicted', { phase: 'CrashLoopBackOff' }, STRICT, 'evict'],
    ['CKS-16 a pod that is not ready is evicted', { ready: false, phase: 'Pending' }, STRICT, 'evict'],
    ['CKS-16 a static pod stays', { mirror: true, ...bare }, STRICT, 'skip'],
    [
      'CKS-16 a terminating static pod stays: the kubelet creates its mirror pod again',
      { mirror: true, ...terminating },
      STRICT,
      'skip',
    ],
    ['CKS-16 a pod of a DaemonSet stays', daemon, STRICT, 'skip'],
    ['CKS-16 a pod of a DaemonSet stays, even with an emptyDir', { ...daemon, emptyDir: true }, STRICT, 'skip'],
    ['CKS-16 a finished pod of a DaemonSet is evicted', { ...daemon, ...finished }, STRICT, 'evict'],
    [
      'CKS-16 a DaemonSet with the same name in another namespace does not count',
      { ...daemon, namespace: 'other' },
      STRICT,
      'refuse: barePod: belongs to the deleted DaemonSet other/logs',
    ],
    [
      'CKS-16 a pod of a deleted DaemonSet is refused',
      orphan,
      STRICT,
      'refuse: barePod: belongs to the deleted DaemonSet shop/deleted',
    ],
    ['B02 the drain waits for a terminating pod', terminating, STRICT, 'wait: terminating'],
    [
      'B02 the drain reports the finalizers of a terminating pod',
      { ...terminating, finalizers: ['a/b', 'c/d'] },
      STRICT,
      'wait: terminating, blocked by finalizer a/b, c/d',
    ],
    [
      'B02 a terminating pod without a controller is not refused',
      { ...terminating, ...bare },
      STRICT,
      'wait: terminating',
    ],
    [
      'B02 a terminating pod with an emptyDir is not refused',
      { ...terminating, emptyDir: true },
      STRICT,
      'wait: terminating',
    ],
    [
      'B02 a finished pod is not evicted again while it is terminating',
      { ...terminating, ...finished },
      STRICT,
      'wait: terminating',
    ],
    ['B02 the drain does not wait for a terminating pod of a DaemonSet', { ...terminating, ...daemon }, STRICT, 'skip'],
    [
      'B02 a terminating pod of a deleted DaemonSet is not refused',
      { ...terminating, ...orphan },
      STRICT,
      'wait: terminating',
    ],
    [
      'CKS-16 a finished pod without a controller and with an emptyDir is evicted',
      { ...finished, ...bare, emptyDir: true },
      STRICT,
      'evict',
    ],
    ['CKS-16 a failed pod is evicted', { phase: 'Failed', ...bare }, STRICT, 'evict'],
    [
      'CKS-16 a pod without a controller is refused',
      bare,
      STRICT,
      'refuse: barePod: has no controller that would create it again',
    ],
    ['CKS-16 a pod without a controller is evicted if the spec allows it', bare, LENIENT, 'evict'],
    [
      'CKS-16 a pod with an emptyDir is refused',
      { emptyDir: true },
      STRICT,
      'refuse: data: would lose the data in a folder (emptyDir)',
    ],
    ['CKS-16 a pod with an emptyDir is evicted if the spec allows it', { emptyDir: true }, LENIENT, 'evict'],
    [
      'CKS-16 drain.emptyDir: delete does not allow the eviction of bare pods',
      { ...bare, emptyDir: true },
      { ...STRICT, emptyDir: 'delete' },
      'refuse: barePod: has no controller that would create it again',
    ],
    [
      'CKS-16 a pod that drain.skip selects stays, even while it is terminating',
      { ...terminating, labels: { keep: 'yes' } },
      { ...STRICT, skip: [KEEP] },
      'skip',
    ],
    [
      'CKS-16 a selector with a namespace selects no pods of other namespaces',
      { labels: { keep: 'yes' } },
      { ...STRICT, skip: [{ ...KEEP, namespace: 'other' }] },
      'evict',
    ],
    [
      'CKS-16 a pod that drain.waitCompleted selects is not evicted while it runs',
      { ...bare, labels: { keep: 'yes' }, emptyDir: true },
      { ...STRICT, waitCompleted: [KEEP] },
      'wait: still running (drain.waitCompleted)',
    ],
    [
      'CKS-16 a pod that drain.waitCompleted selects is evicted when it has finished',
      { ...bare, ...finished, labels: { keep: 'yes' } },
      { ...STRICT, waitCompleted: [KEEP] },
      'evict',
    ],
    [
      'B02 the drain stops waiting for a pod after more than drain.skipWaitForDelete',
      terminating,
      { ...STRICT, skipWaitForDeleteSeconds: 99 },
      'skip: terminating for longer than drain.skipWaitForDelete',
    ],
    [
      'B02 the drain still waits for a pod after exactly drain.skipWaitForDelete',
      terminating,
      { ...STRICT, skipWaitForDeleteSeconds: 100 },
      'wait: terminating',
    ],
    [
      'B02 drain.skipWaitForDelete starts after the grace period of the pod',
      { terminating: true, deletionAgeSeconds: 3_000, overdueSeconds: 0 },
      { ...STRICT, skipWaitForDeleteSeconds: 99 },
      'wait: terminating',
    ],
    [
      'B02 drain.unreachableWait does not apply if the node is ready',
      { ...terminating, deletionAgeSeconds: 301 },
      STRICT,
      'wait: terminating',
    ],
  ])('%s', (_, pod, policy, expected) => {
    expect(said(podVerdict(aPod(pod), policy, FACTS))).toBe(expected)
  })

  it.each<[number, number, string]>([
    [300, 3_000, 'wait: terminating'],
    [3_000, 300, 'wait: terminating'],
    [301, 301, 'skip: terminating for over 300 s, and the kubelet did not report during this time'],
  ])(
    'B02 a pod has been terminating for %i s, and its kubelet has been silent for %i s: %s',
    (deletionAgeSeconds, silentSeconds, expected) => {
      const pod = aPod({ terminating: true, deletionAgeSeconds })

      expect(said(podVerdict(pod, STRICT, { ...FACTS, silentSeconds }))).toBe(expected)
    },
  )

  it.each<[string, PodRecord['controller'], string | null]>([
    ['a DaemonSet of apps/v1', DAEMON_SET, 'shop/logs'],
    ['a DaemonSet of an API version that no longer exists', { ...DAEMON_SET, apiVersion: 'extensions/v1beta1' }, null],
    ['a controller of another kind', { ...DAEMON_SET, kind: 'ReplicaSet' }, null],
    ['no controller', null, null],
  ])('CKS-16 finds the DaemonSet of a pod by its controller: %s', (_, controller, expected) => {
    expect(daemonSetOf(aPod({ controller }))).toBe(expected)
  })

  it('CKS-16 names a pod with its namespace', () => {
    expect(podName(aPod())).toBe('shop/web-1')
  })
})
