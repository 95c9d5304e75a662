import { expect, it } from 'vitest'
import type { ClusterStatus, PlanReport } from '../../../src/api/activities.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { isCordoned, patchNode } from '../../support/rollout/batch-nodes.ts'
import { addStuckBudget, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksLeft } from '../../support/rollout/releases.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { nodeWritesSince, storedSettings } from '../../support/rollout/story-world.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('a rollout of selected pools', { keepsWorker: true }, (bed) => {
  /** Starts a cluster whose worker nodes still differ from the stored settings, as after a cancelled rollout. */
  async function startCluster(workers: number): Promise<void> {
    await bed.startCluster({ control: 3, workers })
    await bed.startWorker()
    await bed.roll({ rollout: false, pools: { control: {}, worker: { offering: 'large' } } })
  }

  /** The order in which noderoll rolls the control-plane nodes. c-1 comes last, because it is the etcd leader. */
  const CONTROLS = ['c-2', 'c-3', 'c-1']
  const CONTROL = { control: { offering: 'huge' } }
  const rolled = (...names: string[]) =>
    names.flatMap((name) => [`stop ${name}`, `setOffering ${name}`, `start ${name}`])
  async function planOf(changes: Partial<RolloutRequest>): Promise<PlanReport> {
    const end = await bed.endOf(await bed.startType('planRollout', bed.spec(changes)))
    if (end.kind !== 'completed') throw new Error(end.message)
    return end.result as unknown as PlanReport
  }

  it('CKS-29 changes no node of the other pools, and reports how many of their machines stay out of date', async () => {
    await startCluster(2)
    const position = await bed.kube.audit.mark()

    const end = await bed.roll({ pools: CONTROL, only: ['control'] })

    expect(end).toMatchObject({
      kind: 'completed',
      result: {
        outcome: 'done',
        state: 'Running',
        done: { names: CONTROLS },
        skipped: [],
        lastError: null,
        pools: [
          { pool: 'control', outOfDate: 0 },
          { pool: 'worker', outOfDate: 2, rolled: false },
        ],
        warnings: ['this rollout did not include pool worker: 2 machines are still out of date'],
      },
    })
    expect(bed.acts()).toEqual(rolled(...CONTROLS))
    expect((await nodeWritesSince(bed, position)).filter((write) => write.includes(' w-'))).toEqual([])
  })

  it('CKS-29 has a plan that explains for each pool why it is rolled or left out', async () => {
    await startCluster(2)

    const all = await planOf({ pools: CONTROL })
    const some = await planOf({ pools: CONTROL, only: ['control'] })

    const control = ['the spec changes offering small → huge on 3 machines']
    expect(all.pools).toMatchObject([
      { pool: 'control', why: control },
      {
        pool: 'worker',
        why: [
          'settings stored by an earlier request change offering small → large on 2 machines; to exclude pool worker, list only the other pools with --pool, or in the field "only" of the spec',
        ],
      },
    ])
    expect(all.nodeCount).toBe(5)
    expect(some.pools).toMatchObject([
      { pool: 'control', why: control },
      { pool: 'worker', why: ['not in this rollout: 2 machines will stay out of date'] },
    ])
    expect(some.nodeCount).toBe(3)
  })

  it('CKS-29 starts a machine of another pool if an earlier rollout stopped it, but not if another client stopped it', async () => {
    bed.breaksOnPurpose('w-2', 'another client stops it')
    await startCluster(3)
    const { cloud } = bed.cluster
    await patchNode(bed, 'w-1', {
      metadata: { annotations: marksLeft(await bed.node('w-1'), { boot: 'same', acting: true }) },
      spec: { unschedulable: true },
    })
    for (const name of ['w-1', 'w-2']) {
      cloud.act(name, { kind: 'stop' })
      await cloud.untilMachine(name, 'is off', (machine) => machine.power === 'stopped')
    }

    const end = await bed.roll({ pools: CONTROL, only: ['control'] })

    expect(end).toMatchObject({
      kind: 'completed',
      result: { done: { names: ['w-1', ...CONTROLS] }, skipped: [{ name: 'w-2' }] },
    })
    expect(bed.acts()).toEqual(['start w-1', ...rolled(...CONTROLS)])
    const node = await bed.node('w-1')
    expect([isCordoned(node), marksOf(node)]).toEqual([false, []])
  })

  it('CKS-29, CKS-02 stores new settings for the other pools, even if their machines cannot be changed to match', async () => {
    await startCluster(2)
    const { cloud } = bed.cluster
    for (const name of ['w-1', 'w-2']) cloud.machine(name).rootDiskGiB = 100

    const end = await bed.roll({
      pools: { ...CONTROL, worker: { rootDiskGiB: 80 } },
      only: ['control'],
    })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done' } })
    expect(bed.acts()).toEqual(rolled(...CONTROLS))
    expect(await storedSettings(bed)).toMatchObject({ worker: { offerings: ['large'], rootDiskGiB: 80 } })
  })

  it('CKS-29 refuses an unknown pool name, and lists the valid names', async () => {
    await startCluster(1)

    const end = await bed.roll({ pools: CONTROL, only: ['control', 'wroker'] })

    expect(end).toMatchObject({ kind: 'failed', type: 'SettingsRefused' })
    expect(end).toHaveProperty(
      'message',
      expect.stringContaining('only: the cluster has no pool wroker; choose from these pools: control, worker'),
    )
    expect(bed.acts(false)).toEqual([])
  })

  it('CKS-06 appears in clusterStatus as working on a node while it drains that node', async () => {
    await bed.startCluster({ workers: 2 })
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: 'w-1' })
    await addStuckBudget(bed.kube.api, 'web', 1)
    await bed.startWorker()
    const rollout = await bed.start(bed.spec({ pools: { worker: { offering: 'large' } } }))
    const isDraining = async () => isCordoned(await bed.node('w-1'))
    await waitUntil(isDraining, { for: 'the drain of w-1' })

    const status = await waitUntil(
      async () => {
        const end = await bed.endOf(await bed.startType('clusterStatus', bed.target()))
        const found = end.kind === 'completed' ? (end.result as unknown as ClusterStatus) : null
        return found !== null && found.marked.length > 0 && found
      },
      { for: 'the worker to hear of the mark' },
    )

    expect(status).toMatchObject({
      state: 'Updating',
      marked: [{ name: 'w-1', why: expect.stringMatching(/^cordoned at 20.* holds the lock.*not been/) }],
    })
    await rollout.signal('cancel', { now: true })
    await bed.endOf(rollout)
  })

  it('has a plan that reports a mistake only once if it affects seven nodes', async () => {
    await bed.startCluster({ control: 3, workers: 7 })
    await bed.startWorker()
    const select = { labels: { 'kubernetes.io/os': 'linux' } }

    const type = await planOf({ pools: { gpu: { type: 'control', select } } })
    const disk = await planOf({ pools: { worker: { offering: 'large', rootDiskGiB: 40 } } })

    expect(type.refusals).toEqual([
      'each of 7 nodes (w-1, w-2, w-3, w-4, w-5 and 2 more) has no control-plane role, but pool gpu has the type control; correct the type or the selector of pool gpu',
    ])
    expect(disk.refusals).toEqual([
      'pools.worker.rootDiskGiB: root disk size 40 GiB would shrink the 50 GiB disk of w-1, w-2, w-3, w-4, w-5 and 2 more; set at least 50 GiB',
    ])
  })
})
