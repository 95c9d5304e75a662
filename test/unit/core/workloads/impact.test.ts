import { describe, expect, it } from 'vitest'
import type { NodeRecord } from '../../../../src/core/model/node.js'
import type { PodRecord } from '../../../../src/core/pods.js'
import { type PlannedDrain, planImpact } from '../../../../src/core/workloads/impact.js'
import { aNode, aPod, DRAIN_POLICY } from '../../../support/builders.js'

const SIZE = { cpu: 4, memoryMiB: 8192 }
const allocatable = { cpu: 3.5, memoryMiB: 7168 }
const AGENT = { name: 'agent-1', controller: { apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'agent' } }
const SECOND = { name: 'web-2', nodeName: 'w-2', labels: { app: 'web' }, requests: { cpu: 2, memoryMiB: 0 } }
const having = (matchLabels: Record<string, string>) => [{ matchLabels, matchExpressions: [] }]

/** Plans the drain of w-1 in a cluster that also has w-2. */
function impactOf(
  pods: Partial<PodRecord>[],
  other: Partial<NodeRecord> = {},
  drain: Partial<PlannedDrain> = {},
): string[] {
  return planImpact({
    nodes: [aNode('w-1', { allocatable }), aNode('w-2', { allocatable, ...other })],
    pods: pods.map(aPod),
    drains: new Map([['w-1', { hasSpare: false, size: SIZE, newSizes: new Map(), ...drain }]]),
    policy: DRAIN_POLICY,
    daemonSets: new Set(['shop/agent']),
    silentSeconds: 0,
  })
}

describe('the impact of a plan', () => {
  it.each<[string, Partial<PodRecord>[], string | null]>([
    ['one replica', [{}], 'its only Ready pod runs on w-1'],
    ['all replicas on one node', [{}, { name: 'web-2' }], 'all its 2 Ready pods run on w-1'],
    ['a second replica that is not Ready', [{}, { ...SECOND, ready: false }], 'its only Ready pod runs on w-1'],
    ['replicas on two nodes', [{}, SECOND], null],
    ['one replica on a node that stays', [SECOND], null],
    ['a DaemonSet and a Job', [AGENT, { runsToEnd: true }], null],
  ])('outage: %s', (_, pods, why) => {
    expect(impactOf(pods)).toEqual(why ? [`ReplicaSet shop/web will be down until a new pod is Ready: ${why}`] : [])
  })

  it.each<[string, Partial<PodRecord>, Partial<NodeRecord>, boolean]>([
    ['exactly enough CPU', { requests: { cpu: 1.5, memoryMiB: 0 } }, {}, true],
    ['too little CPU', { requests: { cpu: 1.6, memoryMiB: 0 } }, {}, false],
    ['too little allocatable memory', { requests: { cpu: 0, memoryMiB: 8000 } }, {}, false],
    ['a cordon', {}, { unschedulable: true }, false],
    ['a taint', {}, { taints: ['gpu:NoSchedule'] }, false],
    [
      'a tolerated taint',
      { tolerations: [{ key: 'gpu', operator: 'Exists', value: '', effect: '' }] },
      { taints: ['gpu:NoSchedule'] },
      true,
    ],
    ['an affinity to its own node', { nodeTerms: having({ 'metadata.name': 'w-1' }) }, {}, false],
    ['an anti-affinity', { avoids: having({ app: 'web' }) }, {}, false],
  ])('room on another node: %s', (_, pod, other, fits) => {
    const line = 'pod shop/web-1 fits on no other node now: it will stay Pending while w-1 is out of service'

    expect(impactOf([pod, SECOND], other)).toEqual(fits ? [] : [line])
    expect(impactOf([pod, SECOND], other, { hasSpare: true })).toEqual([])
  })

  it("subtracts the system's reserve and the DaemonSets from the new size", () => {
    const pods = [
      { requests: { cpu: 1, memoryMiB: 3000 } },
      SECOND,
      { ...AGENT, requests: { cpu: 0.1, memoryMiB: 200 } },
    ]
    const newSizes = new Map([
      ['small', { cpu: 2, memoryMiB: 4096 }],
      ['medium', { cpu: 2, memoryMiB: 6144 }],
    ])

    expect(impactOf(pods, {}, { newSizes })).toEqual([
      'pod shop/web-1 will not fit on w-1 with offering small: it requests 1 CPU and 3000 MiB, and the empty node has about 1.4 CPU and 2872 MiB',
    ])
  })

  it('names 20 refused pods, and says that there are more', () => {
    const lines = impactOf(Array.from({ length: 30 }, (_, index) => ({ name: `bare-${index}`, controller: null })))

    expect(lines[0]).toMatch(/^noderoll will refuse to drain w-1: pod shop\/bare-0 has no controller/)
    expect(lines.slice(20)).toEqual(['the drains will refuse more pods; the plan names only the first 20'])
  })
})
