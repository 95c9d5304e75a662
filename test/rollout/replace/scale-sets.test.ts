import { expect, it } from 'vitest'
import type { Progress } from '../../../src/core/model/progress.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('a replacement in different scale sets', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)
  const WORKER = { pools: { worker: {} } }

  it('VMSS-05 restores the capacity of each scale set of a pool', async () => {
    await azure.startScaleSets({ blue: { capacity: 2 }, green: { capacity: 1 } })
    useNewImage(azure, 'blue')
    useNewImage(azure, 'green')
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { maxSurge: 1, maxUnavailable: 1 } } })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 3 }, state: 'Running', warnings: [] } })
    expect([azure.machines('blue').length, azure.capacity('blue')]).toEqual([2, 2])
    expect([azure.machines('green'), azure.capacity('green')]).toEqual([['green/1'], 1])
    expect((await bed.record())?.groups).toBeUndefined()
  })

  it('VMSS-03 shows that a node waits for a new one, and why', async () => {
    await azure.startScaleSets(undefined, { delays: { createMs: 8_000 } })
    useNewImage(azure)
    const [first = ''] = azure.nodeNames()
    await bed.startWorker()

    const handle = await bed.start(azure.spec({ ...WORKER, machineTimeout: '60s' }))
    const shown = await waitUntil(
      async () => {
        const { nodes } = (await handle.query('progress')) as Progress
        return nodes.find(({ node, waitsFor }) => node === first && waitsFor.length > 0)
      },
      { for: 'a reason' },
    )
    await handle.signal('cancel', { now: true })
    await bed.endOf(handle)

    expect(shown).toMatchObject({ step: 'addMachine' })
    expect(shown?.waitsFor.join()).toContain(`a new node for ${first}`)
  })
})
