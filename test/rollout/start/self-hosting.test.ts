import { afterEach, expect, it } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.ts'
import { found, isCordoned } from '../../support/rollout/batch-nodes.ts'
import { PODS, podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { WorkerPods } from '../../support/rollout/worker-pods.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('a rollout whose worker runs in the same cluster', {}, (bed) => {
  let workers: WorkerPods
  afterEach(() => workers.stop())

  /** Starts a cluster in which noderoll's only worker runs as a pod. The scheduler prefers w-1 for this pod. */
  async function startCluster(temporal?: string): Promise<void> {
    await bed.startCluster({ workers: 3 })
    // Wait until no node has the taint `not-ready`, because the scheduler does not use nodes with this taint.
    await found(bed)
    await runWorkload(bed.kube.api, 'Deployment', 'noderoll', {
      on: { 'kubernetes.io/os': 'linux' },
      preferred: 'w-1',
    })
    const placed = async () => {
      const pods = await podsOf(bed.kube.api, 'noderoll')
      // If the scheduler has chosen another node, delete the pod, so that it is scheduled again.
      for (const { metadata, spec } of pods)
        if (spec.nodeName !== undefined && spec.nodeName !== 'w-1')
          await bed.kube.api.call('DELETE', `${PODS}/${metadata.name}`)
      return pods.length === 1 && pods[0]?.spec.nodeName === 'w-1'
    }
    await waitUntil(placed, { for: 'the worker on w-1' })
    workers = await WorkerPods.start(bed, 'noderoll', temporal)
    expect(workers.startedOn).toEqual(['w-1'])
  }

  const POOLS = { worker: { offering: 'large' } }

  it('CKS-24, CKS-22 rolls the node of its only worker last, and completes after the worker pod has moved', async () => {
    await startCluster()

    const end = await bed.roll({ pools: POOLS, selfHosted: true, batchTimeout: '120s' })

    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running', done: { count: 3 } } })
    expect(bed.acts()).toEqual(
      ['w-2', 'w-3', 'w-1'].flatMap((name) => [`stop ${name}`, `setOffering ${name}`, `start ${name}`]),
    )
    expect(workers.killedOn).toEqual(['w-1'])
    expect(workers.startedOn).toEqual(['w-1', expect.stringMatching(/^w-[23]$/)])
    for (const node of await bed.nodes()) expect([isCordoned(node), marksOf(node)]).toEqual([false, []])
  }, 180_000)

  it('CKS-24 is refused without selfHosted: true if its only worker runs on a node to be rolled', async () => {
    await startCluster()
    const position = await bed.kube.audit.mark()

    const plan = await (await bed.startType('planRollout', bed.spec({ pools: POOLS }))).result()
    const end = await bed.roll({ pools: POOLS })

    const why = 'selfHosted: all noderoll workers (1) run on node w-1, which this rollout drains'
    expect((plan as PlanReport).refusals).toEqual([expect.stringContaining(why)])
    expect(end).toMatchObject({ kind: 'failed', message: expect.stringContaining(why) })
    await bed.kube.audit.settled()
    expect(await bed.kube.audit.writes(position, 'noderoll')).toEqual([])
    expect(bed.acts(false)).toEqual([])
  }, 60_000)

  it('CKS-24 is refused if Temporal runs in the same cluster, even if the node of the worker is not rolled', async () => {
    await startCluster('temporal-frontend.temporal.svc.cluster.local:7233')
    bed.cluster.cloud.machine('w-1').offering = 'large'
    const position = await bed.kube.audit.mark()

    const plan = await (await bed.startType('planRollout', bed.spec({ pools: POOLS }))).result()
    const end = await bed.roll({ pools: POOLS })

    const why =
      'selfHosted: Temporal (temporal-frontend.temporal.svc.cluster.local) runs in the cluster that this rollout changes'
    expect((plan as PlanReport).refusals).toEqual([expect.stringContaining(why)])
    expect(end).toMatchObject({ kind: 'failed', message: expect.stringContaining(why) })
    await bed.kube.audit.settled()
    expect(await bed.kube.audit.writes(position, 'noderoll')).toEqual([])
    expect(bed.acts(false)).toEqual([])
  }, 60_000)
})
