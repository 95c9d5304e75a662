import { expect, it } from 'vitest'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { addBudget, PODS, podsOf } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { fewestAvailable, followPods, place, readyAfter } from '../../support/rollout/placed-pods.ts'
import { DEPLOYMENTS, NEVER_READY, serving, setReady, untilReadyReplicas } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'

const RESIZE = { pools: { worker: { offering: 'large' } } }
const DONE = { kind: 'completed', result: { outcome: 'done', warnings: [] } }
const PINNED = { nodeSelector: { 'kubernetes.io/hostname': 'w-1' } }
const onFirstNode = (pods: number): string[] => Array(pods).fill('w-1')

describeRollout('the pace of a drain', { keepsWorker: true, proxy: true }, (bed) => {
  const azure = new ScaleSetBed(bed)

  /** Starts two nodes. Only w-1 is out of date. */
  async function start(): Promise<void> {
    const { cloud } = await bed.startCluster({ workers: 2 })
    cloud.machine('w-2').offering = 'large'
    await bed.startWorker()
  }

  async function untilSuccessor(app: string): Promise<void> {
    const exists = async () => (await podsOf(bed.kube.api, app)).some(({ spec }) => spec.nodeName === 'w-2')
    await waitUntil(exists, { for: `a successor of ${app}` })
  }

  /** Rolls w-1 although no successor becomes Ready before its machine stops. */
  function rollWithoutSuccessors(app: string, changes: Partial<RolloutRequest> = {}) {
    bed.beforeStep = async (step) => {
      if (step === 'awaitWorkloads') await setReady(bed.kube.api, app, true)
    }
    return bed.roll({ ...RESIZE, ...changes })
  }

  it('keeps three quarters of each workload available, and at least one pod', async () => {
    await start()
    const critical = { priorityClassName: 'system-cluster-critical' }
    await place(bed, 'dns', { on: onFirstNode(2), startMs: 300, spec: critical })
    await place(bed, 'web', { on: onFirstNode(8), startMs: 300 })
    await place(bed, 'db', { kind: 'StatefulSet', on: onFirstNode(3), startMs: 300 })
    const fewest = await Promise.all(['dns', 'web', 'db'].map((app) => fewestAvailable(bed, app)))

    expect(await bed.roll(RESIZE)).toMatchObject(DONE)

    expect(fewest.map((count) => count())).toEqual([1, 6, 2])
  })

  it('follows workloads.maxUnavailable when it replaces a machine', async () => {
    await azure.startScaleSets({ workers: { capacity: 1 } })
    await place(bed, 'web', { on: Array(4).fill(azure.nodeNames()[0]), startMs: 300 })
    const fewest = await fewestAvailable(bed, 'web')
    useNewImage(azure)
    await bed.startWorker()

    expect(await azure.roll({ pools: { worker: {} }, workloads: { maxUnavailable: 2 } })).toMatchObject(DONE)

    expect(fewest()).toBe(2)
  })

  it('waits for minReadySeconds within a drain', async () => {
    await start()
    await place(bed, 'web', { on: onFirstNode(2), startMs: 0, minReadySeconds: 3 })
    const fewest = await fewestAvailable(bed, 'web', 3)

    expect(await bed.roll(RESIZE)).toMatchObject(DONE)

    expect(fewest()).toBe(1)
  })

  it.each([1, 2])('waits for minReadySeconds between two nodes, with maxUnavailable %i', async (maxUnavailable) => {
    const { cloud } = await bed.startCluster({ workers: 3 })
    cloud.machine('w-3').offering = 'large'
    await bed.startWorker()
    await place(bed, 'web', { on: ['w-1', 'w-2'], startMs: 0, minReadySeconds: 4 })
    const fewest = await fewestAvailable(bed, 'web', 4)

    // A pod that is Ready is no harm, so the short time limit must not fail the rollout.
    const end = await bed.roll({
      pools: { worker: { offering: 'large', maxUnavailable } },
      workloads: { timeout: '2s' },
    })

    expect(end).toMatchObject(DONE)
    expect(fewest()).toBe(1)
  })

  it('paces the pods of an operator', async () => {
    const { api } = bed.kube
    await start()
    const owner = { apiVersion: 'example.com/v1', kind: 'Database', name: 'db', uid: 'db', controller: true }
    const addPod = (name: string, nodeName: string) =>
      api.call('POST', PODS, {
        metadata: { name, labels: { app: 'db' }, annotations: { [NEVER_READY]: 'true' }, ownerReferences: [owner] },
        spec: { nodeName, terminationGracePeriodSeconds: 0, containers: [{ name: 'main', image: 'db' }] },
      })
    readyAfter(bed, 'db', 300)
    await Promise.all(['db-1', 'db-2', 'db-3'].map((name) => addPod(name, 'w-1')))
    await waitUntil(async () => (await serving(api, 'db')).length === 3, { for: 'the pods of the operator' })
    followPods(bed, 'db', ({ metadata, spec }, isGone) => {
      if (isGone && spec.nodeName === 'w-1') setTimeout(addPod, 300, metadata.name, 'w-2')
    })
    const fewest = await fewestAvailable(bed, 'db')

    expect(await bed.roll(RESIZE)).toMatchObject({
      kind: 'completed',
      result: { outcome: 'done' },
    })

    expect(fewest()).toBe(2)
    await waitUntil(async () => (await serving(api, 'db')).length === 3, { for: 'the last successor' })
  })

  it('takes longer than drain.timeout and batchTimeout while successors keep becoming available', async () => {
    await start()
    await place(bed, 'web', { on: onFirstNode(7), startMs: 1_200 })
    const fewest = await fewestAvailable(bed, 'web')

    const end = await bed.roll({ ...RESIZE, drain: { timeout: '4s' }, batchTimeout: '7s', changeReserve: '1s' })

    expect(end).toMatchObject(DONE)
    expect(fewest()).toBe(6)
  })

  it('K1 keeps the last pod if a successor never becomes Ready, and names the successor', async () => {
    await start()
    await place(bed, 'web', { on: onFirstNode(2) })

    const end = await bed.roll({ ...RESIZE, drain: { timeout: '3s' } })

    const message = /default\/web has 1 of 2 pods available.*pod default\/web-\S+ on w-2 is not Ready.*workloads\.skip/s
    expect(end).toMatchObject({ type: 'DrainBlocked', message: expect.stringMatching(message) })
    expect(await serving(bed.kube.api, 'web')).toHaveLength(1)
    expect([bed.acts(), isCordoned(await bed.node('w-1'))]).toEqual([[], false])

    const retry = await bed.roll({ ...RESIZE, drain: { timeout: '3s' }, workloads: { timeout: '1s' } })

    expect(retry).toMatchObject({ kind: 'failed' })
    expect(await serving(bed.kube.api, 'web')).toHaveLength(1)
  })

  it('ends with drain.onBlocked force, and warns', async () => {
    await start()
    await place(bed, 'web', { on: onFirstNode(2) })
    readyAfter(bed, 'web', 3_000)

    const end = await bed.roll({
      ...RESIZE,
      drain: { timeout: '20s', onBlocked: 'force', force: { drainOlderThan: '1s' } },
    })

    const warnings = [expect.stringMatching(/evicted pod default\/web-\S+ although Deployment default\/web has . of 2/)]
    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', warnings } })
  })

  it('does not block for pods that can start nowhere else', async () => {
    const { api } = bed.kube
    await start()
    const [accessModes, size] = [['ReadWriteOnce'], { storage: '1Gi' }]
    await api.ok('POST', '/api/v1/persistentvolumes', {
      metadata: { name: 'files' },
      spec: {
        accessModes,
        capacity: size,
        nfs: { server: 'files.example', path: '/' },
      },
    })
    await api.ok('POST', '/api/v1/namespaces/default/persistentvolumeclaims', {
      metadata: { name: 'files' },
      spec: { accessModes, volumeName: 'files', resources: { requests: size } },
    })
    const volumes = [{ name: 'files', persistentVolumeClaim: { claimName: 'files' } }]
    await place(bed, 'pinned', { on: onFirstNode(5), startMs: 0, spec: PINNED })
    await place(bed, 'ordered', { kind: 'StatefulSet', on: onFirstNode(3), startMs: 0, spec: PINNED })
    await place(bed, 'shared', { on: onFirstNode(2), spec: { volumes } })

    expect(await rollWithoutSuccessors('shared')).toMatchObject(DONE)
  })

  it('does not block for a workload that was broken before, or for a single replica', async () => {
    const { api } = bed.kube
    await start()
    await place(bed, 'broken', { on: ['w-1', 'w-2'] })
    await setReady(api, 'broken', false, 'w-2')
    await untilReadyReplicas(api, 'broken', 1)
    await place(bed, 'single', { on: ['w-1'], startMs: 0 })

    expect(await rollWithoutSuccessors('broken')).toMatchObject(DONE)
  })

  it.each<[string, Partial<RolloutRequest>]>([
    ['workloads.skip', { workloads: { skip: [{ matchLabels: { app: 'web' } }] } }],
    ['recovery: ignore', { workloads: { recovery: 'ignore' } }],
    ['maxUnavailable: 100%', { workloads: { maxUnavailable: '100%' } }],
    ['a budget that allows it', {}],
  ])('evicts all pods at once with %s', async (way, changes) => {
    await start()
    await place(bed, 'web', { on: onFirstNode(3), startMs: 1_000 })
    if (way.includes('budget')) await addBudget(bed.kube.api, 'web', 0, 3)
    const fewest = await fewestAvailable(bed, 'web')
    bed.beforeStep = async (step) => {
      if (step === 'stopMachine') await untilReadyReplicas(bed.kube.api, 'web', 3)
    }

    expect(await bed.roll({ ...RESIZE, ...changes })).toMatchObject({ kind: 'completed', result: { outcome: 'done' } })

    expect(fewest()).toBe(0)
  })

  it('continues if the workload is deleted while its pods wait', async () => {
    await start()
    await place(bed, 'web', { on: onFirstNode(2) })
    const ending = bed.roll(RESIZE)
    await untilSuccessor('web')

    await bed.kube.api.ok('DELETE', `${DEPLOYMENTS}/web`)

    expect(await ending).toMatchObject({ kind: 'completed', result: { outcome: 'done' } })
  })

  it('is kept by another worker after a crash', async () => {
    const { cloud } = await bed.startCluster({ workers: 2 })
    cloud.machine('w-2').offering = 'large'
    await place(bed, 'web', { on: onFirstNode(2) })
    const fewest = await fewestAvailable(bed, 'web')
    await bed.stopWorker()
    const worker = await bed.startWorkerProcess()
    const handle = await bed.start(bed.spec(RESIZE))
    await untilSuccessor('web')

    worker.kill()
    let isRetried = false
    bed.beforeStep = async (step) => {
      isRetried ||= step === 'drainNode'
    }
    await bed.startWorker()
    await waitUntil(() => isRetried, { for: 'the next attempt of the drain' })
    readyAfter(bed, 'web', 1_000)

    expect(await bed.endOf(handle)).toMatchObject(DONE)
    expect(fewest()).toBe(1)
  })
})
