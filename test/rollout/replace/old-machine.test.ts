import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { place, readyAfter } from '../../support/rollout/placed-pods.ts'
import { setReady, untilReadyReplicas } from '../../support/rollout/workloads.ts'
import { variants } from '../../support/run/variants.ts'

describeRollout('the old machine of a replacement', {}, (bed) => {
  const azure = new ScaleSetBed(bed)
  const replace = async (worker: object = {}) => bed.endOf(await bed.start(azure.spec({ pools: { worker } })))

  async function start(capacity: number): Promise<string> {
    await azure.startScaleSets({ workers: { capacity } })
    await place(bed, 'web', { on: azure.nodeNames(), startMs: 0 })
    useNewImage(azure)
    await bed.startWorker()
    return azure.nodeNames().at(-1) ?? ''
  }

  it.each([1, ...variants(2)])(
    'stays until its database runs elsewhere, also in a retry, in a pool of %i',
    async (size) => {
      const old = await start(size)
      await place(bed, 'db', { kind: 'StatefulSet', on: [old] })
      bed.expiresAt = /awaitWorkloads: StatefulSet default\/db has 0 of 1/

      for (const attempt of ['first', 'second']) {
        const end = await replace()
        expect(outcomeOf(end), `${attempt}: ${sayEnd(end)}`).toBe('WorkloadsUnhealthy')
        expect(azure.nodeNames(), attempt).toContain(old)
      }

      bed.expiresAt = null
      readyAfter(bed, 'db', 0)
      const end = await replace()
      expect(outcomeOf(end), sayEnd(end)).toBe('done')
      expect(azure.nodeNames()).not.toContain(old)
    },
  )

  it('goes if its pods must wait for the new machine', async () => {
    const old = await start(1)

    const end = await replace({ maxSurge: 0, maxUnavailable: 1 })

    expect(outcomeOf(end), sayEnd(end)).toBe('done')
    expect(azure.nodeNames()).not.toContain(old)
  })

  it('goes although a workload on it was broken before', async () => {
    const old = await start(1)
    await place(bed, 'broken', { on: [old] })
    await setReady(bed.kube.api, 'broken', false)
    await untilReadyReplicas(bed.kube.api, 'broken', 0)

    expect(outcomeOf(await replace())).toBe('done')
  })
})
