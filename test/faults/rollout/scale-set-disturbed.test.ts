import { expect, it } from 'vitest'
import { cancelSignal } from '../../../src/api/messages.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER, marksOf } from '../../support/rollout/rollout-bed.ts'

const STEPS = ['chooseNodes', 'addMachine', 'preflightBatch', 'cordonNodes', 'drainNode', 'removeMachine', 'release']

describeRollout('a replacement of five scale set instances that is disturbed', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)

  async function start(): Promise<void> {
    await azure.startScaleSets({ workers: { capacity: 5 } }, { delays: { createMs: 200, deleteMs: 200 } })
    useNewImage(azure)
    await bed.startWorker()
  }

  /** Calls `disturb` right before the second activity of this type, or before the first `release`. */
  function atStep(step: string, disturb: () => Promise<void> | void): void {
    let left = step === 'release' ? 1 : 2
    bed.beforeStep = async (activity) => {
      if (activity !== step || --left !== 0) return
      await disturb()
    }
  }

  async function expectClean(): Promise<void> {
    expect(azure.deletions().filter(({ wasCordoned, pods }) => !wasCordoned || pods.length > 0)).toEqual([])
    expect((await bed.nodes()).filter((node) => marksOf(node).length > 0 || isCordoned(node))).toEqual([])
    expect(azure.capacity()).toBe(azure.machines().length)
    expect(azure.protectedMachines()).toEqual([])
    expect(await bed.leaseHolder()).toBeNull()
  }

  it.each(STEPS)('VMSS-05, VMSS-08 finishes the nodes in progress after a cancel at the step %s', async (step) => {
    await start()
    atStep(step, () => bed.client.workflow.getHandle(`cluster-rollout/${CLUSTER}`).signal(cancelSignal, {}))

    const end = await azure.roll({ pools: { worker: { maxSurge: 2 } } })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: step === 'release' ? 'done' : 'cancelled' } })
    await expectClean()
    const surplus = azure.capacity() - 5
    const said = end.kind === 'completed' ? end.result.warnings.join() : ''
    expect([surplus <= 2, said.includes('The next rollout uses')]).toEqual([true, surplus > 0])
  })

  it.each(STEPS)('VMSS-05 keeps the instance that another client adds at the step %s', async (step) => {
    await start()
    atStep(step, () => azure.arm.scaleSets.change('workers', { capacity: azure.capacity() + 1 }))

    // Replace one instance at a time, so that noderoll can always distinguish the other client's change from its own.
    const end = await azure.roll({ pools: { worker: { maxSurge: 1 } } })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 5 } } })
    await expectClean()
    expect(azure.machines().length).toBe(6)
    expect(azure.machines().every((id) => Number(id.split('/')[1]) >= 5)).toBe(true)
  })
})
