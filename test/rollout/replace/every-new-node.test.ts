import { expect, it } from 'vitest'
import { cancelSignal, pauseSignal, resumeSignal } from '../../../src/api/messages.ts'
import type { Progress } from '../../../src/core/model/progress.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { eventsOn, isCordoned, patchNode, untilReadiness } from '../../support/rollout/batch-nodes.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER } from '../../support/rollout/rollout-bed.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'

const TAINTED = { taints: [{ key: 'example.com/bad', effect: 'NoSchedule' }] }
const DONE = { result: { outcome: 'done', state: 'Running' } }
const limits = (maxSurge: number, maxUnavailable: number) => ({ pools: { worker: { maxSurge, maxUnavailable } } })
const impatient = (maxSurge: number, maxUnavailable: number) => ({
  ...limits(maxSurge, maxUnavailable),
  verify: { timeout: '2s', settle: 0 },
})
const failed = (reason: string) => ({ type: 'VerifyFailed', message: expect.stringContaining(reason) })

describeRollout('the new nodes of scale sets', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)
  const deleted = () => azure.deletions().map(({ machine }) => machine)
  const cordoned = async () => (await bed.nodes()).filter(isCordoned).map(({ metadata }) => metadata.name)

  function newNodesGet(node: object, name = 'workers'): void {
    const set = azure.arm.scaleSets.get(name)
    Object.assign(set, { node: { ...set.node, ...node } })
  }

  function onCreation(name: string, script: object = { notReadyMs: 4_000 }): void {
    azure.arm.onRequest({ call: 'updateScaleSet' }, () => {
      if (azure.nodeNames(name.slice(0, -6)).includes(name)) bed.cluster.kubelets.script(name, script)
    })
  }

  async function start(capacities: Record<string, number>): Promise<void> {
    const node = { cluster: CLUSTER, labels: { storage: 'yes' } }
    const sets = Object.entries(capacities).map(([name, capacity]) => [name, { capacity, node }])
    await azure.startScaleSets(Object.fromEntries(sets), { delays: { createMs: 300 } })
    for (const name of Object.keys(capacities)) useNewImage(azure, name)
    await bed.startWorker()
  }

  it.each([
    [2, 0],
    [1, 1],
    [0, 2],
  ])('CKS-18 are all verified, also the slow last one, with maxSurge %i and maxUnavailable %i', async (...bounds) => {
    await start({ workers: 3 })
    onCreation('workers000005')

    expect(await azure.roll(limits(...bounds))).toMatchObject(DONE)
    for (const name of azure.nodeNames('workers'))
      await waitUntil(async () => (await eventsOn(bed, name)).includes('NoderollVerified'), { for: name })
    expect(await bed.record()).not.toHaveProperty('unverified')
  })

  it('VMSS-02 cost only one old node if they are slow and bad, although three may go at once', async () => {
    await start({ workers: 4 })
    newNodesGet(TAINTED)
    onCreation('workers000004')

    expect(await azure.roll(impatient(0, 3))).toMatchObject(failed('example.com/bad'))
    expect(deleted()).toEqual(['workers/0'])
  })

  it.each([2, 0])(
    'VMSS-03 do not stand in for the slow, bad node of another scale set, with maxSurge %i',
    async (surge) => {
      await start({ blue: 1, green: 1 })
      newNodesGet(TAINTED, 'blue')
      onCreation('blue000001')

      expect(await azure.roll(impatient(surge, 2 - surge))).toMatchObject(failed('example.com/bad'))
      expect(deleted().includes('blue/0')).toBe(surge === 0)
    },
  )

  it('CKS-22 need the critical DaemonSets in the next rollout, too', async () => {
    await start({ workers: 2 })
    const csi = { replicas: 2, on: { storage: 'yes' }, priorityClass: 'system-node-critical' }
    await runWorkload(bed.kube.api, 'DaemonSet', 'csi', csi)
    newNodesGet({ labels: {} })

    const ends = [await azure.roll(impatient(0, 1)), await azure.roll(impatient(0, 1))]

    expect(ends).toMatchObject([failed('default/csi'), failed('default/csi')])
    expect([deleted(), await cordoned()]).toEqual([['workers/0'], ['workers000002']])
  })

  it('CKS-22 are verified by the next rollout if they become Ready too late, and no old node is left', async () => {
    await start({ workers: 1 })
    newNodesGet(TAINTED)
    onCreation('workers000001', { neverReady: true })
    expect(await azure.roll({ ...impatient(0, 1), machineTimeout: '10s' })).toMatchObject(
      failed('no new node was Ready'),
    )
    bed.cluster.kubelets.script('workers000001', { neverReady: false })
    await untilReadiness(bed, 'workers000001', true)

    expect(await azure.roll(impatient(0, 1))).toMatchObject(failed('example.com/bad'))
    expect(await cordoned()).toEqual(['workers000001'])

    await patchNode(bed, 'workers000001', { spec: { taints: [] } })

    expect(await azure.roll(limits(0, 1))).toMatchObject(DONE)
    expect(await bed.record()).not.toHaveProperty('unverified')
    expect(await bed.record()).not.toHaveProperty('peers')
  })

  it('CKS-22 are verified after a termination, before the next old node goes', async () => {
    await start({ workers: 2 })
    newNodesGet(TAINTED)
    beforeNth(bed, 'findSpares', 1, () => handle.terminate())
    const handle = await bed.start(azure.spec(impatient(0, 1)))
    await bed.endOf(handle)

    expect(await azure.roll(impatient(0, 1))).toMatchObject(failed('example.com/bad'))
    expect([deleted(), await cordoned()]).toEqual([['workers/0'], ['workers000002']])
  })

  it.each([
    ['a corrected model', { pools: { worker: { imageVersion: '13.2.0' } } }],
    ['an undo', { ...limits(1, 0), undo: true }],
  ])('CKS-22 do not block %s if a cancel has left them bad and unverified', async (_next, next) => {
    await azure.startScaleSets({ workers: { capacity: 2 } })
    await bed.startWorker()
    newNodesGet(TAINTED)
    beforeNth(bed, 'findSpares', 1, async () => {
      await untilReadiness(bed, 'workers000002', true)
      await untilReadiness(bed, 'workers000003', true)
      await handle.signal(cancelSignal, { now: true })
    })
    const handle = await bed.start(azure.spec({ pools: { worker: { imageVersion: '13.1.0', maxSurge: 2 } } }))
    await bed.endOf(handle)
    newNodesGet({ taints: [] })

    expect(await azure.roll({ ...impatient(1, 0), ...next })).toMatchObject(DONE)
    expect([deleted().slice(0, 2).sort(), azure.capacity()]).toEqual([['workers/2', 'workers/3'], 2])
  })

  it('CKS-20 survive a pause during a verification, with both maxSurge and maxUnavailable', async () => {
    await start({ workers: 4 })
    const handle = await bed.start(azure.spec({ ...limits(1, 1), verify: { settle: '4s' } }))
    const progress = () => handle.query<Progress>('progress')
    await waitUntil(
      async () => deleted().length >= 2 && (await progress()).nodes.some(({ step }) => step === 'verify'),
      { for: 'a later verification' },
    )

    await handle.signal(pauseSignal)
    await waitUntil(async () => (await progress()).phase === 'paused', { for: 'the pause' })
    await handle.signal(resumeSignal)

    expect(await bed.endOf(handle)).toMatchObject(DONE)
  })
})
