import { expect, it } from 'vitest'
import type { ArmFault } from '../../../simulation/arm/arm-faults.ts'
import { AzureBed, D4 } from '../../support/azure/azure-bed.ts'
import { GROUP } from '../../support/azure/stand-in.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'

const answer = (status: number, code: string, retryAfterSeconds?: number): ArmFault['effect'] => ({
  ...{ kind: 'answer', status, error: { code, message: `${code}, says the stand-in` } },
  ...(retryAfterSeconds === undefined ? {} : { retryAfterSeconds }),
})

describeRollout('a rollout of Azure VMs with failing Azure calls', {}, (bed) => {
  const azure = new AzureBed(bed)

  // This test covers one error of each kind. test/support/azure/error-codes.ts lists all error codes.
  it.each<{ what: string; effect: ArmFault['effect']; sent: number }>([
    { what: 'a conflict with another request', effect: answer(409, 'Conflict'), sent: 2 },
    { what: 'throttling with Retry-After', effect: answer(429, 'OperationNotAllowed', 1), sent: 2 },
    { what: 'a gateway timeout', effect: answer(503, 'ServerTimeout'), sent: 2 },
    {
      what: 'an operation that another operation cancelled',
      effect: { kind: 'operationFails', error: { code: 'OperationPreempted', message: 'preempted' } },
      sent: 2,
    },
    {
      what: 'an operation that reports a timeout but succeeds',
      effect: { kind: 'happensAnyway', error: { code: 'VMStartTimedOut', message: 'may still start' } },
      sent: 1,
    },
    { what: 'a lost response', effect: { kind: 'answerLost' }, sent: 1 },
    { what: 'an operation that Azure no longer knows', effect: { kind: 'forgotten' }, sent: 1 },
    { what: 'a response without the URL of the operation', effect: { kind: 'noAsyncHeader' }, sent: 1 },
  ])(
    'CKS-17 completes each VM operation exactly once despite a fault in its first call: $what',
    async ({ effect, sent }) => {
      await azure.startCluster({
        workers: 1,
        delays: { deallocateMs: 30, startMs: 30, updateMs: 30, diskMs: 30 },
        prepare: (arm) => arm.addPlacementGroup({ resourceGroup: GROUP, name: 'ppg-a' }),
      })
      const calls = ['deallocate', 'updateVm', 'updateDisk', 'start'] as const
      for (const call of calls) azure.arm.faults.add({ vm: 'w-1', call, effect, count: 1 })
      await bed.startWorker()

      const end = await azure.roll({
        pools: { worker: { offering: D4, rootDiskGiB: 128 } },
        batchTimeout: '120s',
      })

      expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1'] }, state: 'Running' } })
      expect(azure.acts()).toEqual(calls.map((call) => `${call} w-1`))
      expect(azure.acts(false)).toHaveLength(calls.length * sent)
      expect(marksOf(await bed.node('w-1'))).toEqual([])
    },
  )
})
