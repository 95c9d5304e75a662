import { expect, it } from 'vitest'
import { errorOf, stateOfJob } from '../../../src/providers/cloudstack/errors.ts'

it.each([
  ['a concurrent operation', 530, 4300, 'conflict', 'notYet'],
  ['no host with enough capacity', 530, 4335, 'capacity', 'capacity'],
  ['an account limit', 431, 4370, 'capacity', 'capacity'],
  ['too many requests', 530, 4545, 'throttled', 'failed'],
  ['an invalid parameter', 431, 4350, 'refused', 'failed'],
])('CKS-25 recognizes %s by its cserrorcode', (_, errorcode, cserrorcode, kind, state) => {
  const error = errorOf('stop w-1', { code: errorcode, exception: cserrorcode, text: 'no details' })
  const job = stateOfJob({ jobstatus: 2, jobresultcode: 530, jobresult: { errorcode, cserrorcode, errortext: 'x' } })

  expect([error.kind, job.kind]).toEqual([kind, state])
})

it.each([
  ['job cancelled because of management server restart or shutdown', 'notYet'],
  ['Unable to start instance w-1, see management server log for details', 'failed'],
  ['Unable to start a VM [1] due to [Unable to create a deployment for VM instance 1].', 'capacity'],
  ["Maximum amount of resources of Type = 'cpu' is exceeded", 'capacity'],
  ["Maximum number of resources of type 'memory' for account name=a has been exceeded.", 'capacity'],
])('CKS-25 reads the job error 530 "%s" as %s', (errortext, kind) => {
  expect(stateOfJob({ jobstatus: 2, jobresult: { errorcode: 530, errortext } }).kind).toBe(kind)
})
