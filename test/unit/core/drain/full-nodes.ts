import type { NodeRecord } from '../../../../src/core/model/node.ts'
import type { BudgetRecord, PodRecord } from '../../../../src/core/model/pods.ts'
import { aNode, aPod } from '../../../support/builders.ts'

/** A pod of a Deployment that requests this many GiB. */
export function podOf(name: string, nodeName: string | null, gib = 1, more: Partial<PodRecord> = {}): PodRecord {
  const [app = ''] = name.split('-')
  const controller = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: `${app}-abc` }
  const labels = { app, 'pod-template-hash': 'abc' }
  return aPod({ name, uid: name, nodeName, controller, labels, requests: { cpu: 0, memoryMiB: gib * 1024 }, ...more })
}

/** The nodes w-1, w-2 and so on, with this many GiB. */
export function nodesOf(...sizes: number[]): NodeRecord[] {
  return sizes.map((gib, at) => aNode(`w-${at + 1}`, { cpu: 4, memoryMiB: gib * 1024 }))
}

export function budgetOf(app: string, expectedPods: number, mayLose: number): BudgetRecord {
  const counts = {
    expectedPods,
    currentHealthy: expectedPods,
    desiredHealthy: expectedPods - mayLose,
    disruptionsAllowed: mayLose,
  }
  return { namespace: 'shop', name: app, selector: { matchLabels: { app }, matchExpressions: [] }, ...counts }
}
