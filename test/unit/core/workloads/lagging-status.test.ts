import { expect, it } from 'vitest'
import type { Step } from '../../../../src/activities/run/define-step.js'
import { workloadCheck } from '../../../../src/activities/workloads/workload-check.js'
import type { Batch } from '../../../../src/core/choice/batch.js'
import type { PodRecord } from '../../../../src/core/pods.js'
import type { RolloutSpec } from '../../../../src/core/spec.js'
import { aPod } from '../../../support/builders.js'

const controller = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'web' }
const on = (nodeName: string, more: Partial<PodRecord> = {}) =>
  aPod({ namespace: 'shop', name: nodeName, nodeName, controller, ready: true, ...more })

it.each([
  ['is not evicted yet', on('w-1'), 0],
  ['is terminating', on('w-1', { terminating: true }), 0],
  ['starts elsewhere', on('w-4', { ready: false }), 0],
  ['is Ready elsewhere', on('w-4'), 1],
])('chooses by the pods if the status is whole, and the pod of a node in progress %s', async (_name, first, nodes) => {
  const pods = [first, on('w-2'), on('w-3')]
  const cluster = {
    workload: async () => ({ ready: 3, available: 3, wanted: 3, revision: 'a' }),
    podsOn: async (node: string) => pods.filter(({ nodeName }) => nodeName === node),
    searchPods: async (_search: unknown, see: (pod: PodRecord) => void) => pods.map(see).length > 0,
  }
  const check = await workloadCheck(
    { connections: { cluster }, attempt: {} } as unknown as Step,
    { limits: {} } as RolloutSpec,
    { inProgress: { 'StatefulSet shop/web': [3, 3] }, due: [], occupied: ['w-1'] },
    [{ machineId: '1', node: 'w-1', isDraining: true }],
    async () => [],
    [],
  )

  const admitted = await check.admit({ nodes: [{ node: 'w-2', how: 'roll' }] } as unknown as Batch)

  expect(admitted.nodes).toHaveLength(nodes)
})
