import { expect, it } from 'vitest'
import type { SimulatedEtcdMember } from '../../../simulation/cloud/cloud-state.ts'
import type { Progress } from '../../../src/core/model/progress.ts'
import { answer } from '../../support/proxy.ts'
import {
  AvailabilityWatch,
  behindProxy,
  expectAsFound,
  found,
  nodeWrites,
  patchNode,
  resizeByHand,
  untilReadiness,
} from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('the preflight of a batch', { keepsWorker: true }, (bed) => {
  const TO_LARGE = { pools: { control: { offering: 'large' } } }
  const CONTROL = { ...TO_LARGE, preflight: { timeout: '1s' } }
  const ETCD = { select: { machines: ['e-1', 'e-2', 'e-3'] } }

  async function makeUnready(name: string): Promise<void> {
    bed.cluster.kubelets.script(name, { neverReady: true })
    await untilReadiness(bed, name, false)
  }

  function member(name: string): SimulatedEtcdMember {
    const { etcd } = bed.cluster.cloud.machine(name)
    if (etcd === null) throw new Error(`${name} has no etcd`)
    return etcd
  }

  it('CKS-12, K1 waits for a node that is not ready, reports it in progress, and fails without any change', async () => {
    await bed.startCluster({ workers: 3 })
    const before = await found(bed)
    await makeUnready('w-3')
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const handle = await bed.start(
      bed.spec({ pools: { worker: { offering: 'large' } }, preflight: { timeout: '15s' } }),
    )
    const waiting = await waitUntil(
      async () => {
        const progress = await handle.query<Progress>('progress')
        return progress.waitsFor.length > 0 && progress
      },
      { for: 'progress to say what is waited for' },
    )
    const end = await bed.endOf(handle)

    expect(waiting).toMatchObject({ phase: 'rolling', waitsFor: ['node w-3 is not ready'] })
    expect(end).toMatchObject({
      kind: 'failed',
      type: 'PreflightFailed',
      message: expect.stringMatching(
        /could not start the change of w-1: .* within 15 s \(preflight.timeout\): node w-3 is not ready/,
      ),
      result: { failed: [{ node: 'w-1', step: 'preflight' }], state: 'Alert' },
    })
    expect(bed.acts(false)).toEqual([])
    expect(await nodeWrites(bed, position)).toEqual([])
    bed.cluster.kubelets.script('w-3', { neverReady: false })
    await untilReadiness(bed, 'w-3', true)
    await expectAsFound(bed, before)
  })

  it('CKS-12 continues as soon as the node is ready, and progress no longer reports the wait', async () => {
    await bed.startCluster({ workers: 2 })
    await makeUnready('w-2')
    bed.cluster.cloud.state.delays.stopMs = 700
    await bed.startWorker()
    const handle = await bed.start(
      bed.spec({
        pools: { worker: { offering: 'large' } },
        preflight: { timeout: '60s' },
        batchTimeout: '120s',
      }),
    )
    await waitUntil(async () => (await handle.query<Progress>('progress')).waitsFor.length > 0, {
      for: 'progress to say what is waited for',
    })
    const whileStopping = new Promise<Progress>((resolve) => {
      bed.cluster.cloud.onRequest({ call: 'stop', machine: 'w-1' }, async () =>
        resolve(await handle.query<Progress>('progress')),
      )
    })

    bed.cluster.kubelets.script('w-2', { neverReady: false })
    const end = await bed.endOf(handle)

    expect(await whileStopping).toMatchObject({ waitsFor: [], nodes: [{ node: 'w-1', step: 'stop' }] })
    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running', done: { count: 2 } } })
  })

  it('CKS-12 accepts as many unready workers as tolerateUnready allows, and counts them against maxUnavailable', async () => {
    await bed.startCluster({ workers: 4 })
    bed.cluster.cloud.machine('w-4').offering = 'large'
    await makeUnready('w-4')
    const watch = await AvailabilityWatch.start(bed)
    await bed.startWorker()

    const end = await bed.roll({
      pools: { worker: { offering: 'large', maxUnavailable: 2 } },
      preflight: { tolerateUnready: 1 },
    })

    expect(end).toMatchObject({
      kind: 'completed',
      result: { done: { names: ['w-1', 'w-2', 'w-3'] }, state: 'Alert' },
    })
    expect(await watch.stop()).toHaveLength(2)
  })

  it('CKS-12 fails if a control node is not ready, even with tolerateUnready: 1', async () => {
    await bed.startCluster({ control: 3, workers: 2 })
    await makeUnready('c-3')
    await bed.startWorker()

    const end = await bed.roll({
      pools: { control: {}, worker: { offering: 'large' } },
      preflight: { timeout: '1s', tolerateUnready: 1 },
    })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'PreflightFailed',
      message: expect.stringContaining('node c-3 is not ready'),
    })
    expect(bed.acts(false)).toEqual([])
  })

  // test/unit/core/safety/quorum.test.ts has the other states of a member.
  it('CKS-13, B07 fails without any change while the etcd member of c-3 is unhealthy', async () => {
    await bed.startCluster({ control: 3, workers: 0 })
    Object.assign(member('c-3'), { healthy: false, reason: 'NOSPACE' })
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll(CONTROL)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'PreflightFailed',
      message: expect.stringContaining(
        'etcd needs 2 of 3 voters to be healthy, and only 1 would remain (c-3 is unhealthy',
      ),
    })
    expect(bed.acts(false)).toEqual([])
    expect(await nodeWrites(bed, position)).toEqual([])
  })

  it('CKS-13, B07 passes for a node whose own etcd member is unhealthy, because the other two have quorum', async () => {
    await bed.startCluster({ control: 3, workers: 0 })
    const { cloud } = bed.cluster
    for (const name of ['c-1', 'c-2']) await resizeByHand(bed, name, 'large')
    member('c-3').healthy = false
    cloud.onRequest({ call: 'start', machine: 'c-3' }, () => {
      member('c-3').healthy = true
    })
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['c-3'] } } })
  })

  it('CKS-00, B07 does not begin if a running control machine has no Node: the settings are refused', async () => {
    await bed.startCluster({ control: 3, workers: 0 })
    bed.cluster.kubelets.script('c-3', { doesNotRegister: true })
    await bed.kube.api.ok('DELETE', '/api/v1/nodes/c-3')
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll(CONTROL)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'SettingsRefused',
      message: expect.stringContaining('machine c-3 has no Node in the cluster, but it is running'),
    })
    expect(bed.acts(false)).toEqual([])
    expect(await bed.kube.audit.writes(position, 'noderoll')).toEqual([])
  })

  it.each([
    [
      'cordoned',
      { spec: { unschedulable: true } },
      { spec: { unschedulable: false } },
      'control-plane node c-3 is cordoned; uncordon it after its maintenance',
    ],
    [
      'being taken down by another tool',
      { metadata: { annotations: { 'weave.works/kured-reboot-in-progress': 'now' } } },
      { metadata: { annotations: { 'weave.works/kured-reboot-in-progress': null } } },
      'control-plane node c-3 is being taken down by kured (annotation weave.works/kured-reboot-in-progress); wait until this tool has finished',
    ],
  ])('CKS-12 waits while another control node is %s, and continues afterwards', async (_what, taken, freed, why) => {
    await bed.startCluster({ control: 3, workers: 0 })
    for (const name of ['c-1', 'c-3']) await resizeByHand(bed, name, 'large')
    await patchNode(bed, 'c-3', taken)
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const refused = await bed.roll(CONTROL)
    const writesBefore = await nodeWrites(bed, position)
    const actsBefore = bed.acts(false)
    const handle = await bed.start(bed.spec({ ...CONTROL, preflight: { timeout: '30s' } }))
    const { waitsFor } = await waitUntil(
      async () => {
        const progress = await handle.query<Progress>('progress')
        return progress.waitsFor.length > 0 && progress
      },
      { for: 'progress to say what is waited for' },
    )
    await patchNode(bed, 'c-3', freed)
    const end = await bed.endOf(handle)

    expect(refused).toMatchObject({
      kind: 'failed',
      type: 'PreflightFailed',
      message: expect.stringContaining(why),
    })
    expect([writesBefore, actsBefore]).toEqual([[], []])
    expect(waitsFor).toEqual([why])
    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['c-2'] } } })
  })

  it('CKS-13, K1 checks etcd again before the stop of a control node, and prevents it if quorum would be lost', async () => {
    await bed.startCluster({ control: 3, workers: 0 })
    const before = await found(bed)
    // noderoll rolls c-2 first, because c-1 is the etcd leader. After preflight, noderoll reads the machine c-2. During
    // this read, the etcd member c-3 becomes unhealthy.
    const unsubscribe = bed.cluster.cloud.onRequest(
      { call: 'get', machine: 'c-2' },
      () => {
        unsubscribe()
        member('c-3').healthy = false
      },
      'arrival',
    )
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'PreflightFailed',
      message: expect.stringMatching(
        /could not stop c-2: etcd needs 2 of 3 voters to be healthy, and only 1 would remain/,
      ),
      result: { failed: [{ node: 'c-2', step: 'stop' }], leftCordoned: [] },
    })
    expect(bed.acts(false)).toEqual([])
    await expectAsFound(bed, before)
  })

  it('CKS-13 prevents the stop of an external etcd member while another one is unhealthy', async () => {
    await bed.startCluster({ control: 1, etcd: 3, workers: 0 })
    member('e-3').healthy = false
    await bed.startWorker()

    const end = await bed.roll({
      pools: { etcd: { ...ETCD, offering: 'large' }, control: {} },
      preflight: { timeout: '1s' },
    })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'PreflightFailed',
      message: expect.stringContaining(
        'etcd needs 2 of 3 voters to be healthy, and only 1 would remain (e-3 is unhealthy)',
      ),
    })
    expect(bed.acts(false)).toEqual([])
  })

  it('CKS-13 requires, with external etcd, that another control node serves the API', async () => {
    await bed.startCluster({ control: 2, etcd: 3, workers: 0 })
    const { apiServer } = bed.cluster.cloud.machine('c-2')
    if (apiServer === null) throw new Error('c-2 has no API server')
    Object.assign(apiServer, { ready: false, reason: '[-]poststarthook failed' })
    await bed.startWorker()

    const refused = await bed.roll({
      pools: { control: { offering: 'large' }, etcd: ETCD },
      preflight: { timeout: '1s' },
    })
    const actsBefore = bed.acts(false)
    await resizeByHand(bed, 'c-1', 'large')
    bed.cluster.cloud.onRequest({ call: 'start', machine: 'c-2' }, () => {
      apiServer.ready = true
    })
    const rolled = await bed.roll({ pools: { control: { offering: 'large' }, etcd: ETCD } })

    expect(refused).toMatchObject({
      kind: 'failed',
      type: 'PreflightFailed',
      message: expect.stringContaining('no other API server is healthy (c-2: /readyz of c-2 returned 500'),
    })
    expect(actsBefore).toEqual([])
    // noderoll may roll c-2, because the API server on the other control-plane node is ready.
    expect(rolled).toMatchObject({ kind: 'completed', result: { done: { names: ['c-2'] } } })
  })

  it.each([
    [
      'the API server reports that etcd is not ready',
      answer(500, '[-]etcd failed'),
      /the API server reports that etcd is not ready/,
    ],
    [
      'the API server does not report whether etcd is ready',
      answer(403, 'no'),
      /could not check etcd at the API server/,
    ],
  ])('CKS-13 prevents the stop of a control node if %s', async (_said, readyz, why) => {
    await bed.startCluster({ control: 3, workers: 0 })
    const { proxy, kubernetes } = await behindProxy(bed)
    proxy.on({ path: '/readyz/etcd' }, readyz)
    await bed.startWorker()

    const end = await bed.roll({ ...CONTROL, kubernetes })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'PreflightFailed',
      message: expect.stringMatching(why),
    })
    expect(bed.acts(false)).toEqual([])
  })
})
