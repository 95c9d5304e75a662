import { expect, it } from 'vitest'
import type { How } from '../../../src/core/model/batch.ts'
import { microK8sWarnings } from '../../../src/core/safety/microk8s.ts'
import { aWorker } from '../../support/builders.ts'

const work = (name: string, role: string, how: How = 'roll') => ({
  how,
  member: aWorker(name, { node: { labels: { [`node.kubernetes.io/microk8s-${role}`]: `microk8s-${role}` } } }),
})

it.each([
  ['two control nodes', [work('b', 'controlplane'), work('a', 'controlplane'), work('c', 'worker')], ['a, b']],
  ['only worker nodes', [work('c', 'worker')], []],
  ['a control node that is only started', [work('a', 'controlplane', 'start')], []],
  ['a machine without a Node', [{ how: 'roll' as const, member: aWorker('a', { node: null }) }], []],
])('the check for MicroK8s judges a rollout of %s', (_, works, subjects) => {
  expect(microK8sWarnings(works).map(({ subject }) => subject)).toEqual(subjects)
})
