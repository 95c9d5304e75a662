import { describe, expect, it } from 'vitest'
import { MARK_KEYS } from '../../../src/core/marks/marks.ts'
import { SLACK_SECONDS } from '../../../src/workflows/steps.ts'
import { pass } from '../../support/proxy.ts'
import {
  behindProxy,
  eventsOn,
  isCordoned,
  isReady,
  NodeWatch,
  nodeWrites,
  openTooEarly,
} from '../../support/rollout/batch-nodes.ts'
import { PODS, podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import type { Node } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('the verify step of a node', { keepsWorker: true }, (bed) => {
  const TO_LARGE = { pools: { worker: { offering: 'large' } } }
  const IMPATIENT = { ...TO_LARGE, verify: { timeout: '2s', settle: 0 } }
  /**
   * The timeout is long enough for a node restart. If the verification fails, the cause is the problem that the test
   * simulates.
   */
  const PATIENT = { ...TO_LARGE, verify: { timeout: '5s', settle: 0 } }

  async function bootIdOf(name: string): Promise<string> {
    return (await bed.node(name)).status.nodeInfo.bootID
  }

  it('B10 recognizes a restart by the new boot ID, even if the node was never NotReady and its clock is wrong', async () => {
    await bed.startCluster({ workers: 2, delays: { bootMs: 1_000 } })
    bed.cluster.cloud.machine('w-2').offering = 'large'
    bed.cluster.kubelets.script('w-1', { fastReboot: true, clockAheadMs: 600_000 })
    const bootBefore = await bootIdOf('w-1')
    const unready: Node[] = []
    const early: Node[] = []
    let cordoned = false
    const watch = await NodeWatch.start(bed, (node) => {
      if (node.metadata.name !== 'w-1') return
      if (!isReady(node)) unready.push(node)
      cordoned ||= isCordoned(node)
      if (cordoned && openTooEarly(node, bootBefore)) early.push(node)
    })
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)
    await watch.stop()

    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1'] }, state: 'Running' } })
    expect(unready).toEqual([])
    expect(early).toEqual([])
    expect(await bootIdOf('w-1')).not.toBe(bootBefore)
  })

  it('B10 does not accept a Ready condition from before the stop', async () => {
    await bed.startCluster({
      workers: 2,
      delays: { bootMs: 1_500 },
      kubelets: { markNotReadyAtOnce: false },
    })
    bed.cluster.cloud.machine('w-2').offering = 'large'
    bed.cluster.kubelets.script('w-1', { notReadyMs: 1_500, clockAheadMs: 600_000 })
    const bootBefore = await bootIdOf('w-1')
    const early: Node[] = []
    let cordoned = false
    const watch = await NodeWatch.start(bed, (node) => {
      if (node.metadata.name !== 'w-1') return
      cordoned ||= isCordoned(node)
      if (cordoned && openTooEarly(node, bootBefore)) early.push(node)
    })
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)
    await watch.stop()

    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1'] } } })
    expect(early).toEqual([])
    expect(isCordoned(await bed.node('w-1'))).toBe(false)
  })

  it.each([
    ['never becomes Ready', { neverReady: true }, 'the node is not ready'],
    ['has the same boot id after the restart', { keepsBootId: true }, 'its kubelet has not reported a new boot id'],
  ])('CKS-18, K2 leaves a node cordoned with a failure mark if it %s', async (_situation, oddity, said) => {
    await bed.startCluster({ workers: 3 })
    bed.cluster.cloud.onRequest({ call: 'start', machine: 'w-1' }, () => bed.cluster.kubelets.script('w-1', oddity))
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll(PATIENT)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'VerifyFailed',
      message: expect.stringContaining(`could not verify w-1: after 5 s (verify.timeout), ${said}`),
      result: { failed: [{ node: 'w-1', step: 'verify' }], leftCordoned: [{ name: 'w-1' }], state: 'Alert' },
    })
    const node = await bed.node('w-1')
    expect(isCordoned(node)).toBe(true)
    expect(JSON.parse(node.metadata.annotations?.[MARK_KEYS.failure] ?? '{}')).toMatchObject({
      step: 'verify',
      reason: expect.stringContaining(said),
      machine: 'running, offering large, root disk 50 GiB',
    })
    expect(bed.acts()).toEqual(['stop w-1', 'setOffering w-1', 'start w-1'])
    for (const other of ['w-2', 'w-3']) expect(await nodeWrites(bed, position, other)).toEqual([])
  })

  it('CKS-18 fails if the machine still differs from the configured settings', async () => {
    await bed.startCluster({ workers: 2 })
    bed.cluster.cloud.onRequest({ call: 'start', machine: 'w-1' }, () => {
      bed.cluster.cloud.machine('w-1').offering = 'huge'
    })
    await bed.startWorker()

    const end = await bed.roll(IMPATIENT)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'VerifyFailed',
      message: expect.stringContaining('its machine does not have the configured settings: offering huge → large'),
    })
    expect(isCordoned(await bed.node('w-1'))).toBe(true)
  })

  it.each([
    ['its etcd member lags ', { lag: 5_000 }, {}],
    ['its etcd member is a learner', { learner: true }, {}],
    ['its etcd member is unhealthy', { healthy: false }, {}],
    ['its API server is not ready: /readyz of c-2 returned 500', {}, { ready: false, reason: 'starting' }],
  ])('CKS-18 fails for a control node, and the rollout does not continue, if %s', async (said, sick, api) => {
    await bed.startCluster({ control: 3, workers: 0 })
    // noderoll rolls c-2 first, because c-1 is the etcd leader.
    const { etcd, apiServer } = bed.cluster.cloud.machine('c-2')
    bed.cluster.cloud.onRequest({ call: 'start', machine: 'c-2' }, () => {
      Object.assign(etcd ?? {}, sick)
      Object.assign(apiServer ?? {}, api)
    })
    await bed.startWorker()

    const end = await bed.roll({
      pools: { control: { offering: 'large' } },
      verify: { timeout: '2s', settle: 0 },
    })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'VerifyFailed',
      message: expect.stringContaining(said),
    })
    expect(bed.acts()).toEqual(['stop c-2', 'setOffering c-2', 'start c-2'])
    expect(isCordoned(await bed.node('c-2'))).toBe(true)
  })

  describe('CKS-18 a node-critical pod that is not ready after the restart', () => {
    const NEVER_READY = { metadata: { annotations: { 'simulation.noderoll.io/never-ready': 'true' } } }

    /**
     * Runs a critical DaemonSet on w-1, and returns the name of its pod. After w-1 restarts, the pod does not become
     * ready.
     */
    async function startCluster(): Promise<string> {
      await bed.startCluster({ workers: 1 })
      await runWorkload(bed.kube.api, 'DaemonSet', 'proxy', {
        on: 'w-1',
        priorityClass: 'system-node-critical',
        tolerations: [{ operator: 'Exists' }],
      })
      const [pod] = await podsOf(bed.kube.api, 'proxy')
      const name = pod?.metadata.name ?? ''
      makeNotReady('w-1', `${PODS}/${name}`)
      await bed.startWorker()
      return name
    }

    function makeNotReady(machine: string, path: string): void {
      bed.cluster.cloud.onRequest(
        { call: 'start', machine },
        async () => void (await bed.kube.api.ok('PATCH', path, NEVER_READY)),
        'arrival',
      )
    }

    it('fails the verify step and is named in the error', async () => {
      const pod = await startCluster()

      const end = await bed.roll(PATIENT)

      expect(end).toMatchObject({
        kind: 'failed',
        type: 'VerifyFailed',
        message: expect.stringContaining(`pod default/${pod} is not ready`),
      })
      expect(isCordoned(await bed.node('w-1'))).toBe(true)
    })

    it('does not fail the verify step with criticalPods: ignore', async () => {
      bed.breaksOnPurpose('proxy', 'its pod fails after the restart, and the spec does not check it')
      await startCluster()

      const end = await bed.roll({
        ...TO_LARGE,
        verify: { timeout: '30s', settle: 0, criticalPods: 'ignore' },
        workloads: { skip: [{ matchLabels: { app: 'proxy' } }] },
      })

      expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1'] } } })
      expect(isCordoned(await bed.node('w-1'))).toBe(false)
    })

    it('fails the verify step also if it is a static pod of a control node, and the next node is not changed', async () => {
      await bed.startCluster({ control: 3, workers: 0 })
      // noderoll rolls c-2 first, because c-1 is the etcd leader.
      makeNotReady('c-2', '/api/v1/namespaces/kube-system/pods/kube-scheduler-c-2')
      await bed.startWorker()

      const end = await bed.roll({
        pools: { control: { offering: 'large' } },
        verify: PATIENT.verify,
      })

      expect(end).toMatchObject({
        kind: 'failed',
        type: 'VerifyFailed',
        message: expect.stringContaining('pod kube-system/kube-scheduler-c-2 is not ready'),
      })
      expect(bed.acts()).toEqual(['stop c-2', 'setOffering c-2', 'start c-2'])
    })
  })

  it('CKS-18 restarts the verify.settle time if the node becomes NotReady in between', async () => {
    await bed.startCluster({ workers: 1 })
    const { kubelets } = bed.cluster
    const bootBefore = await bootIdOf('w-1')
    let goodAgainAt = Number.POSITIVE_INFINITY
    let seen: 'nothing' | 'good' | 'bad' = 'nothing'
    const { proxy, kubernetes } = await behindProxy(bed)
    // Change the readiness of w-1 only after noderoll has read the Node, so that noderoll notices each change.
    const see = (node: Node) => {
      const isNew = node.status.nodeInfo.bootID !== bootBefore
      if (isNew && isReady(node) && seen === 'nothing') {
        seen = 'good'
        kubelets.script('w-1', { neverReady: true })
      } else if (isNew && !isReady(node) && seen === 'good') {
        seen = 'bad'
        goodAgainAt = Date.now()
        kubelets.script('w-1', { neverReady: false })
      }
    }
    proxy.on({ method: 'GET', path: '/api/v1/nodes/w-1' }, pass({ onResponse: ({ body }) => see(JSON.parse(body)) }))
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll({ ...TO_LARGE, kubernetes, verify: { timeout: '30s', settle: '3s' } })

    expect(end.kind).toBe('completed')
    expect(seen).toBe('bad')
    const uncordon = (await nodeWrites(bed, position, 'w-1')).find(
      ({ requestBody }) => requestBody.spec?.unschedulable === false,
    )
    expect((uncordon?.time ?? Number.NaN) - goodAgainAt).toBeGreaterThanOrEqual(3_000)
  })

  it('CKS-18 lets a healthy node settle for longer than verify.timeout', async () => {
    await bed.startCluster({ workers: 1 })
    await bed.startWorker()

    const handle = await bed.start(bed.spec({ ...TO_LARGE, verify: { timeout: '5s', settle: '7s' } }))

    expect(await bed.endOf(handle)).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1'] } } })
    const steps = (await handle.fetchHistory()).events?.map((event) => event.activityTaskScheduledEventAttributes)
    const verify = steps?.find((step) => step?.activityType?.name === 'verifyHealth')
    expect(Number(verify?.startToCloseTimeout?.seconds)).toBe(5 + 7 + SLACK_SECONDS)
  })

  it('CKS-18, CKS-24 succeeds after the verify timeout if the node came back while no worker was running', async () => {
    await bed.startCluster({ workers: 1, delays: { bootMs: 7_000 } })
    const bootBefore = await bootIdOf('w-1')
    await bed.startWorker()
    const handle = await bed.start(bed.spec({ ...TO_LARGE, verify: { timeout: '6s', settle: '1s' } }))
    await waitUntil(
      async () =>
        (await handle.fetchHistory()).events?.some(
          (event) => event.activityTaskScheduledEventAttributes?.activityType?.name === 'verifyHealth',
        ),
      { for: 'the verify' },
    )

    await bed.stopWorker()
    await waitUntil(async () => isReady(await bed.node('w-1')) && (await bootIdOf('w-1')) !== bootBefore, {
      for: 'w-1 to be back',
    })
    await bed.startWorker()
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1'] }, state: 'Running' } })
    expect(isCordoned(await bed.node('w-1'))).toBe(false)
  })

  it('CKS-26 warns in the result and in an event if the root file system did not grow with its disk', async () => {
    await bed.startCluster({ workers: 2 })
    bed.cluster.kubelets.script('w-1', { rootFsDoesNotGrow: true })
    const before = (await bed.node('w-2')).status.capacity['ephemeral-storage']
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: { rootDiskGiB: 80 } } })

    expect(end).toMatchObject({
      kind: 'completed',
      result: {
        done: { count: 2 },
        warnings: [
          'RootFsNotGrown: the disk of w-1 grew to 80 GiB, but its root file system did not. Grow the file system on the node, for example with growpart',
        ],
      },
    })
    expect(await eventsOn(bed, 'w-1')).toContain('RootFsNotGrown')
    expect(await eventsOn(bed, 'w-2')).not.toContain('RootFsNotGrown')
    const after = (await bed.node('w-2')).status.capacity['ephemeral-storage']
    expect(Number.parseInt(after ?? '', 10)).toBeGreaterThan(Number.parseInt(before ?? '', 10))
    expect((await bed.node('w-1')).status.capacity['ephemeral-storage']).toBe(before)
  })

  it('CKS-26 starts machines in their new affinity groups and keeps the dedicated group', async () => {
    await bed.startCluster({
      workers: 2,
      machine: { offering: 'small', affinityGroups: ['spread-a', 'dedicated'] },
    })
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: { affinityGroups: ['spread-b'] } } })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 2 } } })
    for (const name of ['w-1', 'w-2']) {
      expect([...bed.cluster.cloud.machine(name).placement].sort()).toEqual(['dedicated', 'spread-b'])
    }
  })
})
