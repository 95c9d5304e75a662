import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

describeRollout('the cleanup of new scale set instances without a Node', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)
  const LIMITS = { machineTimeout: '1s', verify: { timeout: '1s', settle: 0 } }

  /** The kubelets of new instances do not create their Nodes, so the rollout fails. */
  async function start(capacity: number): Promise<void> {
    await azure.startScaleSets({ workers: { capacity } })
    useNewImage(azure)
    azure.arm.onRequest({ call: 'updateScaleSet' }, () => {
      for (const name of azure.nodeNames().slice(capacity)) bed.cluster.kubelets.script(name, { doesNotRegister: true })
    })
    await bed.startWorker()
  }

  it('VMSS-06, VMSS-08 keeps an instance whose node joins the cluster during the deletion of another one', async () => {
    await start(2)
    const unsubscribe = azure.arm.onRequest({ call: 'deleteInstances' }, async () => {
      unsubscribe()
      const [, , late = ''] = azure.nodeNames()
      bed.cluster.kubelets.script(late, { doesNotRegister: false })
      await bed.cluster.kubelets.untilReady([late])
    })

    const end = await azure.roll({ pools: { worker: { maxSurge: 2 } }, ...LIMITS })

    const warnings = [expect.stringContaining('The next rollout uses workers000002 as a spare')]
    expect(end).toMatchObject({ kind: 'failed', type: 'VerifyFailed', result: { warnings } })
    expect(azure.deletions().map(({ machine }) => machine)).toEqual(['workers/3'])
    expect(azure.machines()).toEqual(['workers/0', 'workers/1', 'workers/2'])
  })

  it.each([
    ['accepts each deletion, but changes nothing', 'noEffect', 'noderoll added workers000001'],
    ['never completes a deletion', 'neverEnds', 'noderoll could not confirm the capacity'],
  ] as const)('VMSS-08 releases the Lease before releaseTimeout if Azure %s', async (_, kind, why) => {
    await start(1)
    azure.arm.faults.add({ call: 'deleteInstances', count: null, effect: { kind } })

    const end = await azure.roll({ pools: { worker: {} }, ...LIMITS, releaseTimeout: '8s' })

    const warnings = [expect.stringContaining(why)]
    expect(end).toMatchObject({ kind: 'failed', type: 'VerifyFailed', result: { state: 'Alert', warnings } })
    expect(await bed.leaseHolder()).toBeNull()
  })
})
