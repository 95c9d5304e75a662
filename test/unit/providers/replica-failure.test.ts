import { expect, it } from 'vitest'
import { whyPodsAreRefused } from '../../../src/providers/kubernetes/replica-failure.ts'

const DENIED = 'pods "web-1" is forbidden: violates PodSecurity "restricted:latest"'
const failure = (more = {}) => [
  { type: 'ReplicaFailure', status: 'True', reason: 'FailedCreate', message: DENIED, ...more },
]

it.each([
  ['admission denies its pods', { replicas: 1, updatedReplicas: 1, conditions: failure() }, DENIED],
  ['its only pod is detached, and the successor is denied', { conditions: failure() }, DENIED],
  ['only a new version may be denied', { replicas: 2, conditions: failure() }, null],
  ['an eviction would free its quota', { conditions: failure({ message: 'forbidden: exceeded quota: one' }) }, null],
  ['it cannot delete a pod', { conditions: failure({ reason: 'FailedDelete' }) }, null],
  ['the failure is over', { conditions: failure({ status: 'False' }) }, null],
  ['it has no status', null, null],
])('whether a Deployment gets no successor for an evicted pod if %s', (_, status, why) => {
  expect(whyPodsAreRefused(status)).toBe(why)
})
