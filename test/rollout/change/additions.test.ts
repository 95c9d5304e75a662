import { expect, it } from 'vitest'
import { MARK_KEYS } from '../../../src/core/marks/marks.ts'
import { EXCLUDE_FROM_LOAD_BALANCERS as EXCLUDE } from '../../../src/core/model/node.ts'
import {
  eventsOn,
  expectAsFound,
  found,
  isCordoned,
  markAsLeft,
  nodeEvents,
  nodeWrites,
  patchNode,
  untilEvent,
} from '../../support/rollout/batch-nodes.ts'
import { addLateBarePod, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf, type Node } from '../../support/rollout/rollout-bed.ts'

const SCALE_DOWN = 'cluster-autoscaler.kubernetes.io/scale-down-disabled'
const DISRUPT = 'karpenter.sh/do-not-disrupt'
const TO_LARGE = { pools: { worker: { offering: 'large' } } }

describeRollout('labels, annotations and events on a node that is being rolled', { keepsWorker: true }, (bed) => {
  /** Reads the Node when the cloud gets the request to stop its machine, and stores it in the returned object. */
  function addedAtStop(name: string): { node: Node | null } {
    const seen: { node: Node | null } = { node: null }
    bed.cluster.cloud.onRequest(
      { call: 'stop', machine: name },
      async () => {
        seen.node = await bed.node(name)
      },
      'arrival',
    )
    return seen
  }

  function carried({ metadata }: Node): Record<string, string | undefined> {
    const { labels = {}, annotations = {} } = metadata
    return {
      [EXCLUDE]: labels[EXCLUDE],
      [SCALE_DOWN]: annotations[SCALE_DOWN],
      [DISRUPT]: annotations[DISRUPT],
    }
  }

  it('CKS-15, K3 noderoll adds its annotations with the cordon and its label before the stop, and restores earlier values at the end', async () => {
    await bed.startCluster({ control: 3, workers: 2 })
    await patchNode(bed, 'w-1', { metadata: { annotations: { [DISRUPT]: 'false', [SCALE_DOWN]: 'true' } } })
    await patchNode(bed, 'w-2', { metadata: { labels: { [EXCLUDE]: 'for-ever' } } })
    const before = await found(bed)
    const control = addedAtStop('c-1')
    const [first, second] = [addedAtStop('w-1'), addedAtStop('w-2')]
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll({ pools: { control: { rootDiskGiB: 80 }, worker: { rootDiskGiB: 80 } } })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 5 } } })
    const both = { [SCALE_DOWN]: 'true', [DISRUPT]: 'true' }
    expect(carried(control.node as Node)).toEqual({ [EXCLUDE]: '', ...both })
    expect(carried(first.node as Node)).toEqual({ [EXCLUDE]: '', ...both })
    expect(carried(second.node as Node)).toEqual({ [EXCLUDE]: 'for-ever', ...both })
    // Use only accepted patches. If another client changes the Node at the same time, the API server refuses the patch,
    // and noderoll sends the patch again.
    const [mark, ...later] = (await nodeWrites(bed, position, 'w-1')).filter(({ code }) => code === 200)
    expect(mark?.requestBody).toMatchObject({
      metadata: { annotations: { [DISRUPT]: 'true' } },
      spec: { unschedulable: true },
    })
    expect(JSON.parse(mark?.requestBody.metadata.annotations[MARK_KEYS.attempt]).added).toEqual({
      labels: { [EXCLUDE]: null },
      annotations: { [DISRUPT]: 'false' },
    })
    expect(later).toHaveLength(2)
    await expectAsFound(bed, before)
  })

  it('K1 noderoll removes its labels and annotations and restores the earlier values if the drain is refused', async () => {
    await bed.startCluster({ workers: 2 })
    await patchNode(bed, 'w-1', { metadata: { annotations: { [DISRUPT]: 'false' } } })
    addLateBarePod(bed, 'debug', 'w-1')
    const before = await found(bed)
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({ kind: 'failed', type: 'DrainRefused' })
    await expectAsFound(bed, before)
    await untilEvent(bed, 'w-1', 'NoderollPutBack')
    expect(await eventsOn(bed, 'w-1')).toEqual(
      expect.arrayContaining(['NoderollMarked', 'NoderollDraining', 'NoderollDrainFailed', 'NoderollPutBack']),
    )
  })

  it('K3 noderoll keeps a label or annotation that another client changed during the rollout', async () => {
    await bed.startCluster({ workers: 1 })
    bed.cluster.cloud.onRequest({ call: 'setOffering', machine: 'w-1' }, () =>
      patchNode(bed, 'w-1', {
        metadata: {
          labels: { [EXCLUDE]: 'by-hand' },
          annotations: { [DISRUPT]: null, [SCALE_DOWN]: 'false' },
        },
      }),
    )
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end.kind).toBe('completed')
    expect(carried(await bed.node('w-1'))).toEqual({ [EXCLUDE]: 'by-hand', [SCALE_DOWN]: 'false' })
    expect(marksOf(await bed.node('w-1'))).toEqual([])
  })

  it('B11, K3 noderoll adds its labels and annotations to a replaced Node too, and removes them at the end', async () => {
    await bed.startCluster({ workers: 1 })
    bed.cluster.kubelets.script('w-1', { notReadyMs: 1_000 })
    const { metadata } = await bed.node('w-1')
    bed.cluster.cloud.onRequest({ call: 'setOffering', machine: 'w-1' }, async () => {
      await bed.kube.api.ok('DELETE', '/api/v1/nodes/w-1')
    })
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1'] } } })
    const writes = await nodeWrites(bed, position, 'w-1')
    const again = writes.find(({ requestBody }) => {
      const { uid = metadata.uid } = JSON.parse(requestBody.metadata?.annotations?.[MARK_KEYS.attempt] ?? '{}')
      return uid !== metadata.uid
    })
    expect(again?.requestBody).toMatchObject({
      metadata: { labels: { [EXCLUDE]: '' }, annotations: { [DISRUPT]: 'true', [SCALE_DOWN]: 'true' } },
      spec: { unschedulable: true },
    })
    const node = await bed.node('w-1')
    expect(node.metadata.uid).not.toBe(metadata.uid)
    expect(carried(node)).toEqual({})
    expect(isCordoned(node)).toBe(false)
  })

  it('CKS-21 releaseCluster removes the labels and annotations that a terminated rollout has left', async () => {
    await bed.startCluster({ workers: 2 })
    const before = await found(bed)
    await patchNode(bed, 'w-2', {
      metadata: { labels: { [EXCLUDE]: '' }, annotations: { [DISRUPT]: 'true', [SCALE_DOWN]: 'true' } },
    })
    await markAsLeft(bed, 'w-2', {
      added: { labels: { [EXCLUDE]: null }, annotations: { [DISRUPT]: null, [SCALE_DOWN]: null } },
    })
    await bed.startWorker()

    const released = await bed.endOf(await bed.startType('releaseCluster', bed.target()))

    expect(released).toMatchObject({ kind: 'completed', result: { givenBack: ['w-2'] } })
    await expectAsFound(bed, before)
    await untilEvent(bed, 'w-2', 'NoderollGivenBack')
  })

  it('noderoll records each step as one Event on the Node, and the Event names the rollout', async () => {
    await bed.startCluster({ workers: 1 })
    await runWorkload(bed.kube.api, 'DaemonSet', 'agent', { on: 'w-1' })
    const { metadata } = await bed.node('w-1')
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const handle = await bed.start(bed.spec(TO_LARGE))
    const end = await bed.endOf(handle)

    expect(end.kind).toBe('completed')
    await untilEvent(bed, 'w-1', 'NoderollGivenBack')
    await bed.kube.audit.settled()
    const asked = await bed.kube.audit.since(position, { user: 'noderoll', resource: 'events' })
    expect(asked.map(({ verb, code, requestBody }) => `${verb} ${code} ${requestBody.reason}`)).toEqual(
      [
        ...['NoderollMarked', 'NoderollDraining', 'NoderollDrained', 'NoderollStopping', 'NoderollStopped'],
        ...['NoderollChanged', 'NoderollStarted', 'NoderollVerified', 'NoderollGivenBack'],
      ].map((reason) => `create 201 ${reason}`),
    )
    const events = await nodeEvents(bed, 'w-1')
    expect(events).toHaveLength(asked.length)
    const { firstExecutionRunId } = await handle.describe().then(({ raw }) => ({
      firstExecutionRunId: raw.workflowExecutionInfo?.firstRunId,
    }))
    for (const event of events) {
      expect(event.involvedObject).toMatchObject({ kind: 'Node', name: 'w-1', uid: metadata.uid })
      expect(event.message).toContain(`/cluster-rollout/prod/${firstExecutionRunId}`)
    }
  })
})
