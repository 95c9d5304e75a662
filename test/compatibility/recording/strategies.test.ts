import { expect, it, onTestFinished, vi } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { NoticeBed, VM } from '../../support/notices/notice-bed.ts'
import { GPU } from '../../support/offers.ts'
import { addBudget, addStuckBudget, BUDGETS, evictions, PODS, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { installDriver } from '../../support/rollout/own-driver.ts'
import { allowStartFirst } from '../../support/rollout/start-first-role.ts'
import { startOldPool } from '../../support/strategies/strategy-bed.ts'
import { waitUntil } from '../../support/wait.ts'
import { PATIENT, RESIZE } from '../upgrade-bed.ts'
import { Recorder } from './recorder.ts'

describeRollout('the scenes of each strategy and job', {}, (bed) => {
  const record = new Recorder(bed)
  const azure = new NoticeBed(bed)

  it('a resize, its undo, a reboot, and the workflows that only read', async () => {
    const { cloud, kubelets } = await bed.startCluster({ control: 3, workers: 3 })
    kubelets.script('c-2', { devices: { [GPU]: 1 } })
    await waitUntil(async () => (await bed.node('c-2')).status.capacity[GPU] === '1', { for: 'a GPU' })
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {}, replicas: 3 })
    await record.startWorker()
    const spec = bed.spec({ ...RESIZE, pools: { control: { offering: 'large' }, ...RESIZE.pools } })
    let saved: Promise<void> | undefined
    const save = () => {
      saved ??= record.objects('machine-off', /changes.*offers.*noderoll.io\/acting/)
      return saved.catch(() => undefined)
    }
    cloud.onRequest({ call: 'setOffering', machine: 'w-3' }, save, 'arrival')

    await record.workflow('plan-rollout', 'planRollout', spec)
    await record.rollout(
      'only-stores',
      bed.spec({ pools: { control: { offering: 'large' } }, rollout: false }),
      'stored',
    )
    await record.rollout('restart', spec)
    await record.rollout('manual-undo', { ...spec, undo: true, only: ['worker'] })
    await record.rollout('power-cycle', bed.spec({ ...PATIENT, reboot: true, only: ['worker'], limit: 1 }))
    await record.objects('rebooting', /kind.{5}reboot/)
    await record.workflow('cluster-status', 'clusterStatus', bed.target())
    await record.workflow('release-cluster', 'releaseCluster', bed.target())

    await expect(saved).resolves.toBeUndefined()
  })

  it('a resize through a driver', async () => {
    const { cloud } = await bed.startCluster({ workers: 2 })
    const machines = { provider: 'program', program: await installDriver(bed) }
    await record.startWorker()

    await record.rollout('program', bed.spec({ ...RESIZE, machines, limit: 1 }))

    await record.objects('program', /changes.*touched/)
    expect(cloud.machine('w-1')).toMatchObject({ offering: 'large', power: 'running' })
  })

  it('a start that fails in the operation of a driver', async () => {
    const { cloud } = await bed.startCluster({ workers: 2 })
    const program = await installDriver(
      bed,
      `const machines = (await (await fetch(url + '/clusters/prod/machines')).json()).machines.filter((one) => one.id === id)
      if (machines[0]?.offering === 'huge' && verb !== 'resize')
        return { machines, operation: 'task-1', operationError: { kind: 'noCapacity', message: 'full' } }`,
    )
    await record.startWorker()

    const [machines, pools] = [{ provider: 'program', program }, { worker: { offering: ['huge', 'large'] } }]
    await record.rollout('program-operation', bed.spec({ ...RESIZE, machines, pools, limit: 1 }))

    expect(cloud.machine('w-1')).toMatchObject({ offering: 'large', power: 'running' })
  })

  it.each(['reimage', 'replace', 'replace without surge'] as const)('%s', async (way) => {
    const pool = await startOldPool(bed, way, 3)
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {}, replicas: 3 })
    await addStuckBudget(bed.kube.api, 'web', 3)
    await record.startWorker()
    const since = await bed.kube.audit.mark()

    const handle = await bed.start(pool.spec(2, PATIENT))
    await waitUntil(async () => (await evictions(bed.kube, since)).length > 0, { for: 'a drain', timeoutMs: 180_000 })
    if (way === 'replace') await record.objects('replacing', /peers.*noderoll.io\/spare/)
    await bed.kube.api.ok('DELETE', `${BUDGETS}/web`)
    await record.end(way.replaceAll(' ', '-'), handle)

    expect(await pool.upToDate()).toHaveLength(3)
  })

  it('a replacement in several zones', async () => {
    const sets = new ScaleSetBed(bed)
    await sets.startScaleSets({ workers: { zones: ['1', '2'], capacity: 2 } })
    useNewImage(sets)
    await record.startWorker()

    const pools = { worker: { maxSurge: 0, maxUnavailable: 1 } }
    await record.rollout('zones', sets.spec({ ...PATIENT, pools, limit: 1 }))

    await record.objects('zones', /zoneNodes/)
    expect(new Set(sets.arm.scaleSets.instances('workers').map(({ zone }) => zone)).size).toBe(2)
  })

  it('a cancel during the move of a pod, and a quarantine', async () => {
    const { api } = bed.kube
    const { kubelets } = await bed.startCluster({ workers: 2 })
    await runWorkload(api, 'Deployment', 'shop', { on: {}, preferred: 'w-1' })
    kubelets.script('w-2', { failingApps: ['shop'] })
    await allowStartFirst(bed)
    await record.startWorker()
    const spec = bed.spec({ ...PATIENT, pools: { worker: { offering: 'large' } } })

    const handle = await bed.start({ ...spec, drain: { startFirst: 'auto' } })
    await waitUntil(async () => (await api.list(PODS)).length === 2, { for: 'the successor', timeoutMs: 180_000 })
    await record.objects('moving-a-pod', /noderoll.io\/sync-options/)
    await handle.signal('cancel', { now: true })
    await record.end('cancelled-now-in-a-drain', handle, 'cancelled')
    await addBudget(api, 'shop', 1)
    const blocked = { ...spec, nodes: ['w-1'], drain: { timeout: '3s', onBlocked: 'quarantine' } }
    await record.rollout('quarantine', blocked, 'DrainBlocked')

    expect(bed.acts()).toEqual([])
  })

  it('a notice', async () => {
    await azure.startAzure()
    bed.cluster.kubelets.script(azure.nodeName, { devices: { 'example.com/gpu': 1 } })
    await waitUntil(async () => (await bed.node(azure.nodeName)).status.capacity['example.com/gpu'], { for: 'the GPU' })
    await azure.agents.start(VM)
    const { cluster, kubernetes } = bed.target()
    vi.stubEnv('NODEROLL_NOTICES', JSON.stringify({ cluster, kubernetes, verify: { settle: 0 } }))
    onTestFinished(() => void vi.unstubAllEnvs())
    await record.startWorker()

    const event = azure.events.raise('Reboot', [VM])
    await azure.untilStarted(event)
    await record.objects('notice', /noderoll.io\/notice.*resources/)

    expect(await azure.end(event)).toMatchObject({ result: { node: 'inService' } })
    await record.history('notice', await azure.workflowOf(event))
  })
})
