import { expect, it } from 'vitest'
import {
  detachChange,
  handBackChange,
  hasMoveMarks,
  isDetached,
  type PodChange,
  reattachChange,
} from '../../../../src/core/drain/detached.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import { aPod } from '../../../support/builders.ts'

const SYNC = 'argocd.argoproj.io/sync-options'
const COMPARE = 'argocd.argoproj.io/compare-options'

function patched(pod: PodRecord, change: PodChange): PodRecord {
  const merged = (field: keyof PodChange) =>
    Object.fromEntries(
      Object.entries({ ...pod[field], ...change[field] }).flatMap(([key, value]) =>
        value === null ? [] : [[key, value]],
      ),
    )
  return { ...pod, labels: merged('labels'), annotations: merged('annotations') }
}

it.each([{}, { [SYNC]: 'Replace=true' }, { [SYNC]: 'Prune=false', [COMPARE]: 'IgnoreExtraneous' }])(
  'protects a detached pod from pruning by Argo CD, and restores the annotations %j',
  (annotations) => {
    const pod = aPod({ labels: { 'pod-template-hash': 'abc' }, annotations })

    const detached = patched(pod, detachChange(pod, 1))

    expect(detached.annotations).toMatchObject({ [SYNC]: 'Prune=false', [COMPARE]: 'IgnoreExtraneous' })
    expect(patched(detached, reattachChange(detached))).toEqual(pod)
  },
)

it('keeps the options of Argo CD on a pod that an older version has detached', () => {
  const annotations = { 'noderoll.io/replica-set': 'web-abc', [SYNC]: 'Replace=true' }
  const detached = aPod({ labels: { 'noderoll.io/detached': 'abc' }, annotations })

  expect(patched(detached, reattachChange(detached)).annotations).toEqual({ [SYNC]: 'Replace=true' })
})

it('counts a pod as detached until its adoption, and restores it even after a second move', () => {
  const pod = aPod({ labels: { 'pod-template-hash': 'abc' }, annotations: { [SYNC]: 'Replace=true' } })
  const detached = patched(pod, detachChange(pod, 1))

  const adopted = patched(detached, handBackChange(detached))

  expect(isDetached({ ...adopted, controller: null })).toBe(true)
  expect(isDetached(adopted)).toBe(false)
  for (const marked of [adopted, patched(adopted, detachChange(adopted, 1))]) {
    expect(hasMoveMarks(marked)).toBe(true)
    expect(patched(marked, reattachChange(marked))).toEqual(pod)
  }
})
