import { expect, it } from 'vitest'
import type { Progress } from '../../../src/core/model/progress.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { addStuckBudget, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('the deletion of old scale set instances', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)

  /**
   * Creates two old instances. The first instance is off and has no Node. Right before `step`, another client starts
   * this instance, and its node joins the cluster.
   */
  async function startWithLateNode(step: string): Promise<void> {
    await azure.startScaleSets({ workers: { capacity: 2 } })
    const [late = ''] = azure.nodeNames()
    azure.arm.change('workers_0', (vm) => {
      vm.power = 'deallocated'
    })
    await bed.kube.api.ok('DELETE', `/api/v1/nodes/${late}`)
    useNewImage(azure)
    await bed.startWorker()
    bed.beforeStep = async (activity) => {
      if (activity !== step) return
      bed.beforeStep = null
      azure.arm.change('workers_0', (vm) => {
        vm.power = 'running'
      })
      await bed.cluster.kubelets.untilReady([late])
    }
  }

  it('VMSS-06 cordons and drains a node that joins the cluster after the batch was planned', async () => {
    await startWithLateNode('cordonNodes')

    const end = await azure.roll({ pools: { worker: { maxSurge: 0, maxUnavailable: 1 } } })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 2 }, state: 'Running' } })
    expect(azure.deletions().map(({ machine, wasCordoned }) => [machine, wasCordoned])).toEqual([
      ['workers/0', true],
      ['workers/1', true],
    ])
  })

  it('VMSS-06, K1 neither deletes nor cordons an instance whose node joins the cluster after the drain', async () => {
    await startWithLateNode('removeMachine')

    const end = await azure.roll({ pools: { worker: {} } })

    expect(end).toMatchObject({ kind: 'failed', type: 'NodeChanged', result: { failed: [{ step: 'removeMachine' }] } })
    expect(azure.acts(false)).toEqual([])
    expect((await bed.nodes()).map((node) => [marksOf(node), isCordoned(node)])).toEqual([0, 1].map(() => [[], false]))
  })

  it('CKS-24, VMSS-06 does not repeat a deletion after a restart of the worker', async () => {
    await azure.startScaleSets({ workers: { capacity: 1 } }, { delays: { deleteMs: 3_600_000 } })
    useNewImage(azure)
    await bed.startWorker()
    const restarted = new Promise<void>((resolve, reject) => {
      azure.arm.onRequest({ call: 'deleteInstances' }, () => {
        bed
          .stopWorker()
          .then(() => bed.startWorker())
          .then(resolve, reject)
      })
    })
    let attempts = 0
    bed.beforeStep = async (activity) => {
      if (activity !== 'removeMachine' || ++attempts === 1) return
      // Azure can report the state `Updating` although it is still deleting the instance.
      azure.arm.change('workers_0', (vm) => {
        vm.provisioningState = 'Updating'
      })
      let checks = 0
      azure.arm.onRequest({ call: 'getInstance', vm: 'workers_0' }, () => {
        if (++checks === 2) azure.arm.finishOperations()
      })
    }

    const end = await azure.roll({ pools: { worker: {} } })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 1 }, state: 'Running' } })
    expect([attempts, azure.acts(false)]).toEqual([2, ['updateScaleSet workers', 'deleteInstances workers_0']])
    await restarted
  })

  it('VMSS-02 waits for the replacement of a deleted instance, although the spare of another one is Ready', async () => {
    // After a deletion, Azure reports the old capacity for two seconds, so noderoll cannot raise it immediately.
    await azure.startScaleSets({ workers: { capacity: 2 } }, { delays: { capacityLagMs: 2_000 } })
    const [first = ''] = azure.nodeNames()
    await runWorkload(bed.kube.api, 'Deployment', 'held', { on: {}, preferred: first })
    await addStuckBudget(bed.kube.api, 'held', 1)
    useNewImage(azure)
    await bed.startWorker()
    bed.beforeStep = async (activity) => {
      if (activity !== 'removeMachine') return
      bed.beforeStep = null
      await waitUntil(() => azure.machines().length === 3, { for: 'the spare of the first instance' })
      await bed.cluster.kubelets.untilReady(azure.nodeNames())
    }

    const handle = await bed.start(azure.spec({ pools: { worker: { maxSurge: 1, maxUnavailable: 1 } } }))
    const isReplaced = async () => ((await handle.query('progress')) as Progress).done.count === 1
    await waitUntil(isReplaced, { for: 'the replacement of the second instance' })
    const machines = azure.machines()
    await bed.kube.api.ok('DELETE', '/apis/policy/v1/namespaces/default/poddisruptionbudgets/held')
    await bed.kube.api.ok('DELETE', '/apis/apps/v1/namespaces/default/deployments/held')

    expect(await bed.endOf(handle)).toMatchObject({ kind: 'completed', result: { done: { count: 2 } } })
    expect(machines).toEqual(['workers/0', 'workers/2', 'workers/3'])
  })
})
