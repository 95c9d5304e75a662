import { expect, it } from 'vitest'
import { planRollout } from '../../../../src/core/choice/plan.ts'
import { sayFinding } from '../../../../src/core/findings/finding.ts'
import { START_POSITION } from '../../../../src/core/model/batch.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import { firstHoldups } from '../../../../src/core/safety/first-preflight.ts'
import { aWorker, several, someFacts } from '../../../support/builders.ts'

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

it.each<[string, Member[], boolean[]]>([
  ['takes a healthy node before a broken one', [aWorker('w-1'), { ...unready, isBroken: true }], [true]],
  ['has nothing to do', [unready], []],
  ['first starts another machine', [aWorker('w-1'), aWorker('w-2', { machine: { power: 'stopped' } }), unready], []],
  [
    'waits for two nodes',
    [
      aWorker('w-1'),
      aWorker('w-2'),
      aWorker('w-8', { machine: { offering: 'large' }, node: { ready: 'notReady' } }),
      unready,
    ],
    [true, false],
  ],
  ['repairs two broken nodes one by one', several(2, aWorker, 'w', { node: { ready: 'notReady' } }), [true]],
])('CKS-12 a plan names each holdup, and the remedies once, if it %s', (_, members, hasRemedies) => {
  const facts = someFacts(members)

  const findings = firstHoldups(planRollout(facts, START_POSITION), facts, { tolerateUnready: 0, startStopped: true })

  expect(findings.map(({ remedies }) => remedies !== undefined)).toEqual(hasRemedies)
})
