import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

const STEPS = ['cordonNodes', 'drainNode', 'removeMachine']

describeRollout('a replacement of an instance that another client deletes', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)

  /** Starts one old instance, and returns the name of its node. A deletion ends when a test calls `finishOperations`. */
  async function start(): Promise<string> {
    await azure.startScaleSets({ workers: { capacity: 1 } }, { delays: { deleteMs: 3_600_000 } })
    useNewImage(azure)
    await bed.startWorker()
    return azure.nodeNames().join()
  }

  async function expectReplacedWithoutDeletion(): Promise<void> {
    const end = await azure.roll({ pools: { worker: {} } })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 1 }, state: 'Running' } })
    expect(azure.acts(false)).toEqual(['updateScaleSet workers'])
    expect([azure.capacity(), azure.machines()]).toEqual([1, ['workers/1']])
    expect((await bed.nodes()).map((node) => [marksOf(node), isCordoned(node)])).toEqual([[[], false]])
  }

  // biome-ignore lint/suspicious/useExpect: the assertions are in the function that it calls.
  it.each(STEPS)('VMSS-05 continues if the instance no longer exists at the step %s', async (step) => {
    const old = await start()
    bed.beforeStep = async (activity) => {
      if (activity !== step) return
      azure.arm.scaleSets.deleteInstances('workers', [0])
      azure.arm.finishOperations()
      const isDeleted = async () => (await bed.nodes()).every(({ metadata }) => metadata.name !== old)
      await waitUntil(isDeleted, { for: 'the deletion of the Node' })
    }

    await expectReplacedWithoutDeletion()
  })

  // biome-ignore lint/suspicious/useExpect: the assertions are in the function that it calls.
  it.each(STEPS)('VMSS-05 only waits if the deletion is in progress at the step %s', async (step) => {
    const old = await start()
    bed.beforeStep = async (activity) => {
      if (activity === step) {
        azure.arm.scaleSets.deleteInstances('workers', [0])
        await bed.kube.api.ok('DELETE', `/api/v1/nodes/${old}`)
      }
      if (activity !== 'removeMachine') return
      let checks = 0
      azure.arm.onRequest({ call: 'getInstance', vm: 'workers_0' }, () => {
        if (++checks === 2) azure.arm.finishOperations()
      })
    }

    await expectReplacedWithoutDeletion()
  })
})
