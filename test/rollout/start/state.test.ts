import { describe, expect, it } from 'vitest'
import { answer, type ProxiedRequest, pass } from '../../support/proxy.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER, marksOf } from '../../support/rollout/rollout-bed.ts'
import { nodeWritesSince, pausedRollout, storedSettings, writesSince } from '../../support/rollout/story-world.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'

const CONFIG_MAP = '/api/v1/namespaces/kube-system/configmaps/noderoll'
const WORKFLOW_ID = `cluster-rollout/${CLUSTER}`
const LARGE = { worker: { offering: 'large' } } as const

useTimeSkipping()

describeRollout('the stored state and settings of a cluster', { proxy: true, keepsWorker: true }, (bed) => {
  /** True if this request stores the offering `large` in noderoll's ConfigMap. */
  function storesLarge({ method, path, body }: ProxiedRequest): boolean {
    return method !== 'GET' && path.includes('/configmaps') && body.includes('large')
  }

  /**
   * Writes the ConfigMap that a failed rollout leaves: stored settings, the state `Alert` and a last error. Returns its
   * data.
   */
  async function arrangeRecord(): Promise<Record<string, string>> {
    await bed.roll({ rollout: false, pools: { worker: {} } })
    await bed.kube.api.ok('PATCH', CONFIG_MAP, {
      data: { state: 'Alert', lastError: 'w-9 went up in smoke', lastErrorKind: 'failure' },
    })
    return (await bed.record()) ?? {}
  }

  describe('the state of a cluster', () => {
    it('CKS-07 is Updating before a rollout changes settings and nodes, and Running afterwards', async () => {
      await bed.startCluster({ workers: 1 })
      await bed.startWorker()
      await bed.roll({ rollout: false, pools: { worker: {} } })
      const start = await bed.kube.audit.mark()

      const end = await bed.roll({ pools: LARGE })

      expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', state: 'Running' } })
      await bed.kube.audit.settled()
      const writes = await bed.kube.audit.writes(start, 'noderoll')
      const story = writes
        // Ignore Kubernetes events, because noderoll sends them in parallel with its other writes.
        .filter(({ resource }) => resource !== 'events')
        .map(({ resource, requestBody }) =>
          resource === 'configmaps'
            ? `${requestBody.data.state} ${JSON.parse(requestBody.data.pools).worker.settings.offerings}`
            : resource,
        )
        // The writes of the open change keep the state and the settings.
        .filter((write, index, all) => write !== all[index - 1])
      expect([story[0], story[1], story[2], story[3], story.at(-2), story.at(-1)]).toEqual([
        'leases',
        'Updating small',
        'Updating large',
        'nodes',
        'Running large',
        'leases',
      ])
    })

    it.each(['Running', 'Alert'])('CKS-07 allows a rollout to start if it is %s', async (state) => {
      await bed.startCluster({ workers: 1 })
      await bed.startWorker()
      await bed.roll({ rollout: false, pools: { worker: {} } })
      await bed.kube.api.ok('PATCH', CONFIG_MAP, { data: { state, lastError: 'of the last time' } })

      const end = await bed.roll({ pools: LARGE })

      expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running', lastError: null } })
      expect(await bed.record()).toMatchObject({ state: 'Running' })
      expect(await bed.record()).not.toHaveProperty('lastError')
    })

    it('CKS-07 depends on the health of the machines if no state is recorded', async () => {
      await bed.startCluster({ workers: 1 })
      await bed.startWorker()
      await bed.roll({ rollout: false, pools: { worker: {} } })

      const healthy = await bed.endOf(await bed.startType('clusterStatus', bed.target()))
      bed.cluster.cloud.crash('w-1')
      const broken = await bed.endOf(await bed.startType('clusterStatus', bed.target()))

      expect(await bed.record()).not.toHaveProperty('state')
      expect(healthy).toMatchObject({ kind: 'completed', result: { state: 'Running' } })
      expect(broken).toMatchObject({ kind: 'completed', result: { state: 'Alert' } })
    })

    it('CKS-07 is written without overwriting concurrent changes by other clients', async () => {
      await bed.startCluster({ workers: 1 })
      await bed.startWorker()
      await arrangeRecord()
      let notes = 0
      const others = bed.proxy.on(
        { method: 'PUT', path: CONFIG_MAP },
        async () => {
          notes += 1
          await bed.kube.api.ok('PATCH', CONFIG_MAP, { data: { [`note-${notes}`]: 'of a person' } })
          return pass()
        },
        { times: 2 },
      )

      const end = await bed.roll({ pools: LARGE })

      expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', state: 'Running' } })
      expect(others.hits).toHaveLength(2)
      expect(await bed.record()).toMatchObject({ 'note-1': 'of a person', 'note-2': 'of a person' })
      expect(await storedSettings(bed)).toMatchObject({ worker: { offerings: ['large'] } })
    })
  })

  describe('a rollout that is refused after it has started', () => {
    it('CKS-07 restores state, settings and lastError if another client changed a machine in the meantime', async () => {
      await bed.startCluster({ workers: 2 })
      await bed.startWorker()
      const record = await arrangeRecord()
      bed.proxy.on({ method: 'PUT', path: /\/leases\/noderoll/ }, () => {
        bed.cluster.cloud.machine('w-1').rootDiskGiB = 100
        return pass()
      })
      const start = await bed.kube.audit.mark()

      const end = await bed.roll({ pools: { worker: { rootDiskGiB: 80 } } })

      expect(end).toMatchObject({ kind: 'failed', type: 'SettingsRefused' })
      expect(end).toHaveProperty('message', expect.stringContaining('would shrink the 100 GiB disk of w-1'))
      expect(await bed.record()).toEqual(record)
      expect(await bed.leaseHolder()).toBeNull()
      expect(await writesSince(bed, start)).toEqual([
        'update leases noderoll',
        'update configmaps noderoll',
        'update configmaps noderoll',
        'update leases noderoll',
      ])
      expect(bed.acts(false)).toEqual([])
    })

    it.each([true, false])(
      'CKS-07 restores state, settings and lastError if the new settings cannot be stored (rollout: %s)',
      async (rollout) => {
        await bed.startCluster({ workers: 1 })
        await bed.startWorker()
        const record = await arrangeRecord()
        const refused = bed.proxy.on(
          storesLarge,
          answer(403, {
            kind: 'Status',
            status: 'Failure',
            reason: 'Forbidden',
            message: 'a webhook said no',
          }),
        )
        const start = await bed.kube.audit.mark()

        const end = await bed.roll({ rollout, pools: LARGE })

        expect(end).toMatchObject({ kind: 'failed', type: 'SettingsRefused' })
        expect(end).toHaveProperty('message', expect.stringContaining('a webhook said no'))
        expect(refused.hits).toHaveLength(1)
        expect(await bed.record()).toEqual(record)
        expect(await bed.leaseHolder()).toBeNull()
        expect(await nodeWritesSince(bed, start)).toEqual([])
        expect(bed.acts(false)).toEqual([])
      },
    )

    it('CKS-07 leaves no state in the record if there was none before', async () => {
      await bed.startCluster({ workers: 1 })
      await bed.startWorker()
      bed.proxy.on(storesLarge, answer(403, { kind: 'Status', message: 'a webhook said no' }))

      const end = await bed.roll({ pools: LARGE })

      expect(end).toMatchObject({ kind: 'failed', type: 'SettingsRefused' })
      const record = (await bed.record()) ?? {}
      expect(Object.keys(record).filter((key) => !['version', 'pools', 'poolOrder'].includes(key))).toEqual([])
      expect(await storedSettings(bed)).toEqual({})
      expect(await bed.leaseHolder()).toBeNull()
    })
  })

  describe('the state Updating of a terminated rollout', () => {
    async function arrangeTerminated(): Promise<void> {
      await bed.startCluster({ workers: 2 })
      await bed.startWorker()
      await bed.roll({ rollout: false, pools: { worker: {} } })
      const gone = await pausedRollout(bed, { pools: {} })
      await gone.terminate('somebody was in a hurry')
      bed.cluster.cloud.machine('w-2').offering = 'huge'
    }
    const RECOUNTED = JSON.stringify({ machines: 2, cpu: 2 + 8, memoryMiB: 4096 + 16384 })

    it('CKS-07 is reported as Alert by clusterStatus', async () => {
      await arrangeTerminated()

      const status = await bed.endOf(await bed.startType('clusterStatus', bed.target()))

      expect(await bed.record()).toMatchObject({ state: 'Updating' })
      expect(status).toMatchObject({
        kind: 'completed',
        result: { state: 'Alert', holder: expect.stringContaining(WORKFLOW_ID) },
      })
    })

    it('CKS-07 changes to Alert, with the current capacity, when new settings are stored', async () => {
      await arrangeTerminated()

      const end = await bed.roll({ rollout: false, pools: LARGE })

      expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'stored' } })
      expect(await bed.record()).toMatchObject({ state: 'Alert', capacity: RECOUNTED })
      expect(await bed.leaseHolder()).toBeNull()
    })

    it('CKS-07 changes to Alert, with the current capacity, when another rollout takes the Lease and is refused', async () => {
      await arrangeTerminated()
      bed.proxy.on(storesLarge, answer(403, { kind: 'Status', message: 'a webhook said no' }))

      const end = await bed.roll({ pools: LARGE, skipNodes: ['w-2'] })

      expect(end).toMatchObject({ kind: 'failed', type: 'SettingsRefused' })
      expect(await bed.record()).toMatchObject({ state: 'Alert', capacity: RECOUNTED })
      expect(await storedSettings(bed)).toMatchObject({ worker: { offerings: ['small'] } })
      expect(await bed.leaseHolder()).toBeNull()
    })

    it('CKS-07 does not block the next rollout', async () => {
      await arrangeTerminated()

      const end = await bed.endOf(
        await bed.startType(
          'clusterRollout',
          bed.spec({ pools: LARGE, nodes: ['w-1', 'w-2'] }),
          WORKFLOW_ID,
          bed.skipping,
        ),
      )

      expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', state: 'Running' } })
      expect(await bed.record()).toMatchObject({ state: 'Running' })
    })
  })

  describe('a cancel that arrives while the settings are being stored', () => {
    it('CKS-20 by signal keeps the new settings, changes no node, and records who cancelled and when', async () => {
      await bed.startCluster({ workers: 2 })
      await bed.startWorker()
      const start = await bed.kube.audit.mark()
      const stored = bed.proxy.on(storesLarge, async () => {
        await bed.client.workflow.getHandle(WORKFLOW_ID).signal('cancel', { by: 'ana' })
        return pass()
      })

      const end = await bed.roll({ pools: LARGE })

      expect(stored.hits.length).toBeGreaterThan(0)
      const lastError = expect.stringMatching(/^cancelled by ana at 20\d\d-\d\d-\d\dT/)
      expect(end).toMatchObject({
        kind: 'completed',
        result: { outcome: 'cancelled', state: 'Running', done: { count: 0 }, lastError },
      })
      expect(await bed.record()).toMatchObject({ state: 'Running', lastError })
      expect(await storedSettings(bed)).toMatchObject({ worker: { offerings: ['large'] } })
      expect(await nodeWritesSince(bed, start)).toEqual([])
      expect(bed.acts(false)).toEqual([])
      expect((await bed.nodes()).flatMap(marksOf)).toEqual([])
      expect(await bed.leaseHolder()).toBeNull()
    })

    it('CKS-20 through Temporal keeps the new settings, changes no node, and ends the workflow as Canceled', async () => {
      await bed.startCluster({ workers: 2 })
      await bed.startWorker()
      const start = await bed.kube.audit.mark()
      bed.proxy.on(storesLarge, async () => {
        await bed.client.workflow.getHandle(WORKFLOW_ID).cancel()
        return pass()
      })

      const end = await bed.roll({ pools: LARGE })

      expect(end.kind).toBe('canceled')
      expect(await bed.record()).toMatchObject({ state: 'Running' })
      expect((await bed.record())?.lastError).toMatch(/^cancelled by a Temporal client at/)
      expect(await storedSettings(bed)).toMatchObject({ worker: { offerings: ['large'] } })
      expect(await nodeWritesSince(bed, start)).toEqual([])
      expect(bed.acts(false)).toEqual([])
      expect(await bed.leaseHolder()).toBeNull()
    })

    it('CKS-20 keeps the new settings if rollout is false', async () => {
      await bed.startCluster({ workers: 1 })
      await bed.startWorker()
      bed.proxy.on(storesLarge, async () => {
        await bed.client.workflow.getHandle(WORKFLOW_ID).cancel()
        return pass()
      })

      await bed.roll({ rollout: false, pools: LARGE })

      expect(await storedSettings(bed)).toMatchObject({ worker: { offerings: ['large'] } })
      expect(await bed.leaseHolder()).toBeNull()
    })
  })
})
