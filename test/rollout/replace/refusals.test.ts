import { expect, it } from 'vitest'
import { cancelSignal } from '../../../src/api/messages.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { addStuckBudget, evictions, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER, marksOf } from '../../support/rollout/rollout-bed.ts'

describeRollout('a replacement that cannot continue', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)
  const OLD = ['workers/0', 'workers/1', 'workers/2']
  const WORKER = { pools: { worker: {} } }

  async function expectUntouched(position: number): Promise<void> {
    expect(azure.machines()).toEqual(OLD)
    expect(azure.capacity()).toBe(3)
    expect(azure.deletions().filter(({ machine }) => OLD.includes(machine))).toEqual([])
    expect((await bed.nodes()).map((node) => [marksOf(node), isCordoned(node)])).toEqual(OLD.map(() => [[], false]))
    expect(await evictions(bed.kube, position)).toEqual([])
    expect(await bed.leaseHolder()).toBeNull()
  }

  it('B23, VMSS-08 deletes a new instance that never becomes Ready, and changes no old node', async () => {
    await azure.startScaleSets()
    useNewImage(azure)
    const position = await bed.kube.audit.mark()
    azure.arm.onRequest({ call: 'updateScaleSet' }, async () => {
      for (const name of azure.nodeNames().slice(3)) bed.cluster.kubelets.script(name, { neverReady: true })
    })
    await bed.startWorker()

    bed.expiresAt = /workers000003 is not Ready/
    const end = await azure.roll(WORKER)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'VerifyFailed',
      message: expect.stringContaining('workers000003 is not Ready'),
      result: { done: { count: 0 }, failed: [{ step: 'addMachine', outcome: 'this step changed no node' }] },
    })
    expect(azure.capacitiesSet()).toEqual([4])
    await expectUntouched(position)
  })

  it.each([
    { when: 'immediately', kind: 'answer' as const },
    { when: 'later', kind: 'operationFails' as const },
  ])('VMSS-03 changes no node if Azure reports $when that it has no capacity for a new instance', async ({ kind }) => {
    await azure.startScaleSets()
    useNewImage(azure)
    const position = await bed.kube.audit.mark()
    const error = { code: 'AllocationFailed', message: 'Allocation failed. We do not have sufficient capacity.' }
    azure.arm.faults.add({ call: 'updateScaleSet', count: 1, effect: { kind, status: 409, error } })
    await bed.startWorker()

    const end = await azure.roll(WORKER)

    expect(end).toMatchObject({ kind: 'failed', type: 'CapacityUnavailable', result: { done: { count: 0 } } })
    await expectUntouched(position)
  })

  it('B23, VMSS-02 deletes no second instance if the replacement of the first one never becomes Ready', async () => {
    await azure.startScaleSets()
    useNewImage(azure)
    azure.arm.onRequest({ call: 'updateScaleSet' }, async () => {
      for (const name of azure.nodeNames().slice(2)) bed.cluster.kubelets.script(name, { neverReady: true })
    })
    await bed.startWorker()

    bed.expiresAt = /workers000003 is not Ready/
    const end = await azure.roll({ pools: { worker: { maxSurge: 0, maxUnavailable: 1 } } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'VerifyFailed',
      result: { state: 'Alert', failed: [{ step: 'addMachine', outcome: expect.stringContaining('was deleted') }] },
    })
    expect(azure.deletions().map(({ machine }) => machine)).toEqual(['workers/0'])
    expect([azure.capacity(), azure.machines()]).toEqual([3, ['workers/1', 'workers/2', 'workers/3']])
    expect((await bed.nodes()).filter(isCordoned)).toEqual([])
  })

  it('CKS-20, K1 changes no old node if the rollout is cancelled while a new instance starts', async () => {
    await azure.startScaleSets(undefined, { delays: { createMs: 3_000 } })
    useNewImage(azure)
    const position = await bed.kube.audit.mark()
    azure.arm.onRequest({ call: 'updateScaleSet' }, async () => {
      for (const name of azure.nodeNames().slice(3)) bed.cluster.kubelets.script(name, { neverReady: true })
      await bed.client.workflow.getHandle(`cluster-rollout/${CLUSTER}`).signal(cancelSignal, {})
    })
    await bed.startWorker()

    const end = await azure.roll(WORKER)

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'cancelled', done: { count: 0 } } })
    await expectUntouched(position)
  })

  it('VMSS-08, K1 restores the old node if its drain is blocked, and names the spare that the next rollout uses', async () => {
    await azure.startScaleSets()
    const [first = ''] = azure.nodeNames()
    await runWorkload(bed.kube.api, 'Deployment', 'held', { on: {}, preferred: first })
    await addStuckBudget(bed.kube.api, 'held', 1)
    useNewImage(azure)
    await bed.startWorker()

    bed.expiresAt = /^drain.*protected by budget/
    const end = await azure.roll(WORKER)

    expect(end).toMatchObject({ kind: 'failed', type: 'DrainBlocked', result: { done: { count: 0 } } })
    expect(end.kind === 'failed' && end.result.warnings.join()).toContain('The next rollout uses workers000003')
    expect(azure.machines()).toEqual([...OLD, 'workers/3'])
    expect((await bed.nodes()).map((node) => [marksOf(node), isCordoned(node)])).toEqual(
      Array.from({ length: 4 }, () => [[], false]),
    )

    await bed.kube.api.ok('DELETE', '/apis/policy/v1/namespaces/default/poddisruptionbudgets/held')
    await bed.kube.api.ok('DELETE', '/apis/apps/v1/namespaces/default/deployments/held')
    const next = await azure.roll(WORKER)

    expect(next).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 3 }, state: 'Running' } })
    expect(azure.capacitiesSet()).toEqual([4, 4, 4])
    expect([azure.capacity(), azure.machines()]).toEqual([3, ['workers/3', 'workers/4', 'workers/5']])
    expect((await bed.record())?.groups).toBeUndefined()
  })
})
