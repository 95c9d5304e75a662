import { expect, it } from 'vitest'
import { progressQuery } from '../../../src/api/messages.ts'
import { AzureBed, D4 } from '../../support/azure/azure-bed.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { waitUntil } from '../../support/wait.ts'

/** The simulated time runs 40 times as fast as the real time. */
const minuteMs = 1_500
const ms = (seconds: number) => (seconds * minuteMs) / 60
const delays = {
  deallocateMs: ms(40),
  startMs: ms(20),
  updateMs: ms(2),
  createMs: ms(90),
  deleteMs: ms(45),
  bootMs: ms(75),
}
const verify = { settle: ms(30) / 1000 }

describeRollout('a rollout with the usual times of Azure', {}, (bed) => {
  it.each(['a scale set', 'a VM'])('B26 leaves half of each read limit of %s', async (what) => {
    const azure = what === 'a VM' ? new AzureBed(bed) : new ScaleSetBed(bed)
    if (azure instanceof ScaleSetBed) await azure.startScaleSets({ workers: { capacity: 2 } }, { minuteMs, delays })
    else await azure.startCluster({ workers: 1, minuteMs, delays })
    await bed.startWorker()

    const handle = await bed.start(azure.spec({ pools: { worker: { offering: D4 } }, verify }))

    expect(await handle.result()).toMatchObject({ state: 'Running', pools: [{ outOfDate: 0 }] })
    expect(azure.arm.log.all().filter(({ status }) => status === 429)).toEqual([])
    expect(azure.arm.readLimits.leastShareLeft).toBeGreaterThanOrEqual(0.5)
  })

  it('B26 says in its progress that it waits for the rate limit', async () => {
    const azure = new ScaleSetBed(bed)
    // Each instance is on its own page, so the first list uses more than a burst.
    await azure.startScaleSets({ workers: { capacity: 9 } }, { minuteMs: 60_000, pageSize: 1 })
    await bed.startWorker()

    const handle = await bed.start(azure.spec({ pools: { worker: { offering: D4 } } }))

    const waits = async () => (await handle.query(progressQuery)).waitsFor.join()
    await waitUntil(async () => (await waits()) !== '', { for: 'the reason of the wait' })
    expect(await waits()).toContain("half of Azure's limit")
    await handle.terminate()
  })

  it('B26 shares the lists between the nodes in progress', async () => {
    const azure = new ScaleSetBed(bed)
    // In real time, each list beyond a burst of 8 costs 12 seconds.
    await azure.startScaleSets({ workers: { capacity: 3 } }, { minuteMs: 60_000 })
    await bed.startWorker()

    const handle = await bed.start(azure.spec({ pools: { worker: { offering: D4, maxSurge: 3 } } }))

    expect(await handle.result()).toMatchObject({ state: 'Running', pools: [{ outOfDate: 0 }] })
    expect(azure.arm.log.all().filter(({ call }) => call === 'listInstances').length).toBeLessThanOrEqual(9)
  })
})
