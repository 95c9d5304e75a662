import { expect, it } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.ts'
import type { Progress } from '../../../src/core/model/progress.ts'
import { notesOf } from '../../support/plan-sentences.ts'
import { AvailabilityWatch, cordon, isCordoned, labelNodes, nodeWrites } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER, marksOf } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

const ETCD = { select: { machines: ['e-1', 'e-2', 'e-3'] }, offering: 'large' }

describeRollout('a rollout of several nodes', { keepsWorker: true }, (bed) => {
  /** Returns the names of the stopped machines, in the order of their stops. */
  function stops(): string[] {
    return bed
      .acts()
      .filter((act) => act.startsWith('stop '))
      .map((act) => act.slice('stop '.length))
  }

  /**
   * Returns one list for each stop request: the machines that are not running at this time. If noderoll rolls one node
   * at a time, all lists are empty.
   */
  function downAtEachStop(): string[][] {
    const seen: string[][] = []
    bed.cluster.cloud.onRequest(
      { call: 'stop' },
      () => {
        const down = bed.cluster.machines.filter(({ power }) => power !== 'running')
        seen.push(down.map(({ name }) => name))
      },
      'arrival',
    )
    return seen
  }

  it('CKS-08 rolls external etcd, then control nodes, then the worker pools in the order of the spec', async () => {
    await bed.startCluster({ control: 3, etcd: 3, workers: 3 })
    await labelNodes(bed, ['w-1', 'w-2'], { tier: 'blue' })
    await labelNodes(bed, ['w-3'], { tier: 'green' })
    const down = downAtEachStop()
    await bed.startWorker()

    const end = await bed.roll({
      pools: {
        green: { type: 'worker', select: { labels: { tier: 'green' } }, offering: 'large' },
        blue: { type: 'worker', select: { labels: { tier: 'blue' } }, offering: 'large' },
        control: { offering: 'large' },
        etcd: ETCD,
      },
    })

    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running', done: { count: 9 } } })
    // noderoll rolls e-1 after the other etcd machines, because e-1 is the etcd leader.
    expect(stops()).toEqual(['e-2', 'e-3', 'e-1', 'c-1', 'c-2', 'c-3', 'w-3', 'w-1', 'w-2'])
    expect(down.flat()).toEqual([])
    expect((await bed.nodes()).filter((node) => isCordoned(node) || marksOf(node).length > 0)).toEqual([])
  })

  it('CKS-08, CKS-18 rolls control nodes one at a time, each after the previous etcd member has rejoined', async () => {
    await bed.startCluster({ control: 3, workers: 1 })
    const { cloud } = bed.cluster
    for (const name of ['c-1', 'c-2', 'c-3']) {
      const { etcd } = cloud.machine(name)
      if (etcd !== null) etcd.joinMs = 700
    }
    const joined = () =>
      bed.cluster.machines.filter(
        ({ etcd, upSince }) => etcd !== null && upSince !== null && Date.now() >= upSince + etcd.joinMs,
      ).length
    // The simulated etcd elects the first running member in its list. Wait for all members, so that it elects c-1.
    await waitUntil(() => joined() === 3, { for: 'three members' })
    const down = downAtEachStop()
    const ups: number[] = []
    cloud.onRequest({ call: 'stop' }, () => void ups.push(joined()), 'arrival')
    await bed.startWorker()

    const end = await bed.roll({ pools: { control: { offering: 'large' }, worker: { offering: 'large' } } })

    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running' } })
    // noderoll rolls c-1 after the other control-plane nodes, because c-1 is the etcd leader.
    expect(stops()).toEqual(['c-2', 'c-3', 'c-1', 'w-1'])
    expect(down.flat()).toEqual([])
    expect(ups).toEqual([3, 3, 3, 3])
  })

  it('CKS-09 rolls maxUnavailable workers at a time, and never more', async () => {
    await bed.startCluster({ workers: 5 })
    const watch = await AvailabilityWatch.start(bed)
    await bed.startWorker()

    const handle = await bed.start(bed.spec({ pools: { worker: { offering: 'large', maxUnavailable: 2 } } }))
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 5 } } })
    expect(await watch.stop()).toHaveLength(2)
    expect((await handle.query<PlanReport>('plan')).order).toMatchObject([{ nodeCount: 5, atOnce: 2 }])
  })

  it.each<[number, number, number | string, string | null]>([
    [2, 5, '50%', null],
    [1, 3, '10%', 'noderoll uses maxUnavailable 1 instead of 10%, because the pool has 3 workers'],
    [2, 3, 7, 'noderoll uses maxUnavailable 2 instead of 7, because the pool has 3 workers'],
    [1, 1, 2, 'noderoll uses maxUnavailable 1 instead of 2, because the pool has 1 worker'],
  ])(
    'CKS-09 rolls %s of %s workers at a time with maxUnavailable %s, and reports any adjustment',
    async (atOnce, workers, maxUnavailable, said) => {
      await bed.startCluster({ workers })
      const watch = await AvailabilityWatch.start(bed)
      await bed.startWorker()

      const handle = await bed.start(bed.spec({ pools: { worker: { offering: 'large', maxUnavailable } } }))
      const end = await bed.endOf(handle)

      expect(end).toMatchObject({ kind: 'completed', result: { done: { count: workers } } })
      expect(await watch.stop()).toHaveLength(atOnce)
      const notes = said === null ? [] : [`pool worker: ${said}`]
      expect(notesOf(await handle.query<PlanReport>('plan'))).toEqual(notes)
      expect((await handle.query<Progress>('progress')).notes).toEqual(notes)
    },
  )

  it('CKS-09 counts a node that an administrator has cordoned as unavailable', async () => {
    await bed.startCluster({ workers: 4 })
    bed.cluster.cloud.machine('w-4').offering = 'large'
    await cordon(bed, 'w-4')
    const watch = await AvailabilityWatch.start(bed)
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: { offering: 'large', maxUnavailable: 2 } } })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1', 'w-2', 'w-3'] } } })
    expect(await watch.stop()).toHaveLength(2)
    expect(isCordoned(await bed.node('w-4'))).toBe(true)
  })

  it('CKS-09 checks maxUnavailable again before the cordon, and shrinks the batch if another machine has crashed', async () => {
    await bed.startCluster({ workers: 5, delays: { stopMs: 500, startMs: 500, bootMs: 500 } })
    const { cloud } = bed.cluster
    // Crash w-5 after noderoll has planned the batch, and before it cordons w-1.
    const off = cloud.onRequest({ call: 'get', machine: 'w-1' }, () => {
      off()
      cloud.crash('w-5')
    })
    const notes: string[] = []
    cloud.onRequest({ call: 'stop', machine: 'w-1' }, async () => {
      const handle = bed.client.workflow.getHandle(`cluster-rollout/${CLUSTER}`)
      notes.push(...(await handle.query<Progress>('progress')).notes)
    })
    const watch = await AvailabilityWatch.start(bed)
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: { offering: 'large', maxUnavailable: 3 } } })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 5 } } })
    expect((await watch.stop()).length).toBeLessThanOrEqual(3)
    const acts = bed.acts()
    expect(acts.slice(0, 2).sort()).toEqual(['stop w-1', 'stop w-2'])
    expect(acts.indexOf('stop w-3')).toBeGreaterThan(acts.indexOf('start w-5'))
    expect(notes).toContain('w-3 must wait: maxUnavailable of pool worker is 3, and these nodes are unavailable: w-5')
  })

  it('CKS-09 rolls one node even if more nodes than maxUnavailable are already cordoned', async () => {
    await bed.startCluster({ workers: 4 })
    for (const name of ['w-2', 'w-3']) {
      bed.cluster.cloud.machine(name).offering = 'large'
      await cordon(bed, name)
    }
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: { offering: 'large', maxUnavailable: 1 } } })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1', 'w-4'] } } })
  })

  it('CKS-10 rolls only machines whose offering, root disk or affinity groups differ, and changes only the difference', async () => {
    await bed.startCluster({ workers: 5 })
    const { cloud } = bed.cluster
    const [spreadA, , dedicated] = cloud.state.affinityGroups
    if (spreadA === undefined || dedicated === undefined) throw new Error('the cloud lacks groups')
    for (const name of ['w-2', 'w-3', 'w-4', 'w-5']) cloud.machine(name).offering = 'large'
    for (const name of ['w-1', 'w-3', 'w-4', 'w-5']) cloud.machine(name).rootDiskGiB = 80
    for (const name of ['w-1', 'w-2', 'w-4']) cloud.machine(name).affinityGroups = [spreadA]
    // w-5 is up to date: the spec allows the offering `huge`, and noderoll never changes affinity groups for dedicated
    // hardware.
    Object.assign(cloud.machine('w-5'), { offering: 'huge', affinityGroups: [spreadA, dedicated] })
    const before = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll({
      pools: {
        worker: { offering: ['large', 'huge'], rootDiskGiB: 80, affinityGroups: ['spread-a'] },
      },
    })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1', 'w-2', 'w-3'] } } })
    expect(bed.acts()).toEqual([
      ...['stop w-1', 'setOffering w-1', 'start w-1'],
      ...['stop w-2', 'growRootDisk w-2', 'start w-2'],
      ...['stop w-3', 'setAffinityGroups w-3', 'start w-3'],
    ])
    expect(await nodeWrites(bed, before, 'w-4')).toEqual([])
    expect(await nodeWrites(bed, before, 'w-5')).toEqual([])
  })
})
