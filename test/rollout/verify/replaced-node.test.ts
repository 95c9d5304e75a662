import { expect, it } from 'vitest'
import {
  cordon,
  eventsOn,
  isCordoned,
  NodeWatch,
  nodeWrites,
  openTooEarly,
  patchNode,
} from '../../support/rollout/batch-nodes.ts'
import { addStuckBudget, evictions, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf, type Node } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('a Node that is replaced or changed during its rollout', { keepsWorker: true }, (bed) => {
  const TO_LARGE = { pools: { worker: { offering: 'large' } } }

  async function bootIdOf(name: string): Promise<string> {
    return (await bed.node(name)).status.nodeInfo.bootID
  }

  it('B11 is cordoned until the verify step if it was replaced while its machine was off, and a warning reports it', async () => {
    await bed.startCluster({ workers: 2 })
    bed.cluster.cloud.machine('w-2').offering = 'large'
    bed.cluster.kubelets.script('w-1', { notReadyMs: 2_000 })
    const { metadata } = await bed.node('w-1')
    const bootBefore = await bootIdOf('w-1')
    bed.cluster.cloud.onRequest({ call: 'setOffering', machine: 'w-1' }, async () => {
      await bed.kube.api.ok('DELETE', '/api/v1/nodes/w-1')
    })
    const early: Node[] = []
    let cordonedAgain = false
    const watch = await NodeWatch.start(bed, (node) => {
      if (node.metadata.name !== 'w-1' || node.metadata.uid === metadata.uid) return
      cordonedAgain ||= isCordoned(node)
      if (cordonedAgain && openTooEarly(node, bootBefore)) early.push(node)
    })
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)
    await watch.stop()

    expect(end).toMatchObject({
      kind: 'completed',
      result: {
        done: { names: ['w-1'] },
        warnings: ['the Node w-1 was deleted and created again while its machine was off'],
        state: 'Running',
      },
    })
    expect(cordonedAgain).toBe(true)
    expect(early).toEqual([])
    const node = await bed.node('w-1')
    expect(node.metadata.uid).not.toBe(metadata.uid)
    expect(marksOf(node)).toEqual([])
    expect(isCordoned(node)).toBe(false)
  })

  it('B11, B14 stays cordoned after its replacement if an administrator had cordoned the old Node', async () => {
    await bed.startCluster({ workers: 1 })
    await cordon(bed, 'w-1')
    bed.cluster.cloud.onRequest({ call: 'setOffering', machine: 'w-1' }, async () => {
      await bed.kube.api.ok('DELETE', '/api/v1/nodes/w-1')
    })
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end.kind).toBe('completed')
    expect(isCordoned(await bed.node('w-1'))).toBe(true)
    expect(marksOf(await bed.node('w-1'))).toEqual([])
  })

  it('B11 is not changed if it now belongs to another machine, and the rollout fails', async () => {
    await bed.startCluster({ workers: 2 })
    bed.cluster.kubelets.script('w-1', { doesNotRegister: true })
    let position = Number.NaN
    bed.cluster.cloud.onRequest({ call: 'setOffering', machine: 'w-1' }, async () => {
      await bed.kube.api.ok('DELETE', '/api/v1/nodes/w-1')
      position = await bed.kube.audit.mark()
      await bed.kube.api.ok('POST', '/api/v1/nodes', {
        metadata: { name: 'w-1' },
        spec: { providerID: 'simulated://prod/somebody-else' },
      })
    })
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'VerifyFailed',
      message: expect.stringContaining('node w-1 runs on simulated://prod/somebody-else now'),
      result: { state: 'Alert' },
    })
    expect(await nodeWrites(bed, position)).toEqual([])
    expect(await eventsOn(bed, 'w-1', (await bed.node('w-1')).metadata.uid)).toEqual([])
    expect(bed.acts()).toEqual(['stop w-1', 'setOffering w-1', 'start w-1'])
  })

  it('B11 fails the rollout if it is deleted during its drain, and its machine is not stopped', async () => {
    await bed.startCluster({ workers: 2 })
    await runWorkload(bed.kube.api, 'Deployment', 'held', { on: 'w-1' })
    await addStuckBudget(bed.kube.api, 'held', 1)
    bed.cluster.kubelets.script('w-1', { doesNotRegister: true })
    const position = await bed.kube.audit.mark()
    await bed.startWorker()
    const handle = await bed.start(bed.spec(TO_LARGE))
    await waitUntil(async () => (await evictions(bed.kube, position)).length > 0, { for: 'an eviction' })

    await bed.kube.api.ok('DELETE', '/api/v1/nodes/w-1')
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'NodeChanged',
      message: expect.stringContaining('node w-1 no longer exists; its machine was not changed'),
      result: { state: 'Alert' },
    })
    expect(bed.acts(false)).toEqual([])
    expect(await nodeWrites(bed, position, 'w-2')).toEqual([])
  })

  it('B11 is cordoned again if an administrator uncordons it while its machine is off', async () => {
    await bed.startCluster({ workers: 1 })
    bed.cluster.kubelets.script('w-1', { notReadyMs: 1_500 })
    bed.cluster.cloud.onRequest({ call: 'setOffering', machine: 'w-1' }, () =>
      patchNode(bed, 'w-1', { spec: { unschedulable: false } }),
    )
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running' } })
    const flags = (await nodeWrites(bed, position, 'w-1'))
      .filter(({ code, requestBody }) => code === 200 && requestBody.spec !== undefined)
      .map(({ requestBody }) => requestBody.spec.unschedulable)
    expect(flags).toEqual([true, true, false])
  })
})
