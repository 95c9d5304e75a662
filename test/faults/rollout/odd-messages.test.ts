import type { WorkflowHandle } from '@temporalio/client'
import { expect, it } from 'vitest'
import type { Progress } from '../../../src/core/model/progress.ts'
import { batchesOf } from '../../support/rollout/batch-history.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER, marksOf } from '../../support/rollout/rollout-bed.ts'
import { pausedRollout } from '../../support/rollout/story-world.ts'

const WORKFLOW_ID = `cluster-rollout/${CLUSTER}`
const LARGE = { worker: { offering: 'large' } } as const

/** Time limit for a workflow update. Without this limit, a missing response would block the test for two minutes. */
const ANSWER_MS = 15_000

describeRollout('a rollout that receives unexpected signals and updates', { keepsWorker: true }, (bed) => {
  /** Calls `say` once, when the cloud has received the request to stop w-1 and before it responds. */
  function sayAtStop(say: (handle: WorkflowHandle) => Promise<unknown>): void {
    const unsubscribe = bed.cluster.cloud.onRequest({ call: 'stop', machine: 'w-1' }, async () => {
      unsubscribe()
      await say(bed.client.workflow.getHandle(WORKFLOW_ID))
    })
  }

  async function setMaxUnavailable(handle: WorkflowHandle, maxUnavailable: number): Promise<unknown> {
    return bed.client.withDeadline(Date.now() + ANSWER_MS, () =>
      handle.executeUpdate('setMaxUnavailable', { args: [{ maxUnavailable }] }),
    )
  }

  it('CKS-27 completes despite signals with invalid input', async () => {
    await bed.startCluster({ workers: 2 })
    sayAtStop(async (handle) => {
      const words = [null, 7, 'x', [], {}]
      const odd = [
        { subject: 'x', why: [1] },
        { subject: 'w-1', why: [null, {}] },
        { subject: 'w-1', why: 'soon' },
        { subject: 3, why: ['x'] },
      ]
      await Promise.all([...words, ...odd].map((one) => handle.signal('waiting', one)))
      await handle.signal('waiting')
      await handle.signal('pause', 'for lunch', { until: 'one' })
      await handle.signal('resume', null)
    })
    await bed.startWorker()

    const handle = await bed.start(bed.spec({ pools: LARGE }))
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({
      kind: 'completed',
      result: { outcome: 'done', done: { names: ['w-1', 'w-2'] }, state: 'Running' },
    })
    const { events } = await handle.fetchHistory()
    expect(events?.filter((event) => event.workflowTaskFailedEventAttributes)).toEqual([])
    expect((await bed.nodes()).flatMap(marksOf)).toEqual([])
  })

  it.each<[string, unknown]>([
    ['a text', 'please'],
    ['null', null],
    ['fields of wrong types', { by: 7, now: 'yes' }],
  ])('CKS-20 stops after the current batch if the cancel signal comes with %s', async (_what, input) => {
    await bed.startCluster({ workers: 2 })
    sayAtStop((handle) => handle.signal('cancel', input))
    await bed.startWorker()

    const end = await bed.roll({ pools: LARGE })

    expect(end).toMatchObject({
      kind: 'completed',
      result: {
        outcome: 'cancelled',
        done: { names: ['w-1'] },
        lastError: expect.stringMatching(/^cancelled by the signal "cancel" at /),
      },
    })
    expect(bed.acts()).toEqual(['stop w-1', 'setOffering w-1', 'start w-1'])
  })

  it('CKS-09 answers setMaxUnavailable while it is paused before its first batch, and applies the value to that batch', async () => {
    await bed.startCluster({ workers: 4 })
    await bed.startWorker()
    const handle = await pausedRollout(bed, { pools: LARGE })

    const answered = await setMaxUnavailable(handle, 2)
    await handle.signal('resume')
    const end = await bed.endOf(handle)

    expect(answered).toEqual({
      inForce: 'pool worker: at most 2 of 4 workers may be unavailable. This applies from the next node on',
    })
    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 4 } } })
    // With the previous `maxUnavailable` of 1, the first batch would contain only w-1.
    expect(await batchesOf(handle)).toContainEqual(expect.objectContaining({ nodes: ['w-1', 'w-2'] }))
  })

  it('CKS-09 applies setMaxUnavailable to the next batch if the update arrives while that batch is being chosen', async () => {
    await bed.startCluster({ workers: 4 })
    const answers: unknown[] = []
    const unsubscribe = bed.cluster.cloud.onRequest(
      { call: 'list' },
      async () => {
        const handle = bed.client.workflow.getHandle(WORKFLOW_ID)
        if ((await handle.query<Progress>('progress')).phase !== 'waiting' || answers.length > 0) return
        unsubscribe()
        answers.push(await setMaxUnavailable(handle, 2))
      },
      'arrival',
    )
    await bed.startWorker()

    const handle = await bed.start(bed.spec({ pools: LARGE }))
    const end = await bed.endOf(handle)

    expect(answers).toEqual([
      { inForce: 'pool worker: at most 2 of 4 workers may be unavailable. This applies from the next node on' },
    ])
    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 4 } } })
    // With the previous `maxUnavailable` of 1, the first batch would contain only w-1.
    expect(await batchesOf(handle)).toContainEqual(expect.objectContaining({ nodes: ['w-1', 'w-2'] }))
  })
})
