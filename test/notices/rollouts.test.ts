import { expect, it } from 'vitest'
import { cancelSignal, pauseSignal } from '../../src/api/messages.ts'
import { useNewImage } from '../support/azure/new-image.ts'
import { NoticeBed, VM } from '../support/notices/notice-bed.ts'
import { expectAsFound, found } from '../support/rollout/batch-nodes.ts'
import { addStuckBudget } from '../support/rollout/batch-pods.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { beforeNth } from '../support/rollout/workloads.ts'
import { waitUntil } from '../support/wait.ts'

describeRollout('notices during a rollout', {}, (bed) => {
  const azure = new NoticeBed(bed)

  it("approves the rollout's own deletions without a second drain", async () => {
    await azure.start({ on: {} })
    await azure.agents.start('workers_0')
    useNewImage(azure)
    const steps = new Set<string>()
    bed.beforeStep = async (activity) => void steps.add(activity)

    const end = await azure.roll({ pools: { worker: { maxSurge: 2 } }, machineTimeout: '2m' })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 2 } } })
    expect(azure.podsAtApprovals).toEqual([[], []])
    expect(steps).not.toContain('drainAnnouncedNode')
  })

  it('replaces a Spot instance that an earlier eviction has left off', async () => {
    await azure.start()
    await (await azure.evict()).result()
    useNewImage(azure)
    Object.assign(azure.arm.settings.delays, { terminateMs: 0 })

    const end = await azure.roll({ pools: { worker: { maxSurge: 2 } } })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 2 } } })
  })

  it('drains while a paused rollout holds the Lease', async () => {
    await azure.start()
    useNewImage(azure)
    beforeNth(bed, 'storeSettings', 1, () => bed.client.workflow.getHandle('cluster-rollout/prod').signal(pauseSignal))
    await bed.start(azure.spec({ pools: { worker: {} } }))
    const holder = await waitUntil(() => bed.leaseHolder(), { for: 'the Lease' })

    const event = azure.events.raise('Reboot', [VM])
    await azure.untilStarted(event)

    expect(await azure.end(event)).toMatchObject({ result: { drain: 'drained', node: 'inService' } })
    expect([azure.podsAtApprovals, await bed.leaseHolder(), azure.deletions()]).toEqual([[[]], holder, []])
  })

  it('takes over the cordon of a cancelled rollout, and uncordons after the event', async () => {
    await azure.startAzure()
    const first = azure.events.nodeOf('workers_0')
    await azure.deploy('web', { on: {}, replicas: 2, apart: true })
    await addStuckBudget(bed.kube.api, 'web', 2)
    await Promise.all([azure.agents.start('workers_0'), azure.startWorker()])
    const before = await found(bed)
    useNewImage(azure)
    const pools = { worker: { maxSurge: 0, maxUnavailable: 1 } }
    const rollout = await bed.start(azure.spec({ pools, drain: { timeout: '5m' }, batchTimeout: '10m' }))
    await waitUntil(async () => (await azure.node(first)).unschedulable, { for: 'the cordon of the rollout' })
    const event = azure.events.raise('Reboot', ['workers_0'])
    await azure.untilStep(event, 'drainAnnouncedNode', first)

    await rollout.signal(cancelSignal, { now: true })
    await bed.endOf(rollout)

    expect(await azure.node(first)).toMatchObject({ unschedulable: true, marks: { attempt: null } })
    expect(await azure.end(event, first)).toMatchObject({ result: { node: 'inService' } })
    await expectAsFound(bed, before)
  })
})
