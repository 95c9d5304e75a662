import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { hasOffering, makeChangeBad } from '../../support/open-change/bad-change.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { fewestAvailable, followPods, place } from '../../support/rollout/placed-pods.ts'
import { waitUntil } from '../../support/wait.ts'
import { BED, Living, REBOOT, RESIZE } from './living.ts'

const FAST = { pools: { worker: { offering: 'large', maxUnavailable: 4 } } }
const SLOW = { ...FAST, slowStart: true }
const namesOf = (count: number) => Array.from({ length: count }, (_, at) => `w-${at + 1}`)

describeRollout('the pace of a pool', BED, (bed) => {
  const ops = new Living(bed)

  /** Returns, for the stop of each machine, how many nodes were cordoned. */
  function countAtStops(nodes: number): number[] {
    const counts: number[] = []
    for (const name of namesOf(nodes)) {
      bed.cluster.kubelets.script(name, { notReadyMs: 1_000 })
      ops.atStopOf(name, async () => counts.push((await ops.cordoned()).length))
    }
    return counts
  }

  async function startWithPods(nodes: number): Promise<void> {
    await ops.start(nodes)
    for (const name of namesOf(nodes)) await ops.workload('Deployment', `app-${name}`, 1)
  }

  it('CKS-32 lets a change that breaks its node reach one machine', async () => {
    await startWithPods(5)
    makeChangeBad(bed, hasOffering('large'), { neverReady: true })
    bed.expiresAt = /^verifyHealth/

    expect([await ops.run(SLOW), ops.stops()], ops.said).toEqual(['VerifyFailed', ['w-1']])
  })

  it('stays with single nodes while evicted pods find no room', async () => {
    await ops.start(5)
    const { cpu } = (await ops.api.ok('GET', '/api/v1/nodes/w-1')).status.allocatable
    const containers = [{ name: 'main', image: 'registry.example/app:1', resources: { requests: { cpu } } }]
    for (const name of namesOf(5)) await place(bed, `app-${name}`, { on: [name], startMs: 0, spec: { containers } })
    await ops.workload('Deployment', 'small', 5)
    const counts = countAtStops(5)

    const spec = { ...REBOOT, slowStart: true, overrideMaxUnavailable: 4, workloads: { maxUnavailable: '100%' } }

    expect([await ops.run(spec), counts], ops.said).toEqual(['done', [1, 1, 1, 1, 1]])
  })

  it('CKS-32 adds only one new machine until it has run pods', async () => {
    const azure = new ScaleSetBed(bed)
    await azure.startScaleSets({ workers: { capacity: 4 } })
    await bed.startWorker()
    for (const name of namesOf(4)) await ops.workload('Deployment', `app-${name}`, 1)
    useNewImage(azure)
    const old = azure.nodeNames()
    let atFirstMove: string[] | undefined
    followPods(bed, 'app-w-1', (_pod, isGone) => {
      if (isGone) atFirstMove ??= azure.nodeNames()
    })

    const end = await azure.roll({ pools: { worker: { maxSurge: 3 } }, slowStart: true })

    expect([end.kind, atFirstMove?.filter((name) => !old.includes(name)).length]).toEqual(['completed', 1])
  })

  it('uses a free slot when a workload has recovered, before the other node is back', async () => {
    await ops.start(4)
    await place(bed, 'web', { on: namesOf(4), startMs: 300 })
    const fewest = await fewestAvailable(bed, 'web')
    ops.atStopOf('w-2', async () => bed.cluster.kubelets.script('w-2', { neverReady: true }))

    const handle = await ops.begin({ ...RESIZE, overrideMaxUnavailable: 2 })
    await waitUntil(() => ops.stops().includes('w-2') && ops.stops().length === 4, { for: 'the other nodes' })
    bed.cluster.kubelets.script('w-2', { neverReady: false })

    expect([await ops.end(handle), fewest()], ops.said).toEqual(['done', 3])
  })
})
