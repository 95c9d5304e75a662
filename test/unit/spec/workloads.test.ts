import { describe, expect, it } from 'vitest'
import { workloadPolicy } from '../../../src/core/workloads/workload.ts'
import { request, specOf, wrongIn } from './requests.ts'

describe('the field workloads', () => {
  it.each([{}, { workloads: {} }])('has the defaults in %j', (fields) => {
    expect(workloadPolicy(specOf(request(fields)))).toEqual({
      recovery: 'wait',
      timeoutSeconds: 600,
      maxUnavailable: { percent: 25 },
      skip: [],
    })
  })

  it.each([
    ['recovery', false],
    ['timeout', '600'],
    ['maxUnavailable', 0],
    ['maxUnavailable', '120%'],
    ['skip', [{}]],
    ['skip', [{ namespace: '*' }]],
    ['skip', [{ namespace: 'pr-.*' }]],
  ])('refuses %s: %j', (field, value) => {
    expect(wrongIn(request({ workloads: { [field]: value } }))).toEqual([expect.stringContaining(`workloads.${field}`)])
  })
})
