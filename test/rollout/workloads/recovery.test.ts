import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { isCordoned, isReady } from '../../support/rollout/batch-nodes.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { beforeNth, runSlowDeployment } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'

const RESIZE = { pools: { worker: { offering: 'large' } } }
const IMPATIENT = { ...RESIZE, workloads: { timeout: '1s' } }

describeRollout('a workload that does not recover at once', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)
  const cordoned = async () => (await bed.nodes()).filter(isCordoned).map(({ metadata }) => metadata.name)
  const failure = (message: RegExp, type = 'WorkloadsUnhealthy') => ({
    kind: 'failed',
    type,
    message: expect.stringMatching(message),
  })

  async function start(workers: number): Promise<void> {
    await bed.startCluster({ workers })
    await bed.startWorker()
  }

  it.each([
    [true, failure(/runs again.*no pod has started on workers000001/s)],
    [false, failure(/still starts no pod: pod default\/web-/, 'VerifyFailed')],
  ])('keeps a spare that starts no pod cordoned in the next rollout, too (moveBack: %s)', async (moveBack, end) => {
    await azure.startScaleSets({ workers: { capacity: 1 } })
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {} })
    useNewImage(azure)
    await bed.startWorker()
    const spare = () => azure.nodeNames()[1] ?? ''
    beforeNth(bed, 'drainNode', 1, async () => bed.cluster.kubelets.script(spare(), { cannotStartPods: true }))
    const spec = { pools: { worker: {} }, workloads: { timeout: '6s', moveBack } }
    await azure.roll(spec)

    const retry = await azure.roll({ ...spec, verify: { timeout: '2s', settle: 0 } })

    expect(retry).toMatchObject(end)
    expect([azure.deletions(), await cordoned()]).toEqual([[], [spare()]])
  })

  it('keeps the old instance if its pods do not become Ready on the spare', async () => {
    await azure.startScaleSets({ workers: { capacity: 1 } })
    await runSlowDeployment(bed.kube.api, 'web', { on: {} })
    useNewImage(azure)
    await bed.startWorker()

    const end = await azure.roll({ ...IMPATIENT, pools: { worker: {} } })

    expect(end).toMatchObject(failure(/Deployment default\/web has 0 of 1 pods Ready/))
    expect(azure.machines()).toContain('workers/0')
  })

  it('fails the rollout at its end if a pod has no node although all nodes are back', async () => {
    const label = (disk: string | null) =>
      bed.kube.api.ok('PATCH', '/api/v1/nodes/w-1', { metadata: { labels: { disk } } })
    await start(1)
    await label('fast')
    await runWorkload(bed.kube.api, 'StatefulSet', 'db', { on: { disk: 'fast' } })
    beforeNth(bed, 'uncordonNode', 1, () => label(null))

    expect(await bed.roll(IMPATIENT)).toMatchObject(
      failure(/pod default\/db-0 has no node \(Unschedulable: 0\/1 nodes/),
    )
  })

  it('fails the rollout at its end if a changed node has failed after its verification', async () => {
    await start(2)
    beforeNth(bed, 'startMachine', 2, async () => {
      bed.cluster.kubelets.script('w-1', { neverReady: true })
      await waitUntil(async () => !isReady(await bed.node('w-1')), { for: 'w-1 to fail' })
    })

    expect(await bed.roll(IMPATIENT)).toMatchObject(
      failure(/after their change.*node w-1 is not ready/, 'VerifyFailed'),
    )
  })
})
