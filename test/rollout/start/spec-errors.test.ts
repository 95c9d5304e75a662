import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { WorkflowHandle } from '@temporalio/client'
import { describe, expect, it } from 'vitest'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { answer } from '../../support/proxy.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER } from '../../support/rollout/rollout-bed.ts'
import { writesSince } from '../../support/rollout/story-world.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'
import { waitUntil } from '../../support/wait.ts'

const NOWHERE = join(tmpdir(), 'nowhere', 'config')
const LARGE = { worker: { offering: 'large' } } as const

useTimeSkipping()

describeRollout('a request that noderoll cannot carry out', { proxy: true }, (bed) => {
  async function start(): Promise<number> {
    await bed.startCluster({ workers: 1 })
    await bed.startWorker()
    bed.cluster.cloud.log.clear()
    return await bed.kube.audit.mark()
  }

  /** Returns the requests that noderoll has sent to the API server and the simulated cloud since `position`. */
  async function requestsSince(position: number): Promise<string[]> {
    await bed.kube.audit.settled()
    const asked = await bed.kube.audit.since(position, { user: 'noderoll' })
    return [...asked.map(({ uri }) => uri), ...bed.cluster.cloud.log.all().map(({ path }) => path)]
  }

  describe('a spec with mistakes', () => {
    const WRONG = {
      cluster: 'Prod EU',
      kubernetes: { context: 'a', inCluster: true, endpoints: ['http://10.0.0.1'] },
      machines: { provider: 'azure', region: { name: 'x' } },
      pools: {
        control: { maxUnavailable: 2, offering: '' },
        gpu: { offering: 'large' },
        spot: { type: 'worker', maxUnavailable: '101%' },
        fast: { type: 'worker', maxUnavailable: 2 },
        worker: { rootDiskGib: 80, rootDiskGiB: 12.5, select: { labels: { a: 'b' }, machines: ['w-1'] } },
      },
      rollout: 'yes',
      drain: { timeout: 'soon', barePods: 'delete', parallelEvictions: 0 },
      preflight: { tolerateUnready: -1 },
      verify: { timeout: 0 },
      batchTimeout: '0.5s',
      telephone: 'me',
    }
    const FIELDS = [
      'cluster: must be a name of lower-case letters',
      'kubernetes: inCluster cannot be used with context or kubeconfig; remove inCluster, or remove context and kubeconfig',
      'kubernetes.endpoints.0: ',
      'machines.region: must be text',
      'pools.control.offering: ',
      'pools.gpu.type: is missing; write control, worker or etcd',
      'pools.fast.select: is missing; write select.labels with labels that only the nodes of this pool have',
      'pools.spot.maxUnavailable: must be an integer of at least 1, or a percentage',
      'pools.worker.rootDiskGib: is not a known field; remove this field, or correct its name',
      'pools.worker.rootDiskGiB: must be a whole number of GiB',
      'pools.worker.select: must have either labels or machines, or all: true',
      'rollout: ',
      'drain.timeout: "soon" is not a valid duration; write 90s, 15m or 6h',
      'drain.barePods: ',
      'drain.parallelEvictions: ',
      'preflight.tolerateUnready: ',
      'verify.timeout: must be at least 1 s',
      'batchTimeout: must be at least 1 s',
      'telephone: is not a known field; remove this field, or correct its name',
    ]

    it.each(['clusterRollout', 'planRollout'])(
      'InvalidSpec %s reports every wrong field and its correction in one error, and sends no request',
      async (type) => {
        const position = await start()

        const end = await bed.endOf(await bed.startType(type, WRONG))

        expect(end).toMatchObject({ kind: 'failed', type: 'InvalidSpec' })
        if (end.kind !== 'failed') return
        for (const says of FIELDS) expect(end.message).toContain(says)
        expect(end.message).toContain(`The spec has ${(end.result as unknown as unknown[]).length} mistakes`)
        expect(await requestsSince(position)).toEqual([])
      },
    )

    it.each<[string, unknown]>([
      ['undefined', undefined],
      ['null', null],
      ['text', 'cluster: prod'],
      ['a list', []],
      ['an empty object', {}],
    ])('InvalidSpec is the error of every workflow type if the spec is %s', async (_, spec) => {
      const position = await start()

      const ends = await Promise.all(
        ['clusterRollout', 'planRollout', 'clusterStatus', 'releaseCluster'].map(async (type) =>
          bed.endOf(await bed.startType(type, spec)),
        ),
      )

      for (const end of ends) {
        expect(end).toMatchObject({ kind: 'failed', type: 'InvalidSpec' })
        expect(end).toHaveProperty(
          'message',
          expect.stringMatching(spec === undefined ? /input: is missing/ : /^The (spec|request) has \d+ mistakes?/),
        )
      }
      expect(await requestsSince(position)).toEqual([])
    })

    it('InvalidSpec releaseCluster and clusterStatus report every wrong field of their request', async () => {
      const position = await start()
      const request = { ...bed.target(), cluster: 'PROD', page: -1, takeOver: '', colour: {} }

      const ends = await Promise.all(
        ['clusterStatus', 'releaseCluster'].map(async (type) => bed.endOf(await bed.startType(type, request))),
      )

      for (const end of ends) {
        expect(end).toMatchObject({ kind: 'failed', type: 'InvalidSpec' })
        for (const field of ['cluster: ', 'page: ', 'takeOver: ', 'colour: is not a known field'])
          expect(end).toHaveProperty('message', expect.stringContaining(field))
      }
      expect(await requestsSince(position)).toEqual([])
    })
  })

  describe('a cluster or cloud that noderoll cannot reach', () => {
    const NO_STACK = /^[^\n]*$/

    /** Returns the last error of the activity that Temporal is retrying. */
    async function lastFailureOf(handle: WorkflowHandle): Promise<string | null | undefined> {
      const { raw } = await handle.describe()
      return raw.pendingActivities?.[0]?.lastFailure?.message
    }

    it('K1 every workflow type fails with a one-line error if the API server stays overloaded', async () => {
      const position = await start()
      bed.proxy.on({}, answer(503, { kind: 'Status', message: 'etcd is overloaded' }, { 'retry-after': '60' }))

      const ends = await Promise.all(
        ['clusterRollout', 'planRollout', 'clusterStatus', 'releaseCluster'].map(async (type) => {
          const request = type.endsWith('Rollout') ? bed.spec({ pools: LARGE }) : bed.target()
          return bed.endOf(await bed.startType(type, request, undefined, bed.skipping))
        }),
      )

      for (const end of ends) {
        expect(end).toMatchObject({ kind: 'failed', type: 'Unreachable' })
        expect(end).toHaveProperty('message', expect.stringMatching(NO_STACK))
        expect(end).toHaveProperty('message', expect.stringContaining(CLUSTER))
        expect(end).toHaveProperty('message', expect.stringContaining('etcd is overloaded (503)'))
      }
      expect(await writesSince(bed, position)).toEqual([])
      expect(bed.acts(false)).toEqual([])
    })

    it('K1 the activity reports a refused connection in one line, and continues when the API server is back', async () => {
      const position = await start()
      await bed.proxy.down()

      const rollout = await bed.start(bed.spec({ pools: LARGE }))
      const said = await waitUntil(() => lastFailureOf(rollout), { for: 'a failed attempt' })
      const writes = await writesSince(bed, position)
      await bed.proxy.up()
      const end = await bed.endOf(rollout)

      expect(said).toMatch(NO_STACK)
      expect(said).toContain(`could not accept the settings of ${CLUSTER}: could not`)
      expect(said).toContain(`${bed.proxy.url}: connection refused`)
      expect(writes).toEqual([])
      expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', state: 'Running' } })
    })

    it('K1 the rollout fails with a one-line error and writes nothing if the cloud stays unavailable', async () => {
      const position = await start()
      bed.cluster.cloud.faults.add({
        effect: { kind: 'status', status: 503, retryAfterSeconds: 60 },
        count: null,
      })

      const end = await bed.endOf(
        await bed.startType('clusterRollout', bed.spec({ pools: LARGE }), undefined, bed.skipping),
      )

      expect(end).toMatchObject({ kind: 'failed', type: 'Unreachable' })
      expect(end).toHaveProperty('message', expect.stringMatching(NO_STACK))
      expect(await writesSince(bed, position)).toEqual([])
    })

    it.each<[string, RolloutRequest['kubernetes'], string]>([
      ['a missing kubeconfig file', { kubeconfig: NOWHERE }, `the kubeconfig ${NOWHERE} cannot be read (ENOENT)`],
      ['a context that does not exist in the kubeconfig', { context: 'staging' }, 'has no context staging'],
      ['inCluster: true for a worker outside of the cluster', { inCluster: true }, 'this worker does not run in a pod'],
    ])('K1 %s fails the rollout with a one-line error', async (_, changes, says) => {
      const position = await start()
      const given = bed.target().kubernetes
      const kubernetes = changes.inCluster ? changes : { ...given, ...changes }

      const end = await bed.roll({ pools: LARGE, kubernetes })

      expect(end).toMatchObject({ kind: 'failed' })
      expect(end).toHaveProperty('message', expect.stringContaining(says))
      expect(end).toHaveProperty('message', expect.stringMatching(NO_STACK))
      expect(await writesSince(bed, position)).toEqual([])
      expect(bed.acts(false)).toEqual([])
    })
  })
})
