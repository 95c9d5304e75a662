import { describe, expect, it } from 'vitest'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER, marksOf } from '../../support/rollout/rollout-bed.ts'
import {
  A,
  makeNotReady,
  nodeWritesSince,
  pausedRollout,
  storedSettings,
  writesSince,
} from '../../support/rollout/story-world.ts'

const CONFIG_MAP = '/api/v1/namespaces/kube-system/configmaps/noderoll'

describeRollout('the checks before a rollout', { keepsWorker: true }, (bed) => {
  const machine = (name: string) => bed.cluster.cloud.machine(name)

  /**
   * Runs a rollout. Returns how it ended, all its writes to the API server since `start`, and all calls that change
   * machines.
   */
  async function outcomeOf(changes: Partial<RolloutRequest>, start: number) {
    const end = await bed.roll(changes)
    return { end, writes: await writesSince(bed, start), acts: bed.acts(false) }
  }

  /**
   * The expected result of a rollout that noderoll refuses: the error contains these texts, and nothing was changed.
   */
  function refusedWith(...says: string[]) {
    const message = expect.stringMatching(new RegExp(says.map((one) => `(?=.*${one})`).join('')))
    return { end: { kind: 'failed', type: 'SettingsRefused', message }, writes: [], acts: [] }
  }

  describe('a rollout that checks its cluster and pools', () => {
    it('CKS-00 refuses a node in two pools, a node without a machine and a machine without a Node, and writes nothing', async () => {
      const { cloud, kubelets } = await bed.startCluster({ workers: 0 })
      const add = (name: string, nodeLabels: Record<string, string>) =>
        cloud.addMachine({ cluster: CLUSTER, name, type: 'worker', nodeLabels })
      add('both-1', { pool: 'a', zone: 'b' })
      add('gone-1', { pool: 'a' })
      add('bare-1', { pool: 'a' })
      add('a-1', { pool: 'a' })
      await kubelets.untilReady(['both-1', 'gone-1', 'bare-1', 'a-1'])
      await bed.startWorker()
      cloud.removeMachine('gone-1')
      // Without this setting, the simulated kubelet could create the Node again after the test has deleted it.
      kubelets.script('bare-1', { doesNotRegister: true })
      await bed.kube.api.ok('DELETE', '/api/v1/nodes/bare-1')
      const start = await bed.kube.audit.mark()
      const pools = {
        a: { ...A, offering: 'large' },
        b: { type: 'worker', select: { labels: { zone: 'b' } } },
      } as const

      for (const rollout of [true, false]) {
        expect(await outcomeOf({ pools, rollout }, start)).toMatchObject(
          refusedWith(
            'node both-1 is in 2 pools: a, b',
            'node gone-1 has no machine at the provider',
            'machine bare-1 has no Node in the cluster, but it is running',
          ),
        )
      }

      expect([await bed.record(), await bed.leaseHolder()]).toEqual([{}, null])
    })

    it('CKS-00 refuses control-plane nodes in a worker pool', async () => {
      await bed.startCluster({ control: 3, workers: 1 })
      await bed.startWorker()
      const start = await bed.kube.audit.mark()
      const linux = { type: 'worker', select: { labels: { 'kubernetes.io/os': 'linux' } } } as const

      const outcome = await outcomeOf({ pools: { linux: { ...linux, offering: 'large' } } }, start)

      expect(outcome).toMatchObject(
        refusedWith('each of 3 nodes .c-1, c-2, c-3. is a control-plane node, but pool linux has the type worker'),
      )
    })

    it.each<[string, Record<string, string>, string]>([
      ['another cluster under the same name', { identity: 'of-another-cluster' }, 'identity of-another-cluster'],
      ['the same cluster under another name', { cluster: 'staging' }, 'the cluster name staging, not prod'],
    ])('CKS-00 refuses %s', async (_, data, says) => {
      await bed.startCluster({ workers: 1 })
      await bed.startWorker()
      await bed.roll({ rollout: false, pools: { worker: {} } })
      await bed.kube.api.ok('PATCH', CONFIG_MAP, { data })
      const record = await bed.record()
      const start = await bed.kube.audit.mark()

      for (const rollout of [true, false]) {
        expect(await outcomeOf({ rollout, pools: { worker: { offering: 'large' } } }, start)).toMatchObject(
          refusedWith(says),
        )
      }

      expect(await bed.record()).toEqual(record)
      expect(await bed.leaseHolder()).toBeNull()
    })

    it('CKS-00 records the UID of the kube-system namespace the first time', async () => {
      await bed.startCluster({ workers: 1 })
      await bed.startWorker()

      await bed.roll({ rollout: false, pools: { worker: {} } })

      const { metadata } = await bed.kube.api.ok('GET', '/api/v1/namespaces/kube-system')
      expect(await bed.record()).toMatchObject({ cluster: CLUSTER, identity: metadata.uid })
    })

    it('CKS-00 does not change nodes outside its pools, and completes even if they are not Ready', async () => {
      const { cloud, kubelets } = await bed.startCluster({ workers: 0 })
      cloud.addMachine({ cluster: CLUSTER, name: 'a-1', type: 'worker', nodeLabels: { pool: 'a' } })
      cloud.addMachine({ cluster: CLUSTER, name: 'x-1', type: 'worker', nodeLabels: { pool: 'x' } })
      await kubelets.untilReady(['a-1', 'x-1'])
      await bed.startWorker()
      await makeNotReady(bed, 'x-1')
      await bed.kube.api.ok('PATCH', '/api/v1/nodes/x-1', { spec: { unschedulable: true } })
      const start = await bed.kube.audit.mark()

      const end = await bed.roll({ pools: { a: { ...A, offering: 'large' } } })

      expect(end).toMatchObject({
        kind: 'completed',
        result: { outcome: 'done', state: 'Running', done: { names: ['a-1'] } },
      })
      expect((await nodeWritesSince(bed, start)).filter((write) => write.includes('x-1'))).toEqual([])
      expect(bed.acts(false).filter((act) => act.endsWith('x-1'))).toEqual([])
      const left = await bed.node('x-1')
      expect(left.spec.unschedulable).toBe(true)
      expect(marksOf(left)).toEqual([])
    })

    it('CKS-00 fails if a control-plane node is not Ready, even if that node is in no pool', async () => {
      await bed.startCluster({ control: 1, workers: 1 })
      await bed.startWorker()
      await makeNotReady(bed, 'c-1')
      const start = await bed.kube.audit.mark()

      const end = await bed.roll({ pools: { worker: { offering: 'large' } }, preflight: { timeout: '1s' } })

      expect(end).toMatchObject({ kind: 'failed', type: 'PreflightFailed' })
      expect(end).toHaveProperty('message', expect.stringMatching(/control-plane node c-1 is not ready/))
      expect(await nodeWritesSince(bed, start)).toEqual([])
      expect(bed.acts(false)).toEqual([])
    })
  })

  describe('a rollout in a cluster that cannot lose a control-plane or etcd node', () => {
    const ETCD = { etcd: { select: { machines: ['e-1', 'e-2'] }, offering: 'large' } }
    const SHAPES = [
      ['the only control node', { control: 1, etcd: 0 }, { control: { offering: 'large' } }, ['c-1']],
      [
        'two control nodes with stacked etcd',
        { control: 2, etcd: 0 },
        { control: { offering: 'large' } },
        ['c-1', 'c-2'],
      ],
      ['two etcd members', { control: 2, etcd: 2 }, ETCD, ['e-1', 'e-2']],
    ] as const satisfies [string, object, RolloutRequest['pools'], string[]][]

    it.each(SHAPES)('CKS-14 refuses settings that would put %s out of date', async (_, shape, pools, names) => {
      await bed.startCluster({ ...shape, workers: 1 })
      await bed.startWorker()
      const start = await bed.kube.audit.mark()

      const outcome = await outcomeOf({ pools: { ...pools, worker: { offering: 'large' } } }, start)

      expect(outcome).toMatchObject(refusedWith(`these settings need a restart of ${names.join(', ')}`))
    })

    it.each(SHAPES)(
      'CKS-14 skips and reports %s if already out of date, and rolls the workers',
      async (_, shape, pools, names) => {
        await bed.startCluster({ ...shape, workers: 2 })
        await bed.startWorker()
        await bed.roll({ rollout: false, pools })

        const end = await bed.roll({ pools: { worker: { offering: 'large' } } })

        expect(end).toMatchObject({
          type: 'Incomplete',
          result: { outcome: 'incomplete', state: 'Running', done: { names: ['w-1', 'w-2'] } },
        })
        const lastError = (await bed.record())?.lastError
        for (const name of names) {
          expect(lastError).toMatch(new RegExp(`${name} \\(.*noderoll must not stop`))
          expect(bed.acts(false).filter((act) => act.endsWith(name))).toEqual([])
          expect(machine(name).offering).toBe('small')
        }
      },
    )

    it('CKS-14 accepts settings for a single control node that already matches, already differed or is stopped', async () => {
      await bed.startCluster({ control: 1, workers: 1 })
      await bed.startWorker()

      const same = await bed.roll({ pools: { control: { offering: 'small' } } })
      machine('c-1').offering = 'large'
      const differed = await bed.roll({ pools: { control: { offering: 'huge' } } })
      bed.cluster.cloud.act('c-1', { kind: 'stop' })
      const stopped = await bed.roll({ pools: { control: { offering: 'small' } } })

      expect(same).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 0 } } })
      expect(differed).toMatchObject({
        type: 'Incomplete',
        result: { skipped: [{ name: 'c-1' }] },
      })
      expect(stopped).toMatchObject({
        kind: 'completed',
        result: { outcome: 'done', done: { names: ['c-1'] } },
      })
      expect(bed.acts()).toEqual(['setOffering c-1', 'start c-1'])
    })
  })

  describe('a cluster with a running rollout', () => {
    it('CKS-23 refuses another rollout, a settings change and a release, and names the lock holder', async () => {
      await bed.startCluster({ workers: 1 })
      await bed.startWorker()
      const rollout = await pausedRollout(bed, { pools: { worker: { offering: 'large' } } })
      const holder = (await bed.leaseHolder()) ?? ''
      const record = await bed.record()
      const start = await bed.kube.audit.mark()

      const others = [
        await bed.start(bed.spec({ pools: { worker: { offering: 'huge' } } }), 'another'),
        await bed.start(bed.spec({ rollout: false, pools: { worker: { offering: 'huge' } } }), 'settings'),
        await bed.startType('releaseCluster', bed.target()),
        await bed.startType('releaseCluster', { ...bed.target(), takeOver: `${holder}x` }),
      ]
      const ends = await Promise.all(others.map((other) => bed.endOf(other)))

      expect(holder).toContain(`/${rollout.workflowId}/`)
      for (const end of ends) {
        expect(end).toMatchObject({ kind: 'failed', type: 'ClusterBusy' })
        expect(end).toHaveProperty(
          'message',
          expect.stringContaining(`${rollout.workflowId}, run ${holder.slice(-8)}). Wait until`),
        )
        expect(end).toHaveProperty('message', expect.stringContaining('another rollout has held the Lease since 2'))
        expect(end).toHaveProperty('message', expect.not.stringContaining('--take-over'))
      }
      expect(await writesSince(bed, start)).toEqual([])
      expect(await bed.record()).toEqual(record)

      await rollout.signal('cancel')
      expect(await bed.endOf(rollout)).toMatchObject({ kind: 'completed', result: { outcome: 'cancelled' } })
      expect(await storedSettings(bed)).toMatchObject({ worker: { offerings: ['large'] } })
    })

    it('CKS-23 refuses another rollout with ClusterBusy, even if a machine has no Node at that moment', async () => {
      await bed.startCluster({ workers: 2 })
      await bed.startWorker()
      const rollout = await pausedRollout(bed, { pools: { worker: { offering: 'large' } } })
      await bed.kube.api.ok('DELETE', '/api/v1/nodes/w-2')

      const end = await bed.endOf(await bed.start(bed.spec({ pools: { worker: {} } }), 'another'))

      expect(end).toMatchObject({ kind: 'failed', type: 'ClusterBusy' })
      await rollout.signal('cancel')
      await bed.endOf(rollout)
    })
  })
})
