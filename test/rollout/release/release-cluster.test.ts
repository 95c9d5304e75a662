import type { WorkflowHandle } from '@temporalio/client'
import { expect, it } from 'vitest'
import { MARK_KEYS } from '../../../src/core/marks/marks.ts'
import { addLateBarePod } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { release, releaseAgain, storedWorkers } from '../../support/rollout/releases.ts'
import { CLUSTER, marksOf } from '../../support/rollout/rollout-bed.ts'
import { writesSince } from '../../support/rollout/story-world.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'
import { waitUntil } from '../../support/wait.ts'

const LARGE = { worker: { offering: 'large' } } as const

useTimeSkipping()

describeRollout('releaseCluster', {}, (bed) => {
  it('CKS-21 writes nothing after a successful rollout, even if it runs twice', async () => {
    await storedWorkers(bed, 2)
    await bed.roll({ pools: LARGE })
    const start = await bed.kube.audit.mark()

    const released = await release(bed)
    const again = await releaseAgain(bed)

    expect(released).toMatchObject({ state: 'Running', givenBack: [], leftCordoned: [], lastError: null })
    expect(await writesSince(bed, start)).toEqual([])
    expect(again).toEqual([])
  })

  it('CKS-21 keeps state and lastError after a failed drain, and writes nothing if it runs again', async () => {
    await storedWorkers(bed, 2)
    addLateBarePod(bed, 'bare', 'w-1')
    const end = await bed.roll({ pools: LARGE })

    const released = await release(bed)
    const again = await releaseAgain(bed)

    expect(end).toMatchObject({ kind: 'failed', type: 'DrainRefused' })
    expect(released).toMatchObject({
      state: 'Running',
      leftCordoned: [],
      lastError: expect.stringContaining('default/bare'),
    })
    expect(again).toEqual([])
    expect((await bed.nodes()).flatMap(marksOf)).toEqual([])
  })

  it('CKS-21 keeps a node marked and cordoned if its machine did not start, and writes nothing if it runs again', async () => {
    await storedWorkers(bed, 2)
    bed.cluster.cloud.faults.add({
      call: 'start',
      machine: 'w-1',
      effect: { kind: 'operationFails', message: 'no power in rack 7' },
      count: null,
    })
    const end = await bed.roll({ pools: LARGE })

    const released = await release(bed)
    const again = await releaseAgain(bed)

    expect(end).toMatchObject({ kind: 'failed', type: 'MachineFailed' })
    expect(released).toMatchObject({
      state: 'Alert',
      leftCordoned: [{ name: 'w-1', why: expect.stringContaining('the step "start" failed') }],
      lastError: expect.stringContaining('no power in rack 7'),
    })
    expect(again).toEqual([])
    const node = await bed.node('w-1')
    expect(node.spec.unschedulable).toBe(true)
    expect(marksOf(node)).toContain(MARK_KEYS.failure)
  })

  it('CKS-20, CKS-21 keeps state and lastError after a cancelled rollout, and writes nothing if it runs again', async () => {
    await storedWorkers(bed, 2)
    bed.cluster.cloud.onRequest({ call: 'stop', machine: 'w-1' }, () =>
      bed.client.workflow.getHandle(`cluster-rollout/${CLUSTER}`).signal('cancel', { by: 'ana' }),
    )
    const end = await bed.roll({ pools: LARGE })

    const released = await release(bed)
    const again = await releaseAgain(bed)

    expect(end).toMatchObject({
      kind: 'completed',
      result: { outcome: 'cancelled', done: { names: ['w-1'] } },
    })
    expect(released).toMatchObject({
      state: 'Running',
      lastError: expect.stringMatching(/^cancelled by ana/),
    })
    expect(again).toEqual([])
  })

  it('CKS-24 uncordons the node if the rollout was terminated during the drain, and writes nothing if it runs again', async () => {
    await storedWorkers(bed, 2)
    await bed.kube.api.ok('POST', '/api/v1/namespaces/default/pods', {
      metadata: { name: 'slow', finalizers: ['example.com/held'] },
      spec: { nodeName: 'w-1', containers: [{ name: 'c', image: 'i' }] },
    })
    const rollout = await bed.start(bed.spec({ pools: LARGE, drain: { timeout: '50s', barePods: 'evict' } }))
    await waitUntil(
      async () => (await bed.kube.api.ok('GET', '/api/v1/namespaces/default/pods/slow')).metadata.deletionTimestamp,
      { for: 'an eviction' },
    )
    await rollout.terminate('somebody was in a hurry')

    const released = await release(bed)
    const again = await releaseAgain(bed)

    expect(released).toMatchObject({ state: 'Running', givenBack: ['w-1'], leftCordoned: [] })
    expect(again).toEqual([])
    const node = await bed.node('w-1')
    expect(node.spec.unschedulable ?? false).toBe(false)
    expect(marksOf(node)).toEqual([])
    expect(await bed.leaseHolder()).toBeNull()
    expect(bed.acts(false)).toEqual([])
  })

  it('CKS-24 keeps the node cordoned and starts no machine if the rollout was terminated after a stop', async () => {
    await storedWorkers(bed, 2)
    const started: WorkflowHandle[] = []
    bed.cluster.cloud.onRequest({ call: 'stop', machine: 'w-1' }, async () => {
      await started[0]?.terminate('somebody was in a hurry')
    })
    started.push(await bed.start(bed.spec({ pools: LARGE })))
    await bed.cluster.cloud.untilMachine('w-1', 'is off', ({ power }) => power === 'stopped')
    await waitUntil(async () => (await started[0]?.describe())?.status.name === 'TERMINATED', {
      for: 'the end of the rollout',
    })

    const released = await release(bed)
    const again = await releaseAgain(bed)

    expect(released).toMatchObject({
      state: 'Alert',
      givenBack: [],
      leftCordoned: [{ name: 'w-1', why: expect.stringContaining('a rollout began to change its machine (stop)') }],
    })
    expect(again).toEqual([])
    expect((await bed.node('w-1')).spec.unschedulable).toBe(true)
    expect(bed.acts(false)).toEqual(['stop w-1'])
  })
})
