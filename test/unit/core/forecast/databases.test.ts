import { expect, it } from 'vitest'
import { orderNotes, unprobedReplicas } from '../../../../src/core/forecast/databases.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import type { WorkloadPolicy } from '../../../../src/core/model/spec.ts'
import { ListedPods } from '../../../../src/core/workloads/pod-lookup.ts'
import { DEFAULT_POLICY } from '../../../../src/core/workloads/workload.ts'
import { podOf } from '../drain/full-nodes.ts'

const UNPROBED = { hasUnprobedData: true } as const
const AGENT = { controller: { apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'db' } }
const SKIPS_SHOP = { skip: [{ namespace: 'shop', matchLabels: {}, matchExpressions: [] }] }

it.each<[string, number, Partial<PodRecord>, Partial<WorkloadPolicy>, string[]]>([
  ['two replicas with data and without a probe', 2, UNPROBED, {}, ['shop/db has data .* 30 s']],
  ['such replicas and a longer time limit', 3, UNPROBED, { timeoutSeconds: 1_200 }, ['shop/db has data .* 60 s']],
  ['replicas with a probe', 2, {}, {}, []],
  ['a single instance', 1, UNPROBED, {}, []],
  ['a DaemonSet', 2, { ...UNPROBED, ...AGENT }, {}, []],
  ['replicas in workloads.skip', 2, UNPROBED, SKIPS_SHOP, []],
])('what the plan cannot know of %s', (_, length, more, policy, lines) => {
  const pods = Array.from({ length }, (_, at) => podOf(`db-${at}`, `w-${at}`, 1, more))

  const found = unprobedReplicas(pods, new ListedPods(pods), { ...DEFAULT_POLICY, ...policy })

  expect(found.map(({ reason }) => reason)).toEqual(lines.map((line) => expect.stringMatching(line)))
})

it.each<[string, string[], string | undefined, string[][]]>([
  ['no pod is a primary', [], undefined, []],
  ['one node has a primary', ['w-1'], undefined, [['primaryLast', 'w-1', 'shop/db-0 on w-1']]],
  ['one node has two', ['w-1', 'w-1'], undefined, [['primaryLast', 'w-1', 'db-0 on w-1.*db-1 on w-1']]],
  ['each node has one', ['w-1', 'w-2'], undefined, []],
  ['the rollout does not change its node', ['w-9'], undefined, []],
  ['only its node can be drained first', ['w-2'], 'w-2', [['leastOutageFirst', 'w-2', 'w-2 goes first']]],
  [
    'another node of a full cluster goes first',
    ['w-1'],
    'w-2',
    [
      ['leastOutageFirst', 'w-2', 'w-2 goes first'],
      ['primaryLast', 'w-1', 'shop/db-0 on w-1'],
    ],
  ],
])('how the plan explains the order of two nodes if %s', (_, nodes, first, notes) => {
  const primaries = nodes.map((node, at) => podOf(`db-${at}`, node))

  expect(orderNotes({ primaries, ...(first && { first }) }, ['w-1', 'w-2'])).toMatchObject(
    notes.map(([code, subject, reason = '']) => ({ code, subject, reason: expect.stringMatching(reason) })),
  )
})

it('promises no place for a primary if an expired job continues in its old order', () => {
  expect(orderNotes({ primaries: [podOf('db-0', 'w-1')] }, ['w-1', 'w-2'], [{}, { lastTurnMs: 1 }])).toEqual([])
})
