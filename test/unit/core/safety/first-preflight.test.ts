import { expect, it } from 'vitest'
import { planRollout } from '../../../../src/core/choice/plan.js'
import { sayFinding } from '../../../../src/core/findings/finding.js'
import { START_POSITION } from '../../../../src/core/model/batch.js'
import type { Member } from '../../../../src/core/model/member.js'
import { firstHoldups } from '../../../../src/core/safety/first-preflight.js'
import { aWorker, someFacts } from '../../../support/builders.js'

const unready = aWorker('w-9', { machine: { offering: 'large' }, node: { ready: 'notReady' } })

it.each<[string, Member, number, unknown[]]>([
  [
    'fails if another node is not Ready',
    unready,
    0,
    [expect.stringMatching(/preflight of w-1 would fail now: .*w-9.*Repair w-9.*--skip-node w-9/)],
  ],
  ['passes if the spec tolerates that node', unready, 1, []],
  ['passes if the rollout skips that node', { ...unready, whySkipped: 'skipNodes' }, 0, []],
  [
    'passes if the rollout first starts its machine',
    aWorker('w-9', { machine: { power: 'stopped' }, node: { ready: 'unknown' } }),
    0,
    [],
  ],
  [
    'passes if its machine is still starting',
    aWorker('w-9', { machine: { power: 'starting' }, node: { ready: 'unknown' } }),
    0,
    [],
  ],
  ['passes if all nodes are Ready', aWorker('w-9'), 0, []],
])('CKS-12 the first preflight of a plan %s', (_, other, tolerateUnready, expected) => {
  const facts = someFacts([aWorker('w-1'), aWorker('w-2'), other])

  expect(
    firstHoldups(planRollout(facts, START_POSITION), facts, { tolerateUnready, startStopped: true }).map(sayFinding),
  ).toEqual(expected)
})
