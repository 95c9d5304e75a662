import { expect, it } from 'vitest'
import { unknownJobs } from '../../../../src/core/drain/unknown-jobs.ts'
import { aPod, DRAIN_POLICY } from '../../../support/builders.ts'

const TRAIN = aPod({
  namespace: 'ml',
  runsToEnd: true,
  controller: { apiVersion: 'batch/v1', kind: 'Job', name: 'train' },
})

it.each([
  ['a typo beside a running job', 'trian', [TRAIN], ['unknownWorkload']],
  ['the name of that job', 'train', [TRAIN], []],
  ['a job that is over, on nodes without a job', 'train', [aPod()], []],
])('a drain that waits for a job, with %s', (_, name, pods, codes) => {
  const waitCompleted = [{ namespace: null, matchLabels: {}, matchExpressions: [], run: `ml/${name}` }]

  expect(unknownJobs({ ...DRAIN_POLICY, waitCompleted }, pods, pods).map(({ code }) => code)).toEqual(codes)
})
