import { expect, it } from 'vitest'
import type { PodRecord } from '../../../../src/core/model/pods.js'
import { costlyLoops } from '../../../../src/core/rescue/crash-loops.js'
import { podsToTry, startThereByHand } from '../../../../src/core/rescue/trials.js'
import type { Judged } from '../../../../src/core/workloads/judgement.js'
import { timingOf } from '../../../../src/core/workloads/pod-health.js'
import { ListedPods } from '../../../../src/core/workloads/pod-lookup.js'
import { surroundingsOf } from '../../../../src/core/workloads/surroundings.js'
import { aPod, DRAIN_POLICY } from '../../../support/builders.js'

const around = surroundingsOf([], timingOf({ timeoutSeconds: 600 }), 0)
const judge = (pods: PodRecord[], more = {}) =>
  ({
    verdict: 'whole',
    pods,
    available: pods,
    gaps: [],
    oldGaps: [],
    workload: { wanted: 1, minReadySeconds: 0 },
    around,
    ...more,
  }) as unknown as Judged
const instance = (role: string) =>
  aPod({
    uid: role,
    claims: [role],
    labels: { role },
    controller: { apiVersion: 'apps/v1', kind: 'StatefulSet', name: role },
  })

it.each([
  ['spares a primary whose replica has its own StatefulSet', [instance('replica')], 0],
  ['moves a database without a replica', [], 1],
])('a trial %s', (_, others, count) => {
  const primary = instance('master')

  expect(podsToTry(judge([primary]), new ListedPods([primary, ...others]), DRAIN_POLICY)).toHaveLength(count)
})

it.each([
  ['the only writer', [aPod({ writesTo: 'data' })], 'scale the workload to 0'],
  ['one of two writers', [aPod({ writesTo: 'data' }), aPod({ writesTo: 'data' })], 'delete one such pod'],
  ['a pod without data', [aPod()], 'delete one such pod'],
])('says how to move %s by hand', (_, pods, advice) => {
  expect(startThereByHand({ id: 'web', nodes: [], ranSeconds: 0 }, judge(pods)).text).toContain(advice)
})

it.each([
  [20, 0],
  [130, 1],
])('counts old restarts, %i s after the change of the node, as %i long loops', (seconds, count) => {
  const pod = aPod({ ready: false, crash: { count: 9, ranSeconds: 1, upSeconds: 0 } })
  const judged = judge([pod], {
    ready: 0,
    expected: 1,
    gaps: [{ cause: 'blamed', pod }],
    guards: { workloads: { maxUnavailable: { count: 1 } } },
    around: { ...around, changed: new Map([['w-1', -seconds * 1000]]) },
  })

  expect(costlyLoops(judged, new ListedPods([pod]))).toHaveLength(count)
})
