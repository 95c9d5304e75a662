import { expect, it } from 'vitest'
import { cordon, isCordoned, patchNode } from '../../support/rollout/batch-nodes.ts'
import { addStuckBudget, BUDGETS, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { onlyW1OutOfDate, untilEvictionOf } from '../../support/rollout/drain-story.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

const TO_LARGE = { pools: { worker: { offering: 'large' } } }

describeRollout('a cordoned node that an administrator uncordons during the rollout', {}, (bed) => {
  /**
   * Starts a cluster in which only w-1 is out of date. w-1 is already cordoned, and a PodDisruptionBudget blocks the
   * eviction of the pod on w-1.
   */
  async function startCordoned(): Promise<void> {
    await bed.startCluster({ workers: 2 })
    onlyW1OutOfDate(bed)
    await runWorkload(bed.kube.api, 'Deployment', 'held', { on: {}, preferred: 'w-1' })
    await addStuckBudget(bed.kube.api, 'held', 1)
    await cordon(bed, 'w-1')
  }

  /** Uncordons w-1 while noderoll is draining it, and waits until noderoll has cordoned it again. */
  async function uncordonInMidDrain(position: number): Promise<void> {
    await untilEvictionOf(bed, 'held', position)
    await patchNode(bed, 'w-1', { spec: { unschedulable: false } })
    await waitUntil(async () => isCordoned(await bed.node('w-1')), { for: 'the cordon to be back' })
  }

  const letThePodGo = () => bed.kube.api.ok('DELETE', `${BUDGETS}/held`)

  async function expectInService(): Promise<void> {
    const node = await bed.node('w-1')
    expect({ cordoned: isCordoned(node), marks: marksOf(node) }).toEqual({ cordoned: false, marks: [] })
  }

  it('CKS-15, K3 is schedulable after a successful rollout', async () => {
    await startCordoned()
    const position = await bed.kube.audit.mark()
    await bed.startWorker()
    const handle = await bed.start(bed.spec(TO_LARGE))

    await uncordonInMidDrain(position)
    await letThePodGo()
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1'] } } })
    await expectInService()
  })

  it('CKS-15, K1 is schedulable after its drain failed', async () => {
    await startCordoned()
    const position = await bed.kube.audit.mark()
    await bed.startWorker()
    const handle = await bed.start(bed.spec({ ...TO_LARGE, drain: { timeout: '5s' } }))

    await uncordonInMidDrain(position)
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({ kind: 'failed', type: 'DrainBlocked' })
    await expectInService()
  })

  it('CKS-15, K2 is schedulable after its verify step failed and the next rollout recovered it', async () => {
    await startCordoned()
    const position = await bed.kube.audit.mark()
    await bed.startWorker()
    const spec = bed.spec({ ...TO_LARGE, verify: { timeout: '5s', settle: 0 } })
    const handle = await bed.start(spec)
    await uncordonInMidDrain(position)
    bed.cluster.kubelets.script('w-1', { neverReady: true })
    await letThePodGo()
    const failed = await bed.endOf(handle)
    const left = isCordoned(await bed.node('w-1'))

    bed.cluster.kubelets.script('w-1', { neverReady: false })
    const end = await bed.roll(TO_LARGE)

    expect([failed, left]).toMatchObject([{ kind: 'failed', type: 'VerifyFailed' }, true])
    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done' } })
    await expectInService()
  })

  it('CKS-15, CKS-21 is schedulable after the rollout was terminated and releaseCluster has run', async () => {
    await startCordoned()
    const position = await bed.kube.audit.mark()
    await bed.startWorker()
    const handle = await bed.start(bed.spec(TO_LARGE))
    await uncordonInMidDrain(position)

    await handle.terminate('the operator gave up on it')
    const release = await bed.startType('releaseCluster', bed.target())
    const end = await bed.endOf(release)

    expect(end).toMatchObject({ kind: 'completed', result: { givenBack: ['w-1'], leftCordoned: [] } })
    await expectInService()
  })

  it('CKS-15, CKS-24 is schedulable after the worker was killed and replaced during the drain', async () => {
    await startCordoned()
    const position = await bed.kube.audit.mark()
    const doomed = await bed.startWorkerProcess()
    const handle = await bed.start(bed.spec({ ...TO_LARGE, drain: { timeout: '50s' } }))
    await uncordonInMidDrain(position)

    doomed.kill()
    await letThePodGo()
    await bed.startWorker()
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1'] } } })
    await expectInService()
  })

  it('CKS-15, K1 is schedulable after a quarantine when the next rollout has drained it', async () => {
    await startCordoned()
    const position = await bed.kube.audit.mark()
    await bed.startWorker()
    const drain = { timeout: '3s', onBlocked: 'quarantine' } as const
    const handle = await bed.start(bed.spec({ ...TO_LARGE, drain }))
    await uncordonInMidDrain(position)
    const blocked = await bed.endOf(handle)

    await letThePodGo()
    const end = await bed.roll(TO_LARGE)

    expect(blocked).toMatchObject({ kind: 'failed', type: 'DrainBlocked' })
    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1'] } } })
    await expectInService()
  })

  it('CKS-15, CKS-18 is cordoned again while its machine is off, and uncordoned at the end', async () => {
    await bed.startCluster({ workers: 1, delays: { startMs: 1_500 } })
    await cordon(bed, 'w-1')
    const off = bed.cluster.cloud.onRequest({ call: 'start', machine: 'w-1' }, async () => {
      off()
      await patchNode(bed, 'w-1', { spec: { unschedulable: false } })
    })
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1'] } } })
    const flags = (await bed.kube.audit.writes(position, 'noderoll'))
      .filter(({ resource, code }) => resource === 'nodes' && code === 200)
      .flatMap(({ requestBody }) => requestBody.spec?.unschedulable ?? [])
    expect(flags).toEqual([true, false])
    await expectInService()
  })
})
