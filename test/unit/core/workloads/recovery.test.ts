import { describe, expect, it } from 'vitest'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import { EMPTY_LEDGER, withChange, withDisturbed, withRecovered } from '../../../../src/core/workloads/ledger.ts'
import { provesNode } from '../../../../src/core/workloads/new-pods.ts'
import { workloadOf } from '../../../../src/core/workloads/workload.ts'
import { aPod } from '../../../support/builders.ts'
import { AROUND, LOOPS } from './situations.ts'

const WEB = 'Deployment shop/web'
const of = (ready: number, wanted: number) => ({ ready, wanted })
const ownedBy = (kind: string, name: string, apiVersion = 'apps/v1') => ({ controller: { apiVersion, kind, name } })
const BEFORE = { id: WEB, ...of(3, 3), revision: 'a', atMs: 0 }

describe('the workload of a pod', () => {
  it.each<[string, Partial<PodRecord>, string | null]>([
    ['a Deployment', { ...ownedBy('ReplicaSet', 'web-5d8'), labels: { 'pod-template-hash': '5d8' } }, WEB],
    ['a ReplicaSet without a Deployment', ownedBy('ReplicaSet', 'web-5d8'), 'ReplicaSet shop/web-5d8'],
    [
      'a kind of an operator',
      ownedBy('StatefulSet', 'db', 'apps.kruise.io/v1beta1'),
      'StatefulSet.apps.kruise.io shop/db',
    ],
    ['a Job', { ...ownedBy('Job', 'report', 'batch/v1'), runsToEnd: true }, null],
    ['a static pod', { ...ownedBy('Node', 'w-1', 'v1'), mirror: true }, null],
    ['no controller', { controller: null }, null],
  ])('%s', (_, pod, id) => {
    expect(workloadOf(aPod(pod))).toBe(id)
  })
})

describe('whether a pod proves that a changed node can start pods', () => {
  it.each<[string, Partial<PodRecord>, boolean]>([
    ['a new, Ready pod', {}, true],
    ['a pod that survived the change', { ageSeconds: 9_000 }, false],
    ["a pod on the host's network", { hostNetwork: true }, false],
    ['a pod that is not Ready', { ready: false }, false],
    ['a pod in a crash loop', LOOPS, false],
    ['a pod on another node', { nodeName: 'w-1' }, false],
  ])('%s', (_, pod, proves) => {
    expect(provesNode(aPod({ nodeName: 'new-1', ageSeconds: 5, ...pod }), AROUND)).toBe(proves)
  })
})

describe('what a rollout remembers about workloads', () => {
  const disturbed = withDisturbed(EMPTY_LEDGER, [BEFORE])

  it('keeps the first state of a workload until it has recovered', () => {
    const later = { ...BEFORE, ready: 2 }

    expect(withDisturbed(disturbed, [later]).open).toEqual([BEFORE])
    expect(withDisturbed(withRecovered(disturbed, [WEB]), [later])).toMatchObject({ open: [later] })
  })

  it('stays below 500 kB after 6,000 nodes and 12,000 workloads', () => {
    let ledger = EMPTY_LEDGER
    const atMs = Date.UTC(2026, 0)
    for (let node = 0; node < 6_000; node++) {
      ledger = withChange(ledger, {
        pool: 'worker',
        name: `aks-general-12345678-vmss00${node}`,
        token: 't'.repeat(36),
        sinceMs: atMs,
      })
      if (node % 10 > 0) continue
      const ids = Array.from({ length: 20 }, (_, pod) => `Deployment team-${node}/checkout-service-${pod}`)
      ledger = withRecovered(
        withDisturbed(
          ledger,
          ids.map((id) => ({ ...BEFORE, id, atMs })),
        ),
        ids,
      )
    }

    expect(JSON.stringify(ledger).length).toBeLessThan(500_000)
  })
})
