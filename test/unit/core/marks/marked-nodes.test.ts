import { expect, it } from 'vitest'
import { whyMarked } from '../../../../src/core/marks/marked-nodes.ts'
import type { Marks } from '../../../../src/core/model/marks.ts'
import { releaseDecision } from '../../../../src/core/safety/release.ts'
import { ACTED, aMachine, aNode, CORDONED_BY_US, FAILED, QUARANTINE } from '../../../support/builders.ts'

const OURS = QUARANTINE.rollout
const OTHER = 'localhost:7233/default/cluster-rollout/prod/run-2'

it.each<[string, Marks, string | null, string]>([
  [
    'its pods are being evicted',
    CORDONED_BY_US,
    OURS,
    'cordoned at 2026-01-02T03:04:05Z by the rollout that holds the lock; its machine has not been changed yet',
  ],
  [
    'its machine is being stopped',
    ACTED,
    OURS,
    'cordoned at 2026-01-02T03:04:05Z by the rollout that holds the lock; the change of its machine has begun',
  ],
  [
    'its rollout was terminated before the stop',
    CORDONED_BY_US,
    null,
    'cordoned by a rollout that has ended; to return the node to service, run noderoll release --file SPEC (or the workflow releaseCluster)',
  ],
  [
    'its rollout was terminated during the stop',
    ACTED,
    null,
    'a rollout began to change its machine (stop), and the node has not restarted since',
  ],
  [
    'another rollout has started since',
    CORDONED_BY_US,
    OTHER,
    'cordoned by an earlier rollout; the rollout that holds the lock will recover it',
  ],
  [
    'it has failed in a step whose name has two words',
    { ...FAILED, failure: FAILED.failure && { ...FAILED.failure, step: 'removeMachine' } },
    OURS,
    'the step "delete machine" failed: not ready',
  ],
  ['it has failed in the running rollout', FAILED, OURS, 'the step "verify" failed: not ready'],
  [
    'it is in quarantine',
    { ...CORDONED_BY_US, quarantine: QUARANTINE },
    OURS,
    `in quarantine (since ${QUARANTINE.at}): ${QUARANTINE.reason}`,
  ],
])('CKS-06 reports why a node has marks of noderoll: %s', (_, marks, working, expected) => {
  const node = aNode('w-1', { unschedulable: true, marks })

  expect(whyMarked(node, releaseDecision(node, aMachine('w-1')), working)).toBe(expected)
})
