import { expect, it } from 'vitest'
import { indexedPod } from '../../../src/providers/kubernetes/pods/indexed-pod.ts'
import { PodIndex } from '../../../src/providers/kubernetes/pods/pod-index.ts'
import { readPod } from '../../../src/providers/kubernetes/pods/pod-record.ts'

/** The pod is created at 0, and read at 100. `start` and `ready` are by the clock of its node. */
type Report = readonly [by: 'list' | 'watch', at: number, start: number, ready: number]

const msOf = (seconds: number) => Date.UTC(2027, 0) + seconds * 1000
const timeOf = (seconds: number) => new Date(msOf(seconds)).toISOString()
const podOf = ([, , start, ready]: Report) => ({
  metadata: { name: 'web', uid: 'web', creationTimestamp: timeOf(0) },
  status: {
    startTime: timeOf(start),
    conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: timeOf(ready) }],
  },
})

it.each<[string, number, Report, Report?]>([
  ['is right', 90, ['watch', 12, 0, 10]],
  ['is right, in a list', 90, ['list', 50, 0, 10]],
  ['is right, and the pod changes otherwise', 90, ['list', 50, 0, 10], ['watch', 80, 0, 10]],
  ['is ahead', 90, ['watch', 10, 900, 910]],
  ['is ahead, also after a list', 90, ['watch', 10, 900, 910], ['list', 50, 900, 910]],
  ['is ahead, and only a list shows that', 50, ['list', 50, 900, 910]],
  ['is behind', 90, ['watch', 10, -900, -890]],
  ['is behind, and only a list shows that', 90, ['list', 50, -900, -890]],
  ['was ahead', 80, ['watch', 10, 900, 910], ['watch', 20, 900, 20]],
  ['was behind, in a list', 90, ['list', 50, -900, 10]],
])('if the clock of its node %s, a pod has been Ready for %i s', (_, seconds, first, last = first) => {
  const index = new PodIndex()
  for (const report of [first, last]) {
    const [pod, atMs] = [indexedPod(podOf(report)), msOf(report[1])]
    if (report[0] === 'list') index.replaceAll([pod], atMs)
    else index.update(pod, { atMs, isLive: true })
  }

  const read = [...index.view(() => msOf(100)).all(), index.recordOf(readPod(podOf(last)), msOf(100))]

  expect(read.map(({ readySeconds }) => readySeconds)).toEqual([seconds, seconds])
})
