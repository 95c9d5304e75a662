import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'

const ERROR = { code: 'AllocationFailed', message: 'Allocation failed. We do not have sufficient capacity.' }

describeRollout('a replacement without capacity for all additional machines', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)

  async function expectReplaced(): Promise<void> {
    const ids = azure.machines().map((id) => Number(id.split('/')[1]))
    expect([azure.capacity(), ids.length, ids.every((id) => id >= 5)]).toEqual([5, 5, true])
    expect((await bed.nodes()).map((node) => [marksOf(node), isCordoned(node)])).toEqual(ids.map(() => [[], false]))
    expect((await bed.record())?.groups).toBeUndefined()
  }

  it.each([
    { when: 'immediately', kind: 'answer' as const },
    { when: 'later', kind: 'operationFails' as const },
  ])('VMSS-11 adds only one machine at a time if Azure reports $when that it cannot add three', async ({ kind }) => {
    await azure.startScaleSets({ workers: { capacity: 5 } })
    useNewImage(azure)
    azure.arm.faults.add({ call: 'updateScaleSet', count: 1, effect: { kind, status: 409, error: ERROR } })
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { maxSurge: 3 } } })

    expect(end).toMatchObject({
      kind: 'completed',
      result: { done: { count: 5 }, warnings: [expect.stringContaining('now adds only one machine at a time')] },
    })
    expect(azure.deletions().filter(({ wasCordoned }) => !wasCordoned).length).toBe(kind === 'answer' ? 0 : 3)
    await expectReplaced()
  })

  it('VMSS-11 deletes the old machine first if there is no capacity for any other, and maxUnavailable allows it', async () => {
    await azure.startScaleSets({ workers: { capacity: 5 } })
    useNewImage(azure)
    const effect = { kind: 'answer', status: 409, error: ERROR } as const
    azure.arm.faults.add({ call: 'updateScaleSet', count: 1, effect })
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { maxSurge: 1, maxUnavailable: 1 } } })

    expect(end).toMatchObject({
      kind: 'completed',
      result: { done: { count: 5 }, warnings: [expect.stringContaining('deletes each old machine before it adds')] },
    })
    expect(Math.max(...(azure.capacitiesSet() as number[]))).toBe(5)
    await expectReplaced()
  })
})
