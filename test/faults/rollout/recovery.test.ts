import { expect, it } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.ts'
import { EXCLUDE_FROM_LOAD_BALANCERS as EXCLUDE } from '../../../src/core/model/node.ts'
import {
  cordon,
  isCordoned,
  isReady,
  markAsLeft,
  nodeWrites,
  patchNode,
  stopMachine,
} from '../../support/rollout/batch-nodes.ts'
import { evictions, podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf, type Node } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

const DISRUPT = 'karpenter.sh/do-not-disrupt'

describeRollout('the recovery of nodes before a rollout', { keepsWorker: true }, (bed) => {
  const TO_LARGE = { pools: { worker: { offering: 'large' } } }

  function startsAndStops(): string[] {
    return bed.acts().filter((act) => /^(start|stop) /.test(act))
  }

  /** w-3 needs no change. Without it, one cordon would leave the pool only one working node. */
  async function startWithCurrentNode(): Promise<void> {
    const { cloud } = await bed.startCluster({ workers: 3 })
    cloud.machine('w-3').offering = 'large'
  }

  it('CKS-11 starts stopped machines without a drain and rolls marked nodes of all pools first', async () => {
    await bed.startCluster({ control: 3, workers: 3 })
    await runWorkload(bed.kube.api, 'Deployment', 'held', { on: 'w-2' })
    const [pod] = await podsOf(bed.kube.api, 'held')
    await stopMachine(bed, 'w-2')
    await stopMachine(bed, 'c-2')
    await markAsLeft(bed, 'w-3', { acting: true })
    const notReadyAtFirstStop: string[] = []
    const unsubscribe = bed.cluster.cloud.onRequest(
      { call: 'stop' },
      async () => {
        unsubscribe()
        const nodes = await bed.nodes()
        notReadyAtFirstStop.push(...nodes.filter((node) => !isReady(node)).map(({ metadata }) => metadata.name))
      },
      'arrival',
    )
    const before = await bed.kube.audit.mark()
    await bed.startWorker()

    const handle = await bed.start(
      bed.spec({ pools: { control: { offering: 'large' }, worker: { offering: 'large' } } }),
    )
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running', lastError: null } })
    expect(startsAndStops()).toEqual([
      ...['start c-2', 'start w-2'],
      ...['stop w-3', 'start w-3'],
      // noderoll rolls c-1 after the other control-plane nodes, because c-1 is the etcd leader.
      ...['stop c-3', 'start c-3', 'stop c-1', 'start c-1'],
      ...['stop w-1', 'start w-1'],
    ])
    expect(notReadyAtFirstStop).toEqual([])
    expect(await evictions(bed.kube, before)).toEqual([])
    expect((await podsOf(bed.kube.api, 'held')).map(({ metadata }) => metadata.uid)).toEqual([pod?.metadata.uid])
    expect((await handle.query<PlanReport>('plan')).startsStopped).toEqual(['c-2 (stopped)', 'w-2 (stopped)'])
    for (const node of await bed.nodes()) {
      expect(marksOf(node)).toEqual([])
      expect(isCordoned(node)).toBe(false)
    }
  })

  it('CKS-11 recovers a node only once if another client keeps marking it, and the other nodes are rolled', async () => {
    await startWithCurrentNode()
    await markAsLeft(bed, 'w-1')
    const over = new AbortController()
    const forging = markAlways('w-1', over.signal)
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)
    over.abort()
    await forging

    const why = 'another client added noderoll annotations to the node again after this rollout had removed them'
    expect(end).toMatchObject({
      type: 'VerifyFailed',
      message: expect.stringContaining('node w-1 has failed in the step'),
      result: { done: { names: ['w-1', 'w-2'] }, skipped: [{ name: 'w-1', why }], state: 'Alert' },
    })
    expect(startsAndStops()).toEqual(['stop w-1', 'start w-1', 'stop w-2', 'start w-2'])
  })

  async function markAlways(name: string, signal: AbortSignal): Promise<void> {
    try {
      for await (const { object } of bed.kube.api.watch<Node>('/api/v1/nodes', signal)) {
        if (object.metadata.name === name && marksOf(object).length === 0)
          await markAsLeft(bed, name, { failure: true })
      }
    } catch (error) {
      if (!signal.aborted) throw error
    }
  }

  it('CKS-11 does not start stopped machines with startStopped: false, and the other nodes are rolled', async () => {
    await bed.startCluster({ workers: 3 })
    await stopMachine(bed, 'w-2')
    const before = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll({ ...TO_LARGE, startStopped: false })

    expect(end).toMatchObject({
      type: 'Incomplete',
      result: {
        done: { names: ['w-1', 'w-3'] },
        skipped: [{ name: 'w-2', pool: 'worker', why: 'its machine is stopped, and startStopped is false' }],
        state: 'Alert',
        lastError: 'skipped: w-2 (its machine is stopped, and startStopped is false)',
      },
    })
    expect(bed.cluster.cloud.machine('w-2').power).toBe('stopped')
    expect(await nodeWrites(bed, before, 'w-2')).toEqual([])
  })

  it('CKS-11 starts stopped etcd members even if etcd has no quorum', async () => {
    await bed.startCluster({ etcd: 3, workers: 1 })
    await stopMachine(bed, 'e-1')
    await stopMachine(bed, 'e-2')
    await bed.startWorker()

    const end = await bed.roll({
      pools: {
        etcd: { select: { machines: ['e-1', 'e-2', 'e-3'] }, offering: 'large' },
        worker: {},
      },
    })

    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running', lastError: null } })
    expect(startsAndStops()).toEqual(['start e-1', 'start e-2', 'stop e-3', 'start e-3'])
  })

  it('CKS-11 waits until a machine that is being stopped is off, then starts it', async () => {
    await bed.startCluster({ workers: 2 })
    const { cloud } = bed.cluster
    cloud.state.delays.stopMs = 1_500
    cloud.act('w-2', { kind: 'stop' })
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: {} } })

    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running', done: { names: ['w-2'] } } })
    expect(bed.acts()).toEqual(['start w-2'])
  })

  it('CKS-11, B14 starts the stopped machine of a node that an administrator has cordoned, and keeps the cordon', async () => {
    await startWithCurrentNode()
    await cordon(bed, 'w-2')
    await stopMachine(bed, 'w-2')
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running' } })
    expect(startsAndStops()).toEqual(['start w-2', 'stop w-1', 'start w-1'])
    expect(isCordoned(await bed.node('w-2'))).toBe(true)
    expect(marksOf(await bed.node('w-2'))).toEqual([])
    expect(isCordoned(await bed.node('w-1'))).toBe(false)
  })

  it('CKS-11 starts a stopped machine whose Node was deleted, and rolls it after it has joined again', async () => {
    await bed.startCluster({ workers: 2 })
    await stopMachine(bed, 'w-2')
    await bed.kube.api.ok('DELETE', '/api/v1/nodes/w-2')
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running', done: { count: 2 } } })
    expect(startsAndStops()).toEqual(['start w-2', ...['stop w-1', 'start w-1'], ...['stop w-2', 'start w-2']])
    expect(bed.cluster.cloud.machine('w-2').offering).toBe('large')
    expect(isReady(await bed.node('w-2'))).toBe(true)
    expect(isCordoned(await bed.node('w-2'))).toBe(false)
  })

  it('CKS-22 begins with the stopped node if a failed rollout is started again', async () => {
    await bed.startCluster({ workers: 3 })
    const { faults } = bed.cluster.cloud
    faults.add({ call: 'start', machine: 'w-2', effect: { kind: 'capacity' }, count: null })
    await bed.startWorker()
    const first = await bed.roll(TO_LARGE)
    expect(first).toMatchObject({ kind: 'failed', result: { done: { names: ['w-1'] }, state: 'Alert' } })
    faults.clear()
    bed.cluster.cloud.log.clear()

    const second = await bed.roll(TO_LARGE)

    expect(second).toMatchObject({
      kind: 'completed',
      result: { done: { names: ['w-2', 'w-3'] }, state: 'Running', lastError: null },
    })
    expect(startsAndStops()).toEqual(['start w-2', 'stop w-3', 'start w-3'])
    expect(bed.cluster.cloud.machine('w-2').offering).toBe('large')
    expect(marksOf(await bed.node('w-2'))).toEqual([])
    expect(isCordoned(await bed.node('w-2'))).toBe(false)
    expect(await bed.record()).not.toHaveProperty('lastError')
  })

  it('CKS-22 uncordons a node that has recovered by itself, without another restart', async () => {
    await bed.startCluster({ workers: 3 })
    const { cloud } = bed.cluster
    cloud.faults.add({ call: 'start', machine: 'w-1', effect: { kind: 'capacity' }, count: null })
    await bed.startWorker()
    await bed.roll(TO_LARGE)
    cloud.faults.clear()
    cloud.log.clear()
    cloud.act('w-1', { kind: 'setOffering', offering: 'large' })
    await cloud.untilMachine('w-1', 'is large', ({ offering }) => offering === 'large')
    cloud.act('w-1', { kind: 'start' })
    await waitUntil(async () => isReady(await bed.node('w-1')), { for: 'w-1 to be back' })

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running', done: { count: 3 } } })
    expect(startsAndStops()).toEqual(['stop w-2', 'start w-2', 'stop w-3', 'start w-3'])
    expect(marksOf(await bed.node('w-1'))).toEqual([])
    expect(isCordoned(await bed.node('w-1'))).toBe(false)
  })

  it('CKS-22 uncordons a node that an earlier rollout had cordoned but not stopped', async () => {
    await bed.startCluster({ workers: 2 })
    await markAsLeft(bed, 'w-2')
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: {} } })

    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running' } })
    expect(bed.acts()).toEqual([])
    expect(marksOf(await bed.node('w-2'))).toEqual([])
    expect(isCordoned(await bed.node('w-2'))).toBe(false)
  })

  it('K3 removes the labels and annotations of an earlier rollout and restores the earlier values', async () => {
    await bed.startCluster({ workers: 2 })
    await markAsLeft(bed, 'w-2', {
      acting: true,
      added: { labels: { [EXCLUDE]: null }, annotations: { [DISRUPT]: 'false' } },
    })
    await patchNode(bed, 'w-2', {
      metadata: {
        labels: { [EXCLUDE]: '', 'example.com/own': 'x' },
        annotations: { [DISRUPT]: 'true' },
      },
    })
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: {} } })

    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running' } })
    const { metadata } = await bed.node('w-2')
    expect(metadata.labels).toMatchObject({ 'example.com/own': 'x' })
    expect(metadata.labels).not.toHaveProperty([EXCLUDE])
    expect(metadata.annotations).toMatchObject({ [DISRUPT]: 'false' })
    expect(marksOf(await bed.node('w-2'))).toEqual([])
  })

  it('CKS-21 skips a node whose marks cannot be read and leaves it cordoned', async () => {
    await startWithCurrentNode()
    await patchNode(bed, 'w-2', {
      metadata: { annotations: { 'noderoll.io/acting': 'not of this version' } },
      spec: { unschedulable: true },
    })
    const before = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({
      type: 'Incomplete',
      result: {
        done: { names: ['w-1'] },
        skipped: [{ name: 'w-2', why: 'the node has annotations that noderoll cannot read (noderoll.io/acting)' }],
        state: 'Alert',
      },
    })
    expect(await nodeWrites(bed, before, 'w-2')).toEqual([])
  })
})
