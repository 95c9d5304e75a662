import { expect, it } from 'vitest'
import { outOfService, RESIZE, rollUntilOff, stops } from '../../rollout/temporal/scenes.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { sayEnd } from '../../support/open-change/ends.ts'
import { isCordoned, isReady } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { placeDatabase } from '../../support/rollout/tied-pods.ts'
import { resetBefore } from '../../support/temporal/reset.ts'

describeRollout('a reset into the first node while a later one is off', {}, (bed) => {
  const azure = new ScaleSetBed(bed)

  it.each([
    ['drainNode', null],
    ['verifyHealth', null],
    ['takeLease', 'cancel'],
    ['cordonNodes', 'cancel'],
    ['resizeMachine', 'cancel'],
  ])('CKS-24 brings a database on that node back, from %s with the signal %s', async (before, signal) => {
    await bed.startCluster({ workers: 2 })
    await placeDatabase(bed, 'w-2')
    await bed.startWorker()
    const { handle, goOn } = await rollUntilOff(bed, 2, RESIZE)
    if (signal) await handle.signal(signal, { now: true })

    const end = await bed.endOf(await resetBefore(bed.client, handle, before).finally(goOn))

    expect(end, sayEnd(end)).toMatchObject({ result: { outcome: signal ? 'cancelled' : 'done' } })
    expect([await outOfService(bed), stops(bed)]).toEqual([[], ['stop w-1', 'stop w-2']])
  })

  it.each(['preflightBatch', 'resizeMachine'])('CKS-24 reimages each instance once, from %s', async (before) => {
    await azure.startScaleSets()
    useNewImage(azure)
    await bed.startWorker()
    const spec = azure.spec({ pools: { worker: {} } })
    const { handle, goOn } = await rollUntilOff(bed, 2, { ...spec, machines: { ...spec.machines, inPlace: 'reimage' } })

    const end = await bed.endOf(await resetBefore(bed.client, handle, before).finally(goOn))

    expect(end, sayEnd(end)).toMatchObject({ result: { outcome: 'done' } })
    expect((await bed.nodes()).filter((node) => isCordoned(node) || !isReady(node))).toEqual([])
    expect(azure.arm.log.all().filter(({ effective, call }) => effective && call === 'reimageInstances')).toHaveLength(
      3,
    )
  })
})
