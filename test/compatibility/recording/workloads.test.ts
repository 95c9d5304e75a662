import type { WorkflowHandle } from '@temporalio/client'
import { expect, it } from 'vitest'
import { Living } from '../../rollout/living/living.ts'
import { hasOffering, makeChangeBad } from '../../support/open-change/bad-change.ts'
import { podsOf } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { place, readyAfter } from '../../support/rollout/placed-pods.ts'
import { allowStartFirst } from '../../support/rollout/start-first-role.ts'
import { addOperatorPod, controller, onlyOn, placeApplication, placeDatabase } from '../../support/rollout/tied-pods.ts'
import { setReady } from '../../support/rollout/workloads.ts'
import { placeWriter } from '../../support/rollout/writers.ts'
import { waitUntil } from '../../support/wait.ts'
import { PATIENT, RESIZE } from '../upgrade-bed.ts'
import { Recorder } from './recorder.ts'

const ONE_AT_A_TIME = { ...PATIENT, pools: { worker: { offering: 'large' } } }

/** Returns the inputs and the results of all activities, as JSON. */
async function payloadsOf(handle: WorkflowHandle): Promise<string> {
  const payloads = (await handle.fetchHistory()).events?.flatMap(
    ({ activityTaskScheduledEventAttributes: scheduled, activityTaskCompletedEventAttributes: completed }) =>
      (scheduled?.input ?? completed?.result)?.payloads ?? [],
  )
  return (payloads ?? []).map(({ data }) => Buffer.from(data ?? []).toString()).join('\n')
}

describeRollout('the scenes of workloads', {}, (bed) => {
  const [ops, record] = [new Living(bed), new Recorder(bed)]

  async function recordRollout(name: string, spec: object): Promise<string> {
    const handle = await bed.start(bed.spec(spec))
    await record.end(name, handle)
    return payloadsOf(handle)
  }

  it('a slow start', async () => {
    await bed.startCluster({ workers: 5 })
    for (const { name } of bed.cluster.machines) await place(bed, `app-${name}`, { on: [name], startMs: 0 })
    await record.startWorker()

    expect(await recordRollout('slow-start', { ...RESIZE, slowStart: true })).toContain('"slots":4')
  })

  it('a second drain for a pod that only its node can run', async () => {
    await bed.startCluster({ workers: 2 })
    await placeDatabase(bed, 'w-2')
    await placeApplication(bed, ['w-2'])
    await record.startWorker()

    expect(await recordRollout('tied-pods', ONE_AT_A_TIME)).toContain('"hasTiedPods":true')
  })

  it('a writer that stops first', async () => {
    await bed.startCluster({ workers: 2 })
    await allowStartFirst(bed)
    const mostWriters = await placeWriter(bed, 'db', { stopSeconds: 10 })
    await record.startWorker()

    const handle = await bed.start(bed.spec({ ...ONE_AT_A_TIME, nodes: ['w-1'] }))
    const isStopped = async () => (await podsOf(ops.api, 'db')).some(({ spec }) => spec.activeDeadlineSeconds)
    await waitUntil(isStopped, { for: 'the stop', timeoutMs: 180_000 })
    await record.objects('stopped-pod', /noderoll.io\/stopped-at-age/)
    await record.end('stops-writers', handle)

    expect([await payloadsOf(handle), mostWriters()]).toEqual([expect.stringContaining('"stopsWriters":true'), 1])
  })

  it('a node that a workload holds back', async () => {
    const { kubelets } = await bed.startCluster({ workers: 3 })
    kubelets.script('w-1', { notReadyMs: 8_000 })
    await place(bed, 'web', { on: ['w-1', 'w-2', 'w-3'], startMs: 1_000 })
    await record.startWorker()

    expect(await recordRollout('held-back', RESIZE)).toContain('"isHeldBack":true')
  })

  it('a drain with an open claim', async () => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'web', { on: ['w-1', 'w-1'] })
    await record.startWorker()

    const handle = await bed.start(bed.spec({ ...ONE_AT_A_TIME, limit: 1, workloads: { timeout: '60s' } }))
    await waitUntil(async () => (await ops.ready('web')) === 1, { for: 'the first eviction', timeoutMs: 180_000 })
    await record.objects('open-claim', /noderoll.io\/evicting/)
    readyAfter(bed, 'web', 0)
    await record.end('open-claim', handle)

    expect([ops.stops(), await ops.ready('web')]).toEqual([['w-1'], 2])
  })

  it('a workload that loses one pod on an unchanged node', async () => {
    await bed.startCluster({ workers: 3 })
    await place(bed, 'web', { on: ['w-1', 'w-2', 'w-3'] })
    await ops.api.ok('PATCH', '/api/v1/nodes/w-3', { spec: { taints: [{ key: 'full', effect: 'NoSchedule' }] } })
    await record.startWorker()
    bed.breaksOnPurpose('web', 'its pod on w-3 crashes')
    ops.atStopOf('w-1', async () => {
      await waitUntil(() => setReady(ops.api, 'web', true).then(async () => (await ops.ready('web')) === 3), {
        for: 'the successor of the evicted pod',
      })
      await ops.crash('web', 'w-3')
      await ops.untilStatus('Deployment', 'web', 2)
    })

    const spec = { ...ONE_AT_A_TIME, limit: 1, workloads: { timeout: '20s' } }
    expect(await recordRollout('excuse', spec)).toContain('"lostPods":[{')

    await record.objects('excuse', /baselines.*failedFirst/)
    expect([ops.stops(), await ops.ready('web')]).toEqual([['w-1'], 2])
  })

  it('a change that breaks a workload, and its undo', async () => {
    await bed.startCluster({ workers: 2 })
    await ops.workload('StatefulSet', 'db', 1, { on: { 'kubernetes.io/hostname': 'w-1' } })
    makeChangeBad(bed, hasOffering('large'), { failingApps: ['db'] })
    await record.startWorker()
    const spec = bed.spec({ ...ONE_AT_A_TIME, nodes: ['w-1'], workloads: { timeout: '10s' } })
    await record.rollout('workload-fails', spec, 'WorkloadsUnhealthy')
    await record.objects('failed-workload', /failure.*workloads.{5,8}StatefulSet/)
    let saved: Promise<void> | undefined
    ops.atStopOf('w-1', () => {
      saved = record.objects('awaiting-undo', /awaitingUndo.{3}\[[^\]]/)
      return saved
    })

    await record.rollout('awaiting-undo', bed.spec({ ...ONE_AT_A_TIME, undo: true }))

    await expect(saved).resolves.toBeUndefined()
    expect([ops.large(), await ops.ready('db')]).toEqual([0, 1])
  })

  it("a claim with the size of an operator's workload", async () => {
    await bed.startCluster({ workers: 2 })
    const owner = { apiVersion: 'example.com/v1', kind: 'Database', name: 'db' }
    const addPods = (more: object) =>
      Promise.all(['db-1', 'db-2'].map((name) => addOperatorPod(bed, { app: 'db', name, owner, ...more })))
    await addPods({ spec: { nodeName: 'w-1' } })
    await waitUntil(async () => (await ops.ready('db')) === 2, { for: 'the pods of db' })
    controller(() => addPods({ isSlow: true }))
    await record.startWorker()

    const handle = await bed.start(bed.spec({ ...ONE_AT_A_TIME, nodes: ['w-1'], workloads: { timeout: '60s' } }))
    await waitUntil(async () => (await ops.ready('db')) === 1, { for: 'the first eviction', timeoutMs: 180_000 })
    await record.objects('claim-with-size', /noderoll.io\/evicting.*\/size/)
    readyAfter(bed, 'db', 0)
    await record.end('claim-with-size', handle)

    expect([ops.stops(), await ops.ready('db')]).toEqual([['w-1'], 2])
  })

  it('a second change of a node that owes its first offer', async () => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'db', { kind: 'StatefulSet', on: ['w-1'], spec: onlyOn('w-1') })
    await record.startWorker()
    const first = { ...ONE_AT_A_TIME, nodes: ['w-1'], workloads: { timeout: '10s' } }
    expect((await bed.roll(first)).kind).toBe('failed')
    readyAfter(bed, 'db', 0)

    const corrected = { ...PATIENT, nodes: ['w-1'], pools: { worker: { offering: 'huge' } } }
    expect(await recordRollout('owes', corrected)).toContain('"owes":')
  })
})
