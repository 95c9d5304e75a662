import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import type { Progress } from '../../../src/core/model/progress.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { isLeading, makeLead, RealLearner, WritingClient } from '../../support/kubernetes/real-etcd.ts'
import { StackedControlPlane } from '../../support/kubernetes/stacked-control-plane.ts'
import { eventsOn, expectAsFound, found, isCordoned, nodeWrites } from '../../support/rollout/batch-nodes.ts'
import { marksOf, RolloutBed } from '../../support/rollout/rollout-bed.ts'
import { itBeforeRelease } from '../../support/run/variants.ts'
import { waitUntil } from '../../support/wait.ts'

/** Machines stay off for half a second, so that a client can write to the cluster during this time. */
const DELAYS = { stopMs: 500, startMs: 500, bootMs: 500 }

let kube: StackedControlPlane
let bed: RolloutBed

async function open(members: number, options: { stacked?: boolean } = {}): Promise<void> {
  kube = await StackedControlPlane.start(members, options)
  bed = await RolloutBed.open({ controlPlane: kube })
}

async function close(): Promise<void> {
  await bed.close()
  await kube.stop()
}

async function cleanUp(): Promise<void> {
  await kube.repair()
  await bed.clean()
}

/**
 * Rolls the cluster with a kubeconfig that contains only the first API server. The spec lists the other API servers.
 */
async function roll(changes: Partial<RolloutRequest> = {}, prefix = 'c-') {
  return bed.endOf(await start(changes, prefix))
}

async function start(changes: Partial<RolloutRequest>, prefix = 'c-') {
  const caFile = join(kube.access.folder, 'ca.crt')
  await writeFile(caFile, kube.access.ca)
  const [first, ...endpoints] = kube.access.urls
  return bed.start({
    ...bed.spec({ pools: { control: { offering: 'large' } }, verify: { timeout: '60s', settle: 0 } }),
    batchTimeout: '120s',
    kubernetes: { kubeconfig: await kube.kubeconfigFile('noderoll', first), endpoints },
    etcd: kube.etcdAccess(caFile, prefix),
    ...changes,
  })
}

function stops(): string[] {
  return bed.acts().filter((act) => act.startsWith('stop '))
}

/**
 * Records two values each time a machine stops: whether its etcd member is the leader, and the number of running
 * members.
 */
function atEachStop(): { readonly led: boolean[]; readonly running: number[] } {
  const seen = { led: [] as boolean[], running: [] as number[] }
  bed.cluster.cloud.onRequest(
    { call: 'stop' },
    async ({ machine }) => {
      seen.running.push(kube.members.filter(({ running }) => running).length)
      seen.led.push(await isLeading(kube, Number(machine?.slice(2))))
    },
    'arrival',
  )
  return seen
}

/**
 * Counts the successful writes while each machine is off. Each machine starts again only after at least one such write.
 */
function writesWhileDown(client: WritingClient): Map<string, number> {
  const since = new Map<string, number>()
  const counts = new Map<string, number>()
  bed.cluster.cloud.machineChanges.subscribe(({ name, power }) => {
    const now = client.acknowledged.length
    const at = since.get(name)
    if (power !== 'running') since.set(name, at ?? now)
    else if (at !== undefined) counts.set(name, now - at)
  })
  bed.cluster.cloud.onRequest(
    { call: 'start' },
    async ({ machine }) => {
      const at = since.get(machine ?? '') ?? 0
      await waitUntil(() => client.acknowledged.length > at, { for: `a write without ${machine}` })
    },
    'arrival',
  )
  return counts
}

describe('a rollout of control nodes with real stacked etcd', () => {
  beforeAll(() => open(3), 120_000)
  afterEach(cleanUp, 60_000)
  afterAll(close)

  async function startCluster(control = 3): Promise<void> {
    await bed.startCluster({
      control,
      workers: 1,
      delays: DELAYS,
    })
    kube.liveOn(bed.cluster)
  }

  it('CKS-08, CKS-18, B35 rolls the etcd leader last, uses another API server while one is down, and loses no acknowledged write', async () => {
    await startCluster()
    await makeLead(kube, 1)
    const seen = atEachStop()
    const client = new WritingClient(kube)
    const whileDown = writesWhileDown(client)
    await bed.startWorker()

    const end = await roll()
    const acknowledged = await client.stop()

    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running', done: { count: 3 } } })
    expect(stops()).toEqual(['stop c-2', 'stop c-3', 'stop c-1'])
    expect(seen).toEqual({ led: [false, false, false], running: [3, 3, 3] })
    expect(await eventsOn(bed, 'c-1')).toContain('LeadershipHandedOver')
    expect([...whileDown.keys()].sort()).toEqual(['c-1', 'c-2', 'c-3'])
    for (const count of whileDown.values()) expect(count).toBeGreaterThan(0)
    expect(await client.missing(acknowledged)).toEqual([])
    for (const node of await bed.nodes()) expect([isCordoned(node), marksOf(node)]).toEqual([false, []])
  }, 240_000)

  it('CKS-13, B07 fails without changing a node while the etcd member of one node hangs', async () => {
    await startCluster()
    await makeLead(kube, 1)
    const before = await found(bed)
    const [, , third] = kube.members
    await bed.startWorker()
    const position = await kube.audit.mark()

    third?.pause()
    const end = await roll({ preflight: { timeout: '3s' } }).finally(() => third?.resume())

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'PreflightFailed',
      message: expect.stringContaining(
        'etcd needs 2 of 3 voters to be healthy, and only 1 would remain (c-3 is unreachable)',
      ),
    })
    expect(bed.acts(false)).toEqual([])
    expect(await nodeWrites(bed, position)).toEqual([])
    await expectAsFound(bed, before)
  }, 120_000)

  it('CKS-13, B07 is refused and writes nothing if the Node of a healthy etcd member is missing', async () => {
    await startCluster()
    bed.cluster.kubelets.script('c-3', { doesNotRegister: true })
    await kube.api.ok('DELETE', '/api/v1/nodes/c-3')
    await bed.startWorker()
    const position = await kube.audit.mark()

    const end = await roll()

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'SettingsRefused',
      message: expect.stringContaining('machine c-3 has no Node in the cluster, but it is running'),
    })
    expect(bed.acts(false)).toEqual([])
    expect(await kube.audit.writes(position, 'noderoll')).toEqual([])
  }, 120_000)

  itBeforeRelease(
    'CKS-13, B07 rolls the node whose own etcd member is down, and restarts that member',
    async () => {
      await startCluster()
      await makeLead(kube, 1)
      for (const name of ['c-1', 'c-2']) bed.cluster.cloud.machine(name).offering = 'large'
      const [, , third] = kube.members
      await bed.startWorker()
      await third?.kill()

      const end = await roll()

      expect(end).toMatchObject({ result: { failed: [], done: { names: ['c-3'] } } })
      expect(third?.running).toBe(true)
    },
    120_000,
  )

  itBeforeRelease(
    'CKS-13 waits while the etcd member of a fourth node is a learner, and continues when it becomes a voter',
    async () => {
      await startCluster(4)
      await makeLead(kube, 2)
      for (const name of ['c-2', 'c-3', 'c-4']) bed.cluster.cloud.machine(name).offering = 'large'
      const learner = await RealLearner.join(kube)
      try {
        await bed.startWorker()
        const handle = await start({
          preflight: { timeout: '120s' },
          batchTimeout: '240s',
          etcd: learner.inAccess(kube.etcdAccess(join(kube.access.folder, 'ca.crt'))),
        })
        const why = 'etcd needs 3 of 4 voters to be healthy, and only 2 would remain (c-4 is a learner)'
        await waitUntil(async () => (await handle.query<Progress>('progress')).waitsFor.includes(why), {
          for: why,
          timeoutMs: 60_000,
        })
        const actsWhileWaiting = bed.acts(false)
        await learner.promote()
        const end = await bed.endOf(handle)

        expect(actsWhileWaiting).toEqual([])
        expect(end).toMatchObject({ result: { failed: [], done: { names: ['c-1'] } } })
      } finally {
        await kube.repair()
        await learner.leave()
      }
    },
    300_000,
  )
})

describe.each([
  [1, 'the only control-plane node'],
  [2, 'an etcd member, because the cluster has only 2'],
])('a rollout with real stacked etcd (number of control nodes: %i)', (members, why) => {
  beforeAll(() => open(members), 120_000)
  afterEach(cleanUp, 60_000)
  afterAll(close)

  it('CKS-14 is refused and writes nothing if the settings would put a control node out of date', async () => {
    await bed.startCluster({ control: members, workers: 1 })
    kube.liveOn(bed.cluster)
    await bed.startWorker()
    const position = await kube.audit.mark()

    const end = await roll()

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'SettingsRefused',
      message: expect.stringContaining(`noderoll must not stop ${why}`),
    })
    expect(bed.acts(false)).toEqual([])
    expect(await kube.audit.writes(position, 'noderoll')).toEqual([])
  }, 120_000)

  itBeforeRelease(
    'CKS-14 skips and reports control nodes that are already out of date, and rolls the workers',
    async () => {
      await bed.startCluster({ control: members, workers: 1 })
      kube.liveOn(bed.cluster)
      const client = new WritingClient(kube)
      await bed.startWorker()
      await roll({ rollout: false })

      const end = await roll({ pools: { worker: { offering: 'large' } } })
      const acknowledged = await client.stop()

      expect(end).toMatchObject({ type: 'Incomplete', result: { done: { names: ['w-1'] } } })
      const lastError = (await bed.record())?.lastError
      for (let n = 1; n <= members; n++) expect(lastError).toContain(`c-${n} (noderoll must not stop ${why}`)
      expect(stops()).toEqual(['stop w-1'])
      expect(acknowledged.length).toBeGreaterThan(0)
      expect(await client.missing(acknowledged)).toEqual([])
    },
    120_000,
  )

  itBeforeRelease(
    'CKS-14 resizes a control node with acceptApiDowntime only if it is the only one',
    async () => {
      await bed.startCluster({ control: members, workers: 1, delays: DELAYS })
      kube.liveOn(bed.cluster)
      await bed.startWorker()

      const end = await roll({ acceptApiDowntime: true, verify: { timeout: '180s', settle: 0, testPod: false } })

      const done = { kind: 'completed', result: { done: { names: ['c-1'] }, state: 'Running' } }
      expect(end, JSON.stringify(end)).toMatchObject(members === 1 ? done : { kind: 'failed', type: 'SettingsRefused' })
      expect(stops()).toEqual(members === 1 ? ['stop c-1'] : [])
      for (const node of await bed.nodes()) expect([marksOf(node), isCordoned(node)]).toEqual([[], false])
    },
    300_000,
  )
})

describe('a rollout of three real etcd members on dedicated machines', () => {
  beforeAll(() => open(3, { stacked: false }), 120_000)
  afterEach(cleanUp, 60_000)
  afterAll(close)

  const POOLS = { etcd: { select: { machines: ['e-1', 'e-2', 'e-3'] }, offering: 'large' }, control: {} }

  async function startCluster(): Promise<void> {
    await bed.startCluster({ control: 2, workers: 0, etcd: 3, delays: DELAYS })
    kube.liveOn(bed.cluster, 'e-')
    await makeLead(kube, 1)
  }

  itBeforeRelease(
    'CKS-08, CKS-18 stops a machine only while all three members are running, and stops the leader last',
    async () => {
      await startCluster()
      const seen = atEachStop()
      const client = new WritingClient(kube)
      const whileDown = writesWhileDown(client)
      await bed.startWorker()

      const end = await roll({ pools: POOLS }, 'e-')
      const acknowledged = await client.stop()

      expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running', done: { count: 3 } } })
      expect(stops()).toEqual(['stop e-2', 'stop e-3', 'stop e-1'])
      expect(seen).toEqual({ led: [false, false, false], running: [3, 3, 3] })
      expect([...whileDown.keys()].sort()).toEqual(['e-1', 'e-2', 'e-3'])
      for (const count of whileDown.values()) expect(count).toBeGreaterThan(0)
      expect(await client.missing(acknowledged)).toEqual([])
    },
    240_000,
  )

  it('CKS-13 stops no machine while the etcd member on another machine is down', async () => {
    await startCluster()
    const [, , third] = kube.members
    await bed.startWorker()

    await third?.kill()
    const end = await roll({ pools: POOLS, preflight: { timeout: '3s' } }, 'e-')

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'PreflightFailed',
      message: expect.stringContaining(
        'etcd needs 2 of 3 voters to be healthy, and only 1 would remain (e-3 is unreachable)',
      ),
    })
    expect(bed.acts(false)).toEqual([])
  }, 120_000)
})
