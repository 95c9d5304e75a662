import { expect, it } from 'vitest'
import { patienceSeconds } from '../../../../src/core/drain/successor-patience.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import { aPod } from '../../../support/builders.ts'

const ALL = { matchLabels: {}, matchExpressions: [] }
const APART = { avoidsNearby: [{ topologyKey: 'topology.kubernetes.io/zone', selector: ALL }] }

it.each<[string, 'auto' | 'selector', Partial<PodRecord>, boolean, number]>([
  ['the successor is starting', 'auto', { graceSeconds: 30 }, false, 435],
  ['the pod needs most of the drain to end', 'auto', { graceSeconds: 800 }, false, 50],
  ['the grace period is longer than the drain', 'auto', { graceSeconds: 3600 }, false, 450],
  ['the successor has no node', 'auto', {}, true, 30],
  ['the successor has no node', 'selector', {}, true, Infinity],
  ['the successor has no node, and avoids other pods on a node', 'selector', { avoids: [ALL] }, true, Infinity],
  ['the pod keeps its successor out of its zone', 'selector', APART, true, 30],
  ['the successor is starting in another zone', 'selector', APART, false, Infinity],
])('limits the wait for a successor: %s (%s)', (_, mode, pod, lacksNode, seconds) => {
  const startFirst = mode === 'auto' ? mode : [{ namespace: 'shop', ...ALL }]

  expect(
    patienceSeconds({ pod: aPod(pod), leftSeconds: 900, lacksNode }, { startFirst, gracePeriodSeconds: null }),
  ).toBe(seconds)
})
