import { describe, expect, it } from 'vitest'
import type { ClusterStatus, PlanReport } from '../../../src/api/activities.ts'
import { MARK_KEYS } from '../../../src/core/marks/marks.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { notesOf, withSentences } from '../../support/plan-sentences.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER } from '../../support/rollout/rollout-bed.ts'
import { pausedRollout, writesSince } from '../../support/rollout/story-world.ts'
import { waitUntil } from '../../support/wait.ts'

const CONFIG_MAP = '/api/v1/namespaces/kube-system/configmaps/noderoll'
const NAMES = Array.from({ length: 120 }, (_, index) => `e-${index + 1}`)

describeRollout('the plan and the status of a cluster', { keepsWorker: true }, (bed) => {
  async function answerOf<T>(type: string, input: unknown): Promise<T> {
    const end = await bed.endOf(await bed.startType(type, input))
    if (end.kind !== 'completed') throw new Error(`${type} ${end.kind}: ${end.message}`)
    return end.result as unknown as T
  }

  const planOf = (changes: Partial<RolloutRequest>) => answerOf<PlanReport>('planRollout', bed.spec(changes))
  const statusOf = (page?: number) =>
    answerOf<ClusterStatus>('clusterStatus', { ...bed.target(), ...(page === undefined ? {} : { page }) })

  describe('planRollout', () => {
    it('CKS-08 lists the nodes in order, with the reason for each node, and changes nothing', async () => {
      await bed.startCluster({ control: 3, workers: 3, etcd: 3 })
      await bed.startWorker()
      const start = await bed.kube.audit.mark()
      const etcd = { select: { machines: ['e-1', 'e-2', 'e-3'] }, rootDiskGiB: 60 }

      const plan = await planOf({
        pools: { worker: { offering: 'large', maxUnavailable: 2 }, control: { offering: 'huge' }, etcd },
      })

      const group = (pool: string, atOnce: number, why: string, ...names: string[]) => ({
        ...{ pool, atOnce, recovery: false, nodeCount: names.length },
        nodes: names.map((name) => `${name}: ${why}`),
      })
      expect(plan.order).toEqual([
        // noderoll rolls e-1 after the other etcd machines, because e-1 is the etcd leader.
        group('etcd', 1, 'root disk 50 → 60 GiB', 'e-2', 'e-3', 'e-1'),
        group('control', 1, 'offering small → huge', 'c-1', 'c-2', 'c-3'),
        group('worker', 2, 'offering small → large', 'w-1', 'w-2', 'w-3'),
      ])
      // noderoll estimates 300 s for each node. It rolls workers in pairs, so three workers count as 1.5 nodes.
      expect(plan.expectedSeconds).toBe(300 * (3 + 3 + 1.5))
      expect(plan).toMatchObject({ cluster: CLUSTER, nodeCount: 9, skipped: [], refusals: [] })
      expect(plan.pools).toContainEqual({
        pool: 'worker',
        type: 'worker',
        machines: 3,
        outOfDate: 3,
        unavailable: 0,
        why: ['the spec changes offering small → large on 3 machines'],
      })
      expect(await writesSince(bed, start)).toEqual([])
      expect(bed.acts(false)).toEqual([])
      expect([await bed.record(), await bed.leaseHolder()]).toEqual([{}, null])
    })

    it('CKS-09, CKS-11 lists the machines that a rollout would start or skip, and reports a reduced maxUnavailable', async () => {
      await bed.startCluster({ control: 1, workers: 3 })
      await bed.startWorker()
      await bed.roll({ rollout: false, pools: { control: { offering: 'large' }, worker: {} } })
      bed.cluster.cloud.act('w-3', { kind: 'stop' })
      await bed.cluster.cloud.untilMachine('w-3', 'is off', (machine) => machine.power === 'stopped')

      const plan = await planOf({ pools: { worker: { maxUnavailable: 5 } } })
      const left = await planOf({ startStopped: false })

      expect(withSentences(plan)).toMatchObject({
        startsStopped: ['w-3 (stopped)'],
        order: [{ pool: 'worker', recovery: true, nodes: ['w-3: stopped'] }],
        skipped: [{ name: 'c-1', why: expect.stringContaining('noderoll must not stop') }],
        notes: ['pool worker: noderoll uses maxUnavailable 2 instead of 5, because the pool has 3 workers'],
        refusals: [],
      })
      expect(left).toMatchObject({
        startsStopped: [],
        order: [],
        skipped: [{ name: 'c-1' }, { name: 'w-3', why: 'its machine is stopped, and startStopped is false' }],
      })
    })

    it('CKS-00, CKS-02, CKS-04, CKS-14 lists all reasons why the rollout would be refused, not only the first', async () => {
      await bed.startCluster({ control: 1, workers: 2 })
      await bed.startWorker()
      await bed.roll({ rollout: false, pools: { worker: {} } })
      await bed.kube.api.ok('PATCH', CONFIG_MAP, { data: { cluster: 'staging', identity: 'another' } })
      bed.cluster.cloud.setClusterOperation(CLUSTER, 'an upgrade')
      await bed.kube.api.ok('DELETE', '/api/v1/nodes/w-2')

      const noNode = 'machine w-2 has no Node in the cluster, but it is running'
      const plan = await waitUntil(
        async () => {
          const plan = await planOf({
            pools: {
              control: { offering: 'large' },
              worker: { rootDiskGiB: 40, affinityGroups: ['dedicated'] },
            },
          })
          return plan.refusals.some((refusal) => refusal.includes(noNode)) && plan
        },
        { for: 'the worker to hear that a Node is gone' },
      )

      for (const says of [
        'the provider is changing the whole cluster (an upgrade)',
        'the cluster name staging, not prod',
        'identity another',
        noNode,
        'these settings need a restart of c-1',
        'would shrink the 50 GiB disk of w-1',
        'dedicated reserves dedicated hardware',
      ]) {
        expect(plan.refusals).toContainEqual(expect.stringContaining(says))
      }
    })

    it('CKS-02 notes that the rollout would only store settings if rollout is false', async () => {
      await bed.startCluster({ workers: 1 })
      await bed.startWorker()

      const plan = await planOf({ rollout: false, pools: { worker: { offering: 'large' } } })

      expect(plan.nodeCount).toBe(1)
      expect(notesOf(plan)).toContainEqual(expect.stringContaining('rollout: false'))
    })

    it('CKS-08 lists at most 100 nodes, but counts all of them', async () => {
      await bed.startCluster({ workers: 1, etcd: NAMES.length })
      await bed.startWorker()

      const plan = await planOf({
        pools: { worker: {}, etcd: { select: { machines: NAMES }, offering: 'large' } },
      })

      expect(plan.nodeCount).toBe(120)
      expect(plan.order.flatMap(({ nodes }) => nodes)).toHaveLength(100)
    })
  })

  describe('clusterStatus', () => {
    it('CKS-06 reports settings, machine counts, state, lock holder, marked nodes and lastError, and changes nothing', async () => {
      await bed.startCluster({ control: 3, workers: 2 })
      await bed.startWorker()
      await bed.roll({
        rollout: false,
        pools: { control: {}, worker: { offering: ['large', 'huge'], rootDiskGiB: 80 } },
      })
      await bed.kube.api.ok('PATCH', '/api/v1/nodes/w-2', {
        metadata: { annotations: { [MARK_KEYS.acting]: 'scribble' } },
        spec: { unschedulable: true },
      })
      const rollout = await pausedRollout(bed, {})
      const start = await bed.kube.audit.mark()

      const status = await statusOf()

      expect(status).toMatchObject({
        cluster: CLUSTER,
        state: 'Updating',
        holder: expect.stringContaining(`/${rollout.workflowId}/`),
        holderSince: expect.stringMatching(/^20/),
        lastError: null,
        pools: [
          {
            pool: 'control',
            type: 'control',
            machines: 3,
            outOfDate: 0,
            settings: { offerings: ['small'], rootDiskGiB: 50 },
            outOfDateNodes: [],
          },
          {
            pool: 'worker',
            machines: 2,
            outOfDate: 2,
            unavailable: 1,
            settings: { offerings: ['large', 'huge'], rootDiskGiB: 80, affinityGroups: [] },
            outOfDateNodes: ['w-1', 'w-2'],
          },
        ],
        marked: [
          { name: 'w-2', pool: 'worker', why: expect.stringContaining('annotations that noderoll cannot read') },
        ],
        problems: [],
        nextPage: null,
      })
      expect(await writesSince(bed, start)).toEqual([])
      expect(bed.acts(false)).toEqual([])

      await rollout.signal('cancel', { by: 'ana' })
      await bed.endOf(rollout)
      const after = await statusOf()

      expect(after).toMatchObject({
        // The state is `Alert`, because w-2 still has one of noderoll's annotations.
        state: 'Alert',
        holder: null,
        lastError: expect.stringMatching(/^cancelled by ana/),
        capacity: { machines: 5, cpu: 10, memoryMiB: 5 * 4096 },
      })
    })

    it('CKS-06 reports no pools for a cluster without a noderoll record, and writes nothing', async () => {
      await bed.startCluster({ workers: 1 })
      await bed.startWorker()
      const start = await bed.kube.audit.mark()

      const status = await statusOf()

      expect(status).toMatchObject({
        state: 'Running',
        holder: null,
        lastError: null,
        pools: [],
        capacity: null,
      })
      expect(await writesSince(bed, start)).toEqual([])
      expect([await bed.record(), await bed.leaseHolder()]).toEqual([{}, null])
    })

    it('CKS-00 reports a wrong cluster name, a node without a machine and a machine without a Node', async () => {
      await bed.startCluster({ workers: 2 })
      await bed.startWorker()
      await bed.roll({ rollout: false, pools: { worker: {} } })
      bed.cluster.cloud.removeMachine('w-1')
      await bed.kube.api.ok('DELETE', '/api/v1/nodes/w-2')
      await bed.kube.api.ok('PATCH', CONFIG_MAP, { data: { cluster: 'staging' } })

      const status = await waitUntil(
        async () => {
          const status = await statusOf()
          return status.problems.some((problem) => problem.includes('w-2')) && status
        },
        { for: 'the worker to hear that a Node is gone' },
      )

      expect(status).toMatchObject({
        state: 'Alert',
        problems: [
          expect.stringContaining('the cluster name staging, not prod'),
          expect.stringContaining('node w-1 has no machine'),
          expect.stringContaining('machine w-2 has no Node in the cluster, but it is running'),
        ],
      })
    })

    it('CKS-06 returns the names of out-of-date nodes in pages of 100', async () => {
      await bed.startCluster({ workers: 1, etcd: NAMES.length })
      await bed.startWorker()
      await bed.roll({
        rollout: false,
        pools: { worker: {}, etcd: { select: { machines: NAMES }, offering: 'large' } },
      })

      const first = await statusOf()
      const second = await statusOf(1)

      const namesIn = ({ pools }: ClusterStatus) => pools.find(({ pool }) => pool === 'etcd')?.outOfDateNodes
      expect(first.nextPage).toBe(1)
      expect(second.nextPage).toBeNull()
      expect([...(namesIn(first) ?? []), ...(namesIn(second) ?? [])]).toEqual(NAMES)
      expect(namesIn(first)).toHaveLength(100)
      expect(second.pools).toContainEqual(expect.objectContaining({ pool: 'etcd', outOfDate: 120 }))
    })
  })
})
