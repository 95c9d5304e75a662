import { expect, it } from 'vitest'
import type { RequestHook } from '../../../simulation/cloud/cloud-requests.ts'
import type { FaultEffect } from '../../../simulation/cloud/faults.ts'
import { expectAsFound, found, isCordoned, nodeWrites, patchNode } from '../../support/rollout/batch-nodes.ts'
import { bindTo, evictions, podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'

describeRollout('a rollout whose provider is busy', { keepsWorker: true }, (bed) => {
  const TO_LARGE = { pools: { worker: { offering: 'large' } } }
  const CONTROL_TO_LARGE = { pools: { control: { offering: 'large' }, worker: {} } }
  const BUSY = { kind: 'status', status: 409, code: 'OperationInProgress', message: 'a backup' } as const

  /** Makes the cloud provider refuse to stop a machine, with status 409. Runs `meanwhile` before the first refusal. */
  function refuseStops(machine: string, count: number | null, meanwhile: RequestHook = () => undefined): void {
    bed.cluster.cloud.faults.add({ call: 'stop', machine, effect: BUSY, count })
    const unsubscribe = bed.cluster.cloud.onRequest(
      { call: 'stop', machine },
      async (request) => {
        unsubscribe()
        await meanwhile(request)
      },
      'arrival',
    )
  }

  it('CKS-16 drains the node again before it repeats a stop if an administrator uncordoned it and a pod was scheduled', async () => {
    await bed.startCluster({ workers: 1 })
    await runWorkload(bed.kube.api, 'Deployment', 'newcomer', {
      on: { stage: 'nowhere' },
      untilReady: false,
    })
    const [newcomer] = await podsOf(bed.kube.api, 'newcomer')
    refuseStops('w-1', 1, async () => {
      await patchNode(bed, 'w-1', { spec: { unschedulable: false } })
      await bindTo(bed.kube.api, newcomer, 'w-1')
    })
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', state: 'Running' } })
    const evicted = (await evictions(bed.kube, position)).filter(({ code }) => code === 201)
    expect(evicted.map(({ name }) => name)).toEqual([newcomer?.metadata.name])
    const [refused, taken, ...more] = bed.cluster.cloud.log.acts().filter(({ call }) => call === 'stop')
    expect([refused?.status, taken?.effective, more]).toEqual([409, true, []])
    expect(taken?.at).toBeGreaterThanOrEqual(evicted[0]?.time ?? Number.POSITIVE_INFINITY)
    const node = await bed.node('w-1')
    expect([marksOf(node), isCordoned(node)]).toEqual([[], false])
  })

  it('CKS-13, K1 does not repeat the stop of a control-plane node if another etcd member has become unhealthy', async () => {
    await bed.startCluster({ control: 3, workers: 1 })
    const before = await found(bed)
    // noderoll rolls c-2 first, because c-1 is the etcd leader.
    refuseStops('c-2', 1, () => bed.cluster.cloud.scriptEtcd('c-3', { healthy: false, reason: 'disk' }))
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll(CONTROL_TO_LARGE)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'PreflightFailed',
      message: expect.stringMatching(
        /could not stop c-2: .*c-3 is unhealthy.*noderoll returned c-2 to its previous state/s,
      ),
      result: { done: { count: 0 }, leftCordoned: [], failed: [{ node: 'c-2', step: 'stop' }] },
    })
    expect(bed.acts(false)).toEqual(['stop c-2'])
    expect(bed.acts()).toEqual([])
    for (const other of ['c-1', 'c-3', 'w-1']) expect(await nodeWrites(bed, position, other)).toEqual([])
    await expectAsFound(bed, before)
  })

  it('CKS-13 repeats the etcd health check before a stop if the check gets no response, and then continues', async () => {
    await bed.startCluster({ control: 3, workers: 1 })
    const { cloud } = bed.cluster
    // After preflight, noderoll reads the machine c-2. The next two etcd health checks of c-3 then get no response.
    const unsubscribe = cloud.onRequest({ call: 'get', machine: 'c-2' }, () => {
      unsubscribe()
      cloud.faults.add({ call: 'etcdHealth', machine: 'c-3', effect: { kind: 'answerLost' }, count: 2 })
    })
    await bed.startWorker()

    const end = await bed.roll(CONTROL_TO_LARGE)

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 3 } } })
    expect(cloud.faults.list()).toEqual([])
    expect(bed.acts(false)).toEqual(
      ['c-2', 'c-3', 'c-1'].flatMap((name) => [`stop ${name}`, `setOffering ${name}`, `start ${name}`]),
    )
  })

  it('K1 restores the node and reports that nothing was done if another operation blocks the machine until machineTimeout', async () => {
    await bed.startCluster({ workers: 1 })
    const before = await found(bed)
    const { cloud } = bed.cluster
    // Another client starts an operation on the machine while noderoll is cordoning the node.
    const off = cloud.onRequest({ call: 'get', machine: 'w-1' }, () => {
      off()
      cloud.machine('w-1').operation = 'backup-1'
    })
    await bed.startWorker()

    const end = await bed.roll({ ...TO_LARGE, machineTimeout: '4s' })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'MachineFailed',
      message: expect.stringMatching(
        /did not accept the request to stop w-1 .*operation in progress.*The machine was not changed/,
      ),
    })
    expect(bed.acts(false)).toEqual([])
    await expectAsFound(bed, before)
  })

  it.each<[string, FaultEffect, RegExp]>([
    ['another operation', BUSY, /409 OperationInProgress: a backup/],
    [
      'too many requests',
      { kind: 'status', status: 429, code: 'TooManyRequests', message: 'slow down', retryAfterSeconds: 1 },
      /429 TooManyRequests: slow down/,
    ],
  ])(
    'K1 restores the node and reports that nothing was done if the provider refuses every stop because of %s',
    async (_why, effect, words) => {
      await bed.startCluster({ workers: 2 })
      const before = await found(bed)
      bed.cluster.cloud.faults.add({ call: 'stop', machine: 'w-1', effect, count: null })
      const position = await bed.kube.audit.mark()
      await bed.startWorker()

      const end = await bed.roll({ ...TO_LARGE, machineTimeout: '4s' })

      expect(end).toMatchObject({
        kind: 'failed',
        type: 'MachineFailed',
        message: expect.stringMatching(
          new RegExp(
            `the provider did not accept the request to stop w-1 within machineTimeout: .*${words.source}.*` +
              'The machine was not changed.*[^]*start the same rollout again[^]*\nState: noderoll returned w-1 to its previous state',
          ),
        ),
        result: { done: { count: 0 }, leftCordoned: [], state: 'Running' },
      })
      expect(new Set(bed.acts(false))).toEqual(new Set(['stop w-1']))
      expect(bed.acts()).toEqual([])
      expect(await nodeWrites(bed, position, 'w-2')).toEqual([])
      await expectAsFound(bed, before)
    },
  )
})
