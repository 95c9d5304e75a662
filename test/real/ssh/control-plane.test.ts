import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { WritingClient } from '../../support/kubernetes/real-etcd.ts'
import { leftOpenBy } from '../../support/open-change/ends.ts'
import { withSentences } from '../../support/plan-sentences.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { marksOf, RolloutBed } from '../../support/rollout/rollout-bed.ts'
import { addService } from '../../support/ssh/add-service.ts'
import { HostedControlPlane, LowestCount } from '../../support/ssh/hosted-control-plane.ts'
import { waitUntil } from '../../support/wait.ts'

let kube: HostedControlPlane
let bed: RolloutBed

describe('a rollout of a whole cluster over SSH', () => {
  beforeAll(async () => {
    kube = await HostedControlPlane.start()
    bed = await RolloutBed.open({ controlPlane: kube })
    Object.assign(process.env, kube.hosts.environment)
  })
  afterEach(() => bed.clean())
  afterAll(async () => {
    await bed.close()
    await kube.stop()
  })

  /** Returns a spec that allows noderoll to update all hosts of a role at the same time. */
  async function spec(release: string): Promise<RolloutRequest> {
    const [first, ...endpoints] = kube.access.urls
    return bed.spec({
      kubernetes: { kubeconfig: await kube.kubeconfigFile('noderoll', first), endpoints },
      machines: { provider: 'ssh', inventory: `${kube.folder}/hosts.ini`, release, serial_all: '100%' },
      etcd: kube.etcdAccess(),
    })
  }

  async function start(): Promise<void> {
    await bed.startCluster({ workers: 3, kubelets: { leaseRenewMs: 1_000 } })
    await bed.cluster.kubelets.runOn(kube.hosts.hosts)
    const etcd = kube.addressesOf('etcd').map((address) => `http://${address}:2379`)
    bed.access = { ...bed.access, endpoints: kube.access.urls, etcd }
    await bed.startWorker()
  }

  it('KTRW-02, KTRW-08 shows the limits in the plan, and refuses versions that do not work together', async () => {
    await start()
    const release = await kube.newRelease({ etcd: '3.9.0', 'kube-apiserver': '1.99.0' })

    const plan = await bed.client.workflow.execute('planRollout', {
      taskQueue: bed.taskQueue,
      workflowId: 'plan',
      args: [await spec(release)],
    })

    expect(withSentences(plan)).toMatchObject({
      notes: expect.arrayContaining([expect.stringMatching(/pool etcd: noderoll updates 1 of 3 hosts at a time/)]),
      refusals: expect.arrayContaining([
        expect.stringMatching(/etcd 3\.\d+ → 3\.9 skips a minor version/),
        expect.stringMatching(/kube-apiserver 1\.\d+ → 1\.99 skips a minor version/),
      ]),
    })
  })

  it('KTRW-04, KTRW-08 keeps the quorum and an API server, and loses no write of a client', async () => {
    await start()
    const release = await kube.newRelease()
    const client = new WritingClient(kube)
    const members = new LowestCount(kube.addressesOf('etcd'), 2379)
    const apiServers = new LowestCount(kube.addressesOf('masters'), 6443)

    const end = await bed.endOf(await bed.start(await spec(release)))
    const acknowledged = await client.stop()

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 8 }, state: 'Running' } })
    expect([await members.stop(), await apiServers.stop()]).toEqual([2, 1])
    expect(acknowledged.length).toBeGreaterThan(100)
    expect(await client.missing(acknowledged)).toEqual([])
    for (const node of await bed.nodes()) expect([marksOf(node), isCordoned(node)]).toEqual([[], false])
  })

  it('KTRW-08 reboots a host with etcd and the control plane once', async () => {
    await start()
    const { hosts } = kube.hosts
    const both = hosts.find(({ address }) =>
      [kube.addressesOf('etcd'), kube.addressesOf('masters')].every((all) => all.includes(address)),
    )
    const boots = hosts.map((host) => host.boots + Number(host === both))
    const machines = { provider: 'ssh', inventory: `${kube.folder}/hosts.ini` }
    const limits = { machineTimeout: '180s', verify: { timeout: '120s', settle: 0 } }

    const end = await bed.roll({ ...(await spec('')), ...limits, machines, reboot: true, nodes: [both?.name ?? ''] })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 1 }, state: 'Running' } })
    expect(hosts.map((host) => host.boots)).toEqual(boots)
  })

  it('CKS-30 stops at a host without a Node that has lost a service, until a person accepts that', async () => {
    await start()
    const host = kube.hosts.hosts.find(({ address }) => address === kube.addressesOf('masters').at(-1))
    await host?.run(`touch /run/address; ${addService('keepalived', '[ -e /run/address ] && exec sleep infinity')}`)
    const machines = { provider: 'ssh', inventory: `${kube.folder}/hosts.ini` }
    const limits = { machineTimeout: '180s', verify: { timeout: '120s', settle: 0 } }
    const reboot = { ...(await spec('')), ...limits, machines, reboot: true, nodes: [host?.name ?? ''] }
    const stop = { type: 'VerifyFailed', message: expect.stringMatching(/keepalived.service .* has failed/) }
    bed.expiresAt = /keepalived.service .* has failed/

    expect(await bed.roll(reboot)).toMatchObject(stop)
    const retry = await bed.roll(reboot)
    expect(retry).toMatchObject(stop)

    const request = { spec: bed.spec(reboot), id: leftOpenBy(retry)[0]?.failure?.id, by: 'ops', reason: 'not needed' }
    expect(await bed.endOf(await bed.startType('acceptFailure', request))).toMatchObject({
      result: { losses: [`service keepalived.service on ${host?.name}`] },
    })
    expect(await bed.roll(reboot)).toMatchObject({ result: { outcome: 'done' } })
  }, 600_000)

  it('K3, KTRW-08 finishes the update of an etcd host that loses its power, and keeps the quorum', async () => {
    await start()
    const members = new LowestCount(kube.addressesOf('etcd'), 2379)
    const etcdOnly = { only: ['etcd'], machineTimeout: '90s', batchTimeout: '180s' }

    const rollout = await bed.start({ ...(await spec(await kube.newRelease())), ...etcdOnly })
    const updated = await waitUntil(() => kube.updating('etcd'), {
      for: 'the first update of etcd',
      timeoutMs: 240_000,
    })
    await updated.cutPower()
    await updated.boot()

    const end = await bed.endOf(rollout)
    expect(end, JSON.stringify(end)).toMatchObject({ kind: 'completed', result: { done: { count: 3 } } })
    expect(await members.stop()).toBe(2)
  })

  it('KTRW-03, KTRW-10 restarts nothing on six hosts if the disk of one is full, or its host key has changed', async () => {
    await start()
    const release = await kube.newRelease()
    const host = kube.hosts.host('w-3')
    const before = await kube.runs()

    await host.run('mount -t tmpfs -o size=16k tmpfs /var/lib/noderoll')
    const full = await bed.endOf(await bed.start(await spec(release)))
    await host.run('umount /var/lib/noderoll')
    const afterFull = await kube.runs()
    await host.changeHostKey()
    const changed = await bed.endOf(await bed.start(await spec(release)))

    expect(full).toMatchObject({ kind: 'failed', message: expect.stringMatching(/w-3: .*No space left on device/) })
    expect(afterFull).toEqual(before)
    expect(changed).toMatchObject({ kind: 'failed', message: expect.stringMatching(/w-3 .*its host key has changed/) })
    expect((await kube.runs()).slice(0, -1)).toEqual(before.slice(0, -1))
  })
})
