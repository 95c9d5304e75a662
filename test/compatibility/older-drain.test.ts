import { expect, it } from 'vitest'
import { planOf } from '../support/rollout/jobs.js'
import { allowStartFirst } from '../support/rollout/start-first-role.js'
import { placeWriter } from '../support/rollout/writers.js'
import { describeUpgrade, RESIZE, startWorkerOf } from './upgrade-bed.js'

describeUpgrade('a worker that evicts a writer at once', '7b956485', (bed) => {
  it('is named in the plan', async () => {
    await bed.startCluster({ workers: 2 })
    await allowStartFirst(bed)
    await placeWriter(bed, 'db')
    const older = await startWorkerOf(bed, '7b956485')
    await planOf(bed, bed.spec(RESIZE))
    // Temporal still lists it, and the current worker gets each task.
    await older.end('SIGKILL')
    await bed.startWorker()

    const { warnings } = await planOf(bed, bed.spec(RESIZE))

    expect(warnings).toContainEqual(expect.stringMatching(`default/db .*older worker.*\\(${older.pid}@[^,]*\\)`))
  })
})
