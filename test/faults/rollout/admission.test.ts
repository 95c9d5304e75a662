import type { WorkflowHandle } from '@temporalio/client'
import { expect, it } from 'vitest'
import type { Progress } from '../../../src/core/model/progress.ts'
import { isCordoned, untilReadiness } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

const THROTTLED = { kind: 'status', status: 429, retryAfterSeconds: 1 } as const
const LONG = { machineTimeout: '2m', batchTimeout: '10m', preflight: { timeout: '5m' } }
const large = (maxUnavailable: number) => ({ ...LONG, pools: { worker: { offering: 'large', maxUnavailable } } })

const until = (handle: WorkflowHandle, what: string, isMet: (progress: Progress) => boolean) =>
  waitUntil(async () => isMet(await handle.query<Progress>('progress')), { for: what, everyMs: 300 })

describeRollout('the admission of nodes', {}, (bed) => {
  it.each(['cancel --now', 'the failure of w-1'])('K1 does not repeat a throttled stop after %s', async (why) => {
    const { cloud, kubelets } = await bed.startCluster({ workers: 3 })
    const neverReady = why !== 'cancel --now'
    cloud.faults.add({ call: 'stop', machine: 'w-2', effect: THROTTLED, count: null })
    cloud.onRequest({ call: 'start' }, () => kubelets.script('w-1', { neverReady }), 'arrival')
    await bed.startWorker()
    const verify = { timeout: neverReady ? '3s' : '60s', settle: 0 }
    const handle = await bed.start(bed.spec({ ...large(2), verify }))
    await waitUntil(() => bed.acts(false).includes('stop w-2'), { for: 'the refused stop' })

    if (!neverReady) await handle.signal('cancel', { now: true })
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({ result: neverReady ? { failed: [{ node: 'w-1' }] } : { outcome: 'cancelled' } })
    const node = await bed.node('w-2')
    expect([cloud.machine('w-2').offering, isCordoned(node), marksOf(node)]).toEqual(['small', false, []])
  })

  it('K1 does not send a stop that waited for a worker while the rollout was cancelled', async () => {
    await bed.startCluster({ workers: 1 })
    const worker = await bed.startWorkerProcess(bed.namespace, {
      killPoint: { activity: 'stopMachine', phase: 'before', afterMs: 0 },
    })
    const handle = await bed.start(bed.spec(large(1)))
    await worker.exited()

    await handle.signal('cancel', { now: true })
    await bed.startWorker()

    expect(await bed.endOf(handle)).toMatchObject({ result: { outcome: 'cancelled', leftCordoned: [] } })
    expect(bed.acts(false)).toEqual([])
  })

  it.each([
    ['pause', 'paused'],
    ['cancel', 'ended'],
  ])('CKS-20 ends a waiting preflight after a %s', async (signal, phase) => {
    await bed.startCluster({ workers: 4 })
    bed.cluster.kubelets.script('w-4', { neverReady: true })
    await untilReadiness(bed, 'w-4', false)
    await bed.startWorker()
    const handle = await bed.start(bed.spec(large(3)))
    await until(handle, 'the preflight', ({ batch }) => batch !== null)

    await handle.signal(signal)
    await until(handle, phase, (progress) => progress.phase === phase)

    expect([bed.acts(false), (await bed.nodes()).filter(isCordoned)]).toEqual([[], []])
  })

  it('CKS-20 stays paused if the worker dies while it chooses the next nodes', async () => {
    await bed.startCluster({ workers: 1 })
    const worker = await bed.startWorkerProcess(bed.namespace, {
      killPoint: { activity: 'chooseNodes', phase: 'before', afterMs: 0 },
    })
    const handle = await bed.start(bed.spec(large(1)))
    await worker.exited()

    await handle.signal('pause')
    await bed.startWorker()
    await until(handle, 'the pause', ({ waitsFor }) => waitsFor.join().includes('noderoll resume prod'))
    await handle.signal('resume')

    expect(await bed.endOf(handle)).toMatchObject({ result: { outcome: 'done', done: { count: 1 } } })
  })

  it('CKS-08 refills slots that become free while the next nodes are chosen', async () => {
    const { cloud, kubelets } = await bed.startCluster({ workers: 6 })
    const open = new Set(['w-1'])
    const script = (name: string) => kubelets.script(name, { neverReady: !open.has(name) })
    cloud.onRequest({ call: 'start' }, ({ machine }) => script(machine ?? ''), 'arrival')
    const handle = bed.client.workflow.getHandle('cluster-rollout/prod')
    let choices = 0
    bed.beforeStep = async (step) => {
      if (step !== 'chooseNodes' || ++choices !== 2) return
      for (const name of open.add('w-2').add('w-3')) script(name)
      await until(handle, 'three nodes', ({ done }) => done.count === 3)
    }
    await bed.startWorker()

    await bed.start(bed.spec({ ...large(3), verify: { timeout: '5m', settle: 0 } }))
    await waitUntil(() => bed.acts().includes('start w-6'), { for: 'the last node' })

    const { nodes } = await handle.query<Progress>('progress')
    expect(nodes.filter(({ step }) => step !== 'done').map(({ node }) => node)).toEqual(['w-4', 'w-5', 'w-6'])
  })

  it('CKS-22 ends if another tool keeps stopping machines', async () => {
    const { cloud } = await bed.startCluster({ workers: 3 })
    cloud.crash('w-2')
    cloud.onRequest({ call: 'start', machine: 'w-2' }, () => cloud.crash('w-3'))
    cloud.onRequest({ call: 'start', machine: 'w-3' }, () => cloud.crash('w-2'))
    await bed.startWorker()

    const end = await bed.roll(large(1))

    const message = expect.stringContaining('w-2 was started 3 times, but is stopped again')
    expect(end).toMatchObject({ kind: 'failed', type: 'NodeChanged', message })
  })
})
