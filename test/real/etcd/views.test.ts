import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import type { Progress } from '../../../src/core/model/progress.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { PeerNetwork } from '../../support/kubernetes/peer-network.ts'
import { makeLead, writeEntries } from '../../support/kubernetes/real-etcd.ts'
import { StackedControlPlane } from '../../support/kubernetes/stacked-control-plane.ts'
import { nodeWrites } from '../../support/rollout/batch-nodes.ts'
import { RolloutBed } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

let network: PeerNetwork
let kube: StackedControlPlane
let bed: RolloutBed
let caFile: string

beforeAll(async () => {
  network = new PeerNetwork()
  // As in k3s, RKE2 and Talos.
  kube = await StackedControlPlane.start(3, { network, apiServerArgs: ['--anonymous-auth=false'] })
  caFile = join(kube.access.folder, 'ca.crt')
  await writeFile(caFile, kube.access.ca)
  bed = await RolloutBed.open({ controlPlane: kube })
}, 120_000)
afterEach(async () => {
  network.reconnect()
  await kube.repair()
  await bed.clean()
}, 60_000)
afterAll(async () => {
  await bed.close()
  await kube.stop()
  network.close()
})

async function startCluster(): Promise<void> {
  await bed.startCluster({ control: 3, workers: 1 })
  kube.liveOn(bed.cluster)
  await kube.noteAddresses()
  await makeLead(kube, 1)
  await bed.startWorker()
}

async function start(etcd: RolloutRequest['etcd'], skipNodes: string[] = []) {
  const [first, ...endpoints] = kube.access.urls
  return bed.start({
    ...bed.spec({ pools: { control: { offering: 'large' } }, verify: { timeout: '60s', settle: 0 } }),
    preflight: { timeout: '180s' },
    batchTimeout: '300s',
    kubernetes: { kubeconfig: await kube.kubeconfigFile('noderoll', first), endpoints },
    etcd,
    skipNodes,
  })
}

type Handle = Awaited<ReturnType<typeof start>>

/** Waits until an entry of `waitsFor` in the rollout's progress matches `what`. Returns this entry. */
async function waitsFor(handle: Handle, what: RegExp): Promise<string> {
  return waitUntil(
    async () => {
      const progress = await handle.query<Progress>('progress')
      const found = progress.waitsFor.find((one) => what.test(one))
      if (found === undefined) throw new Error(`${progress.phase}, waits for ${progress.waitsFor.join(', ')}`)
      return found
    },
    { for: `the rollout to wait for ${what}`, timeoutMs: 60_000 },
  )
}

/** Records how many etcd members are running each time a machine stops. */
function runningAtStops(): number[] {
  const running: number[] = []
  bed.cluster.cloud.onRequest(
    { call: 'stop' },
    async () => {
      running.push(kube.members.filter((member) => member.running).length)
    },
    'arrival',
  )
  return running
}

describe('a rollout with three real etcd members, one of them cut off from the others', () => {
  it.each([
    [
      'the client URLs of etcd in the static pods of kubeadm',
      ['c-1', 'c-2', 'c-3'],
      () => ({ provider: 'etcd', apiServerCaFile: caFile }),
    ],
    [
      'the metrics URLs of etcd',
      ['c-2'],
      () => ({
        provider: 'etcd-metrics',
        members: (kube.access.etcdMetricsUrls ?? []).map((url, at) => `c-${at + 1}=${url}`),
        apiServerCaFile: caFile,
      }),
    ],
    [
      'the API servers in the static pods of kubeadm',
      ['c-2'],
      () => ({ provider: 'etcd-api-server', localMembers: true, apiServerCaFile: caFile }),
    ],
  ])(
    'CKS-13, CKS-18 reads etcd through %s: changes no node until the member is connected again, then rolls %s',
    async (_, outOfDate, etcd) => {
      await startCluster()
      const skipNodes = ['c-1', 'c-2', 'c-3'].filter((name) => !outOfDate.includes(name))
      const running = runningAtStops()
      const position = await kube.audit.mark()

      network.cutOff(3)
      const handle = await start(etcd(), skipNodes)
      const why = await waitsFor(handle, /would remain \(c-3 is un(healthy|reachable)\)/)
      const written = await nodeWrites(bed, position)
      const acted = bed.acts(false)
      network.reconnect()
      const end = await bed.endOf(handle)

      expect(why).toMatch(
        /etcd needs 2 of 3 voters to be healthy, and only 1 would remain \(c-3 is un(healthy|reachable)\)/,
      )
      expect([written, acted]).toEqual([[], []])
      expect(end).toMatchObject({
        kind: 'completed',
        result: { state: 'Running', done: { count: outOfDate.length } },
      })
      const stops = bed.acts().filter((act) => act.startsWith('stop '))
      expect(stops.sort()).toEqual(outOfDate.map((name) => `stop ${name}`))
      expect(running).toEqual(outOfDate.map(() => 3))
    },
    300_000,
  )

  it('CKS-13 stops no machine while the member lags behind the others, and continues when it has caught up', async () => {
    await startCluster()

    network.cutOff(3)
    await writeEntries(kube, 1, 1_500)
    const handle = await start({ provider: 'etcd', apiServerCaFile: caFile }, ['c-1', 'c-3'])
    const why = await waitsFor(handle, /would remain \(c-3 lags/)
    const acted = bed.acts(false)
    network.reconnect()
    const end = await bed.endOf(handle)

    expect(why).toMatch(
      /etcd needs 2 of 3 voters to be healthy, and only 1 would remain \(c-3 lags 1,[5-9]\d\d raft entries behind\)/,
    )
    expect(acted).toEqual([])
    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['c-2'] } } })
  }, 300_000)
})
