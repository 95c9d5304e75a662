import type { WorkflowHandle } from '@temporalio/client'
import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { addStuckBudget, BUDGETS, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { beforeNth, DEPLOYMENTS } from '../../support/rollout/workloads.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'
import { waitUntil } from '../../support/wait.ts'

/** cluster-autoscaler deletes no node on which this annotation is exactly `true` (`HasNoScaleDownAnnotation`). */
const KEEP = 'cluster-autoscaler.kubernetes.io/scale-down-disabled'
const SPARE = 'workers000001'

useTimeSkipping()

describeRollout('spares and cluster-autoscaler', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)
  const SPEC = { pools: { worker: {} } }

  async function start(spare: { neverReady?: boolean } = {}): Promise<void> {
    await azure.startScaleSets({ workers: { capacity: 1 } })
    useNewImage(azure)
    azure.arm.onRequest({ call: 'updateScaleSet' }, () => {
      if (azure.nodeNames().includes(SPARE)) bed.cluster.kubelets.script(SPARE, spare)
    })
    await bed.startWorker()
  }

  async function annotationsOfSpare(): Promise<{ keep: string | undefined; marks: string[] } | undefined> {
    const node = (await bed.nodes()).find(({ metadata }) => metadata.name === SPARE)
    return node && { keep: node.metadata.annotations?.[KEEP], marks: marksOf(node) }
  }

  function untilKept(): Promise<unknown> {
    return waitUntil(async () => (await annotationsOfSpare())?.keep === 'true', { for: 'the annotation of the spare' })
  }

  async function startBlockedDrain(timeout = '20s'): Promise<WorkflowHandle> {
    await start()
    await runWorkload(bed.kube.api, 'Deployment', 'held', { on: {} })
    await addStuckBudget(bed.kube.api, 'held', 1)
    const handle = await bed.start(azure.spec({ ...SPEC, drain: { timeout } }))
    await untilKept()
    return handle
  }

  it('B54 completes although cluster-autoscaler deletes each empty node that it may', async () => {
    await start()
    beforeNth(bed, 'drainNode', 1, async () => {
      if ((await annotationsOfSpare())?.keep !== 'true') azure.arm.scaleSets.deleteInstances('workers', [1])
    })

    const end = await azure.roll(SPEC)

    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running', done: { count: 1 } } })
    expect(await annotationsOfSpare()).toEqual({ keep: undefined, marks: [] })
  })

  it('B54 protects a spare before it is Ready, and removes the annotations after a cancel', async () => {
    await start({ neverReady: true })
    const handle = await bed.start(azure.spec(SPEC))
    await untilKept()
    bed.cluster.kubelets.script(SPARE, { neverReady: false })
    await handle.cancel()

    await bed.endOf(handle)

    expect(await annotationsOfSpare()).toEqual({ keep: undefined, marks: [] })
  })

  it('B54 removes the annotations after a failure', async () => {
    const end = await bed.endOf(await startBlockedDrain('1s'))

    expect(end).toMatchObject({ kind: 'failed', type: 'DrainBlocked' })
    expect(await annotationsOfSpare()).toEqual({ keep: undefined, marks: [] })
  })

  it.each(['releaseCluster', 'clusterRollout'])(
    'B54 removes the annotations of a terminated rollout with %s',
    async (type) => {
      await (await startBlockedDrain()).terminate()
      await bed.kube.api.ok('DELETE', `${DEPLOYMENTS}/held`)
      await bed.kube.api.ok('DELETE', `${BUDGETS}/held`)
      const spec = azure.spec(SPEC)

      await (
        await bed.startType(
          type,
          type === 'clusterRollout' ? spec : { ...bed.target(), machines: spec.machines },
          undefined,
          bed.skipping,
        )
      ).result()

      expect(await annotationsOfSpare()).toEqual({ keep: undefined, marks: [] })
    },
  )

  it.each(['true', 'false'])('B54 keeps the value %s that a spare had of its own', async (value) => {
    await start()
    let during: string | undefined
    // The Node exists before its machine, so that it has the annotation from its first moment.
    const { spec } = await bed.node('workers000000')
    const providerID = spec.providerID?.replace(/0$/, '1')
    beforeNth(bed, 'addMachine', 1, async () => {
      await bed.kube.api.ok('POST', '/api/v1/nodes', {
        metadata: { name: SPARE, annotations: { [KEEP]: value } },
        spec: { providerID },
      })
      beforeNth(bed, 'drainNode', 1, async () => {
        during = (await annotationsOfSpare())?.keep
      })
    })

    const end = await azure.roll(SPEC)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 1 } } })
    expect([during, await annotationsOfSpare()]).toEqual(['true', { keep: value, marks: [] }])
  })
})
