import { expect, it } from 'vitest'
import type { Progress } from '../../../src/core/model/progress.ts'
import { secondsOf } from '../../support/rollout/batch-history.ts'
import { expectAsFound, found, isCordoned, nodeWrites, untilReadiness } from '../../support/rollout/batch-nodes.ts'
import { addStuckBudget, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('the time limit of a batch', { keepsWorker: true }, (bed) => {
  const TO_LARGE = { pools: { worker: { offering: 'large' } } }

  it('CKS-19 is refused if it is shorter than drain.timeout and changeReserve together, and nothing is written', async () => {
    await bed.startCluster({ workers: 1 })
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll({
      ...TO_LARGE,
      drain: {},
      changeReserve: '15s',
      batchTimeout: '60s',
    })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'InvalidSpec',
      message: expect.stringContaining(
        'batchTimeout: must be at least drain.timeout (900 s) plus changeReserve (15 s), not 60 s; write at least 915s',
      ),
    })
    await bed.kube.audit.settled()
    expect(await bed.kube.audit.writes(position, 'noderoll')).toEqual([])
  })

  it('CKS-19, K1 prevents the stop of a machine if less than changeReserve is left, and the node is restored', async () => {
    await bed.startCluster({ workers: 2 })
    const before = await found(bed)
    bed.cluster.kubelets.script('w-2', { neverReady: true })
    await untilReadiness(bed, 'w-2', false)
    await bed.startWorker()
    const handle = await bed.start(
      bed.spec({ ...TO_LARGE, batchTimeout: '20s', changeReserve: '16s', drain: { timeout: '3s' } }),
    )
    // `waitsFor` stays empty for 5 s. Then at most 15 s of `batchTimeout` remain, but `changeReserve` is 16 s.
    await waitUntil(async () => (await handle.query<Progress>('progress')).waitsFor.length > 0, {
      for: 'a long preflight',
    })

    bed.cluster.kubelets.script('w-2', { neverReady: false })
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'BatchTimedOut',
      message: expect.stringMatching(
        /w-1 was not stopped: only \d+ s remained before batchTimeout, but changeReserve requires 16 s.*previous state/s,
      ),
      result: { failed: [{ node: 'w-1' }], state: 'Running' },
    })
    expect(bed.acts(false)).toEqual([])
    await expectAsFound(bed, before)
  })

  it('CKS-19, K1 ends the drain and restores the node even if its worker is replaced meanwhile', async () => {
    await bed.startCluster({ workers: 1 })
    await runWorkload(bed.kube.api, 'Deployment', 'held', { on: 'w-1' })
    await addStuckBudget(bed.kube.api, 'held', 1)
    const before = await found(bed)
    await bed.startWorker()
    const handle = await bed.start(
      bed.spec({ ...TO_LARGE, batchTimeout: '6s', changeReserve: '1s', drain: { timeout: '5s' } }),
    )
    await waitUntil(async () => (await handle.query<Progress>('progress')).nodes.some(({ step }) => step === 'drain'), {
      for: 'the drain',
    })

    await bed.stopWorker()
    await bed.startWorker()
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'DrainBlocked',
      result: { failed: [{ node: 'w-1', step: 'drain' }], state: 'Running' },
    })
    expect(bed.acts(false)).toEqual([])
    await expectAsFound(bed, before)
  })

  it('CKS-19, K1 ends a drain before drain.timeout if less time is left for the batch', async () => {
    await bed.startCluster({ workers: 2 })
    await runWorkload(bed.kube.api, 'Deployment', 'held', { on: 'w-1' })
    await addStuckBudget(bed.kube.api, 'held', 1)
    const before = await found(bed)
    const position = await bed.kube.audit.mark()
    bed.cluster.kubelets.script('w-2', { neverReady: true })
    await untilReadiness(bed, 'w-2', false)
    await bed.startWorker()
    const handle = await bed.start(
      bed.spec({ ...TO_LARGE, batchTimeout: '13s', changeReserve: '1s', drain: { timeout: '12s' } }),
    )
    await waitUntil(async () => (await handle.query<Progress>('progress')).waitsFor.length > 0, {
      for: 'a long preflight',
    })
    bed.cluster.kubelets.script('w-2', { neverReady: false })

    const end = await bed.endOf(handle)

    // After the long preflight, the batch has less time left than `drain.timeout`. The error can therefore come from
    // the time limit of the drain or of the batch.
    expect(end).toMatchObject({
      kind: 'failed',
      message: expect.stringMatching(/could not drain w-1: after [1-8] s |w-1 was not drained within 13 s/),
      result: { failed: [{ node: 'w-1', step: 'drain' }], state: 'Running' },
    })
    expect(await secondsOf(handle, 'drainNode')).toBeLessThan(10)
    expect(bed.acts(false)).toEqual([])
    expect(await nodeWrites(bed, position, 'w-2')).toEqual([])
    await expectAsFound(bed, before)
  })

  it('CKS-19, K3 does not interrupt the change of a machine: the node returns to service, and the rollout succeeds', async () => {
    await bed.startCluster({ workers: 1, delays: { startMs: 7_000 } })
    await bed.startWorker()

    const end = await bed.roll({
      ...TO_LARGE,
      batchTimeout: '6s',
      changeReserve: '1s',
      drain: { timeout: '2s' },
    })

    expect(end).toMatchObject({
      kind: 'completed',
      result: { done: { names: ['w-1'] }, state: 'Running', pools: [{ outOfDate: 0 }] },
    })
    expect(bed.cluster.cloud.machine('w-1')).toMatchObject({ power: 'running', offering: 'large' })
    expect(isCordoned(await bed.node('w-1'))).toBe(false)
    expect(marksOf(await bed.node('w-1'))).toEqual([])
  })

  it('CKS-19, K2 does not prevent the return to the old offering, even after it has expired', async () => {
    await bed.startCluster({ workers: 2, delays: { stopMs: 6_500 } })
    bed.cluster.cloud.faults.add({
      call: 'start',
      offering: 'large',
      effect: { kind: 'capacity' },
      count: null,
    })
    await bed.startWorker()

    const end = await bed.roll({
      ...TO_LARGE,
      batchTimeout: '6s',
      changeReserve: '1s',
      drain: { timeout: '2s' },
    })

    expect(end).toMatchObject({ kind: 'failed', type: 'CapacityUnavailable', result: { state: 'Running' } })
    expect(bed.cluster.cloud.machine('w-1')).toMatchObject({ power: 'running', offering: 'small' })
    expect(isCordoned(await bed.node('w-1'))).toBe(false)
    expect(marksOf(await bed.node('w-1'))).toEqual([])
  })
})
