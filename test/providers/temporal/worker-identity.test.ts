import { expect, it } from 'vitest'
import { placeIn, workerIdentity } from '../../../src/providers/temporal/executions.ts'

it.each([
  ['outside of Kubernetes', null],
  ['in a pod', { namespace: 'noderoll', pod: 'worker-7d9c-x2k', node: 'ip-10-0-0-1.eu-west-1.compute.internal' }],
])('CKS-24 the Temporal identity of a worker %s contains its pod and node, if it has them', (_, place) => {
  expect(placeIn(workerIdentity(place))).toEqual(place)
})

it('CKS-24 reads no pod or node from a Temporal identity that noderoll did not write', () => {
  expect(placeIn('12@laptop')).toBeNull()
  expect(placeIn('12@host pod=half node=')).toBeNull()
})
