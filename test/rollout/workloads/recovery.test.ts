import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.js'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.js'
import { isCordoned, isReady } from '../../support/rollout/batch-nodes.js'
import { addBudget, runWorkload } from '../../support/rollout/batch-pods.js'
import { describeRollout } from '../../support/rollout/describe-rollout.js'
import { beforeNth, runSlowDeployment, serving, setReady, untilReadyReplicas } from '../../support/rollout/workloads.js'
import { waitUntil } from '../../support/wait.js'

const RESIZE = { pools: { worker: { offering: 'large' } } }
const IMPATIENT = { ...RESIZE, workloads: { timeout: '1s' } }

describeRollout('a workload that does not recover at once', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)
  const stopped = () => bed.acts().filter((act) => act.startsWith('stop'))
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

  it('keeps one of two slow replicas Ready without a budget, although two nodes may go at once', async () => {
    const { api } = bed.kube
    await start(3)
    for (const node of ['w-1', 'w-2'])
      await api.ok('PATCH', `/api/v1/nodes/${node}`, { metadata: { labels: { web: 'yes' } } })
    await runSlowDeployment(api, 'web', { on: { web: 'yes' }, replicas: 2, apart: true })
    const servingAtStop: number[] = []
    bed.beforeStep = async (name) => {
      if (name === 'stopMachine') servingAtStop.push((await serving(api, 'web')).length)
      if (name === 'awaitWorkloads') await setReady(api, 'web', true)
    }

    const end = await bed.roll({ pools: { worker: { offering: 'large', maxUnavailable: 2 } } })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', warnings: [] } })
    expect(Math.min(...servingAtStop)).toBe(1)
    expect(await serving(api, 'web')).toHaveLength(2)
  })

  it.each(['with', 'without'])('stops the rollout before the second node, %s a budget', async (budget) => {
    await start(2)
    await runSlowDeployment(bed.kube.api, 'web', { on: {}, replicas: 2 })
    if (budget === 'with') await addBudget(bed.kube.api, 'web', 1, 2)

    const end = await bed.roll(IMPATIENT)

    expect(end).toMatchObject(failure(/Deployment default\/web has 1 of 2 pods Ready: pod default\/web-\S+ on w-2 /))
    expect(JSON.stringify(end)).not.toContain('force')
    expect([stopped(), await cordoned(), await bed.leaseHolder()]).toEqual([['stop w-1'], [], null])
    expect(await serving(bed.kube.api, 'web')).toHaveLength(1)
  })

  it('changes no second node if the first, empty node starts no pod, and keeps pods off that node', async () => {
    await start(2)
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {}, preferred: 'w-2' })
    bed.cluster.kubelets.script('w-1', { cannotStartPods: true })

    const end = await bed.roll({ ...RESIZE, workloads: { timeout: '3s' } })

    expect(end).toMatchObject(
      failure(/pod default\/web-\S+ on w-1 has not started.*no pod has started on w-1 .*stays cordoned/s),
    )
    expect([stopped(), await cordoned()]).toEqual([['stop w-1'], ['w-1']])

    bed.cluster.kubelets.script('w-1', { cannotStartPods: false })

    expect(await bed.roll(RESIZE)).toMatchObject({ kind: 'completed', result: { state: 'Running' } })
    expect(await cordoned()).toEqual([])
  })

  it('does not spread a change that starts no pod over several rollouts', async () => {
    await start(2)
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {}, preferred: 'w-2' })
    bed.cluster.kubelets.script('w-1', { cannotStartPods: true })
    await bed.roll({ ...RESIZE, limit: 1 })

    const afterTrial = await bed.roll({ ...RESIZE, workloads: { timeout: '3s' } })

    expect(afterTrial).toMatchObject(failure(/no pod has started on w-1 .*stays cordoned/s))
    expect([stopped(), await cordoned()]).toEqual([['stop w-1'], ['w-1']])
  })

  it('keeps a spare that starts no pod cordoned in the next rollout, too', async () => {
    await azure.startScaleSets({ workers: { capacity: 1 } })
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {} })
    useNewImage(azure)
    await bed.startWorker()
    const spare = () => azure.nodeNames()[1] ?? ''
    beforeNth(bed, 'drainNode', 1, async () => bed.cluster.kubelets.script(spare(), { cannotStartPods: true }))
    const spec = { pools: { worker: {} }, workloads: { timeout: '3s' } }
    await azure.roll(spec)

    const retry = await azure.roll({ ...spec, verify: { timeout: '2s', settle: 0 } })

    expect(retry).toMatchObject(failure(/still starts no pod: pod default\/web-/, 'VerifyFailed'))
    expect([azure.deletions(), await cordoned()]).toEqual([[], [spare()]])
  })

  it('finds the changed node that starts no pod if a budget blocks the next drain, and quarantines nothing', async () => {
    await start(2)
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {}, replicas: 2, preferred: 'w-2' })
    await addBudget(bed.kube.api, 'web', 1, 2)
    bed.cluster.kubelets.script('w-1', { cannotStartPods: true })

    const end = await bed.roll({ ...IMPATIENT, drain: { timeout: '5s', onBlocked: 'quarantine' } })

    expect(end).toMatchObject(failure(/could not drain w-2.*no pod has started on w-1 since its change/s))
    expect(JSON.stringify(end)).not.toContain('Add a replica')
    expect([stopped(), await cordoned()]).toEqual([['stop w-1'], ['w-1']])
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

  it('stops the rollout if the pod of a DaemonSet fails on a changed node', async () => {
    const { api } = bed.kube
    await start(2)
    await runWorkload(api, 'DaemonSet', 'ingress', { on: {}, replicas: 2 })
    beforeNth(bed, 'stopMachine', 1, async () => {
      await setReady(api, 'ingress', false, 'w-1')
      await waitUntil(async () => (await serving(api, 'ingress')).length === 1, { for: 'the pod to fail' })
    })

    expect(await bed.roll({ ...IMPATIENT, verify: { timeout: '2s', settle: 0 } })).toMatchObject({
      type: 'VerifyFailed',
      message: expect.stringMatching(/DaemonSet default\/ingress is not back: .* on w-1/),
    })
    expect(stopped()).toEqual(['stop w-1'])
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

  it('names the pod for which the budget of a blocked drain waits', async () => {
    const { api } = bed.kube
    await start(2)
    await runWorkload(api, 'Deployment', 'web', { on: {}, replicas: 2, apart: true })
    await setReady(api, 'web', false, 'w-2')
    await untilReadyReplicas(api, 'web', 1)
    await addBudget(api, 'web', 1)

    const end = await bed.roll({ ...RESIZE, drain: { timeout: '4s' } })

    expect(end).toMatchObject(
      failure(/budget default\/web waits because pod default\/web-\S+ on w-2 is not Ready/, 'DrainBlocked'),
    )
    expect(JSON.stringify(end)).not.toContain('force')
  })

  it('does not delay a cancel', async () => {
    await start(2)
    await runSlowDeployment(bed.kube.api, 'web', { on: {}, replicas: 2 })
    beforeNth(bed, 'awaitWorkloads', 1, () => handle.signal('cancel'))
    const handle = await bed.start(bed.spec(RESIZE))

    expect(await bed.endOf(handle)).toMatchObject({
      kind: 'completed',
      result: { outcome: 'cancelled', done: { count: 1 } },
    })
  })
})
