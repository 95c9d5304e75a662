import { expect, it, onTestFinished } from 'vitest'
import { PATIENT, startWorkerOf } from '../../compatibility/upgrade-bed.ts'
import { startReceiver } from '../../support/endpoints/receiver.ts'
import { outcomeOf } from '../../support/open-change/ends.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { untilHold } from '../../support/steering/holds.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('the watch for outages', {}, (bed) => {
  it('leaves a worker that stops, continues on the next, and rests in a pause', async () => {
    await bed.startCluster({ workers: 2 })
    const receiver = await startReceiver()
    onTestFinished(() => receiver.close())
    bed.access = { ...bed.access, namedEndpoints: { hook: receiver.webhook } }
    const first = await startWorkerOf(bed, 'current')
    const spec = { ...PATIENT, pools: { worker: { offering: 'large' } }, stages: [{ nodes: 1 }, { approval: true }] }
    const handle = await bed.start(bed.spec({ ...spec, notify: ['hook'] }))
    const watch = async () =>
      (await handle.describe()).raw.pendingActivities?.find((one) => one.activityType?.name === 'watchWorkloads')
    const { stage } = await untilHold(handle, 'approval')

    await first.end('SIGTERM')
    expect((await watch())?.lastFailure?.message).toContain('this worker stops')

    await bed.startWorker()
    await handle.signal('pause')
    await waitUntil(async () => !(await watch()), { for: 'the end of the watch' })
    await handle.signal('resume')
    await waitUntil(watch, { for: 'a new watch' })
    await handle.executeUpdate('approve', { args: [{ stage, by: 'ops' }] })
    expect(outcomeOf(await bed.endOf(handle))).toBe('done')
  })
})
