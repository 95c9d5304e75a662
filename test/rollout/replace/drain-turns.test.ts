import type { WorkflowHandle } from '@temporalio/client'
import { expect, it } from 'vitest'
import type { Progress } from '../../../src/core/model/progress.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { addBudget, addStuckBudget, BUDGETS, podsOf } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { runSlowDeployment, serving, setReady } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('replacements whose drains must take turns', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)
  const SURGE = { pools: { worker: { maxSurge: 3 } } }

  /** Each of three nodes has one pod of `web`. A new pod becomes Ready only when the test says so. */
  async function start(hasBudget: boolean, changes: Partial<RolloutRequest> = {}): Promise<WorkflowHandle> {
    await azure.startScaleSets()
    await runSlowDeployment(bed.kube.api, 'web', { on: {}, replicas: 3, apart: true })
    if (hasBudget) await addBudget(bed.kube.api, 'web', 2, 3)
    useNewImage(azure)
    await bed.startWorker()
    return bed.start(azure.spec({ ...SURGE, ...changes }))
  }

  function untilWaiting(handle: WorkflowHandle, count: number, reason: string): Promise<unknown> {
    const waiting = async () =>
      ((await handle.query('progress')) as Progress).nodes.filter(({ waitsFor }) => waitsFor.join().includes(reason))
    return waitUntil(async () => (await waiting()).length === count, { for: `${count} nodes to wait for ${reason}` })
  }

  async function cordoned(): Promise<string[]> {
    return (await bed.nodes()).filter(isCordoned).map(({ metadata }) => metadata.name)
  }

  /** Lets each new pod start. Returns the end of the rollout, and the lowest number of Ready pods until then. */
  async function finish(handle: WorkflowHandle) {
    let [hasEnded, fewest] = [false, Number.POSITIVE_INFINITY]
    const ending = bed.endOf(handle).finally(() => {
      hasEnded = true
    })
    const startPods = async () => {
      fewest = Math.min(fewest, (await serving(bed.kube.api, 'web')).length)
      await setReady(bed.kube.api, 'web', true)
      return hasEnded
    }
    await waitUntil(startPods, { for: 'the end of the rollout', everyMs: 400, timeoutMs: 90_000 })
    return { ...(await ending), fewest }
  }

  it.each([
    ['a disruption budget', true, 'Deployment default/web'],
    ['workloads.maxUnavailable', false, 'Deployment default/web'],
  ])('VMSS-14 adds all spares at once, and cordons one node at a time, because of %s', async (_, hasBudget, reason) => {
    const handle = await start(hasBudget, { drain: { timeout: '3s' } })

    // A node reports its reason after 3 s, so it has then waited for longer than its drain may take.
    await untilWaiting(handle, 2, reason)
    await waitUntil(async () => (await podsOf(bed.kube.api, 'web')).length === 3, { for: 'the new pod' })

    expect([azure.machines().length, (await cordoned()).length]).toEqual([6, 1])
    expect(await finish(handle)).toMatchObject({ kind: 'completed', result: { done: { count: 3 } }, fewest: 2 })
    expect(azure.machines()).toEqual(['workers/3', 'workers/4', 'workers/5'])
  })

  it('VMSS-14 takes turns for a budget even if the spec ignores workloads', async () => {
    await azure.startScaleSets({ workers: { capacity: 2 } })
    await runSlowDeployment(bed.kube.api, 'web', { on: {}, replicas: 2, apart: true })
    await addStuckBudget(bed.kube.api, 'web', 2)
    useNewImage(azure)
    await bed.startWorker()
    const handle = await bed.start(
      azure.spec({ ...SURGE, workloads: { recovery: 'ignore' }, drain: { timeout: '50s' } }),
    )

    await untilWaiting(handle, 1, 'disruption budget default/web')

    expect([azure.machines().length, (await cordoned()).length]).toEqual([4, 1])
    await bed.kube.api.ok('PATCH', `${BUDGETS}/web`, { spec: { minAvailable: 1 } })
    expect(await finish(handle)).toMatchObject({ kind: 'completed', result: { done: { count: 2 } } })
  })

  it('VMSS-14 drains one node and deletes none if pods do not start on the new nodes', async () => {
    const end = await bed.endOf(await start(false, { workloads: { timeout: '3s' } }))

    expect(end).toMatchObject({ kind: 'failed', type: 'WorkloadsUnhealthy' })
    expect([azure.deletions(), (await serving(bed.kube.api, 'web')).length]).toEqual([[], 2])
  })

  it('VMSS-14 stops if a later pod does not start, although no drain is running', async () => {
    const handle = await start(false, { workloads: { timeout: '6s' } })
    await waitUntil(async () => (await serving(bed.kube.api, 'web')).length === 2, { for: 'the first eviction' })
    await waitUntil(async () => (await podsOf(bed.kube.api, 'web')).filter(({ spec }) => spec.nodeName).length === 3, {
      for: 'the new pod',
    })
    await setReady(bed.kube.api, 'web', true)

    const end = await bed.endOf(handle)

    expect(end).toMatchObject({ kind: 'failed', type: 'WorkloadsUnhealthy' })
    expect((await serving(bed.kube.api, 'web')).length).toBe(2)
  })

  it('VMSS-14 adds no more spares than the stage has nodes', async () => {
    const handle = await start(true, { stages: [{ nodes: 2 }] })

    await untilWaiting(handle, 1, 'Deployment default/web')

    expect(azure.machines()).toHaveLength(5)
    expect(await finish(handle)).toMatchObject({ kind: 'completed', result: { done: { count: 3 } } })
  })

  it('VMSS-14 leaves the waiting nodes alone during a pause, and uses their spares after it', async () => {
    const handle = await start(true)
    await untilWaiting(handle, 2, 'its turn')

    await handle.signal('pause')
    await untilWaiting(handle, 0, 'its turn')

    const old = (await bed.nodes()).filter(({ metadata }) => metadata.name < 'workers000003')
    expect(old.filter((node) => marksOf(node).length > 0).length).toBeLessThanOrEqual(1)
    await handle.signal('resume')
    expect(await finish(handle)).toMatchObject({ kind: 'completed', result: { done: { count: 3 } }, fewest: 2 })
    expect(azure.machines()).toEqual(['workers/3', 'workers/4', 'workers/5'])
  })
})
