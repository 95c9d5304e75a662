import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { warningsOf } from '../../support/plan-sentences.ts'
import { waitsOf } from '../../support/rollout/batch-history.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { marksOf, RolloutBed } from '../../support/rollout/rollout-bed.ts'
import { HostedControlPlane, LowestCount } from '../../support/ssh/hosted-control-plane.ts'

let kube: HostedControlPlane
let bed: RolloutBed

describe('a cluster over SSH with one control node, and a spec without the section etcd', () => {
  beforeAll(async () => {
    kube = await HostedControlPlane.start({ etcd: ['c-1'], masters: ['c-1'], nodes: ['w-1'] })
    bed = await RolloutBed.open({ controlPlane: kube })
    Object.assign(process.env, kube.hosts.environment)
  })
  afterEach(() => bed.clean())
  afterAll(async () => {
    await bed.close()
    await kube.stop()
  })

  async function start(changes: Partial<RolloutRequest>): Promise<RolloutRequest> {
    await bed.startCluster({ control: 1, workers: 1, kubelets: { leaseRenewMs: 1_000 } })
    await bed.cluster.kubelets.runOn(kube.hosts.hosts)
    bed.access = { ...bed.access, tasks: [kube.folder] }
    await bed.startWorker()
    const listed = (name: string): string[] => [`${name}=${kube.hosts.host(name).address}`]
    const machines = { provider: 'ssh', masters: listed('c-1'), nodes: listed('w-1') }
    const limits = { machineTimeout: '180s', batchTimeout: '300s', verify: { timeout: '240s', settle: 0 } }
    const { etcd: _, ...spec } = bed.spec({ machines, nodes: ['c-1'], ...limits, ...changes })
    return spec
  }

  const planOf = async (spec: RolloutRequest): Promise<PlanReport> =>
    (await bed.startType('planRollout', spec)).result()

  it('CKS-14 runs a task and a reboot on this node only with acceptApiDowntime', async () => {
    const path = join(kube.folder, 'restart-api')
    await mkdir(path)
    await writeFile(join(path, 'check'), '#!/bin/sh\n[ -e /etc/wanted ] && echo current || echo "outdated: no file"\n')
    await writeFile(join(path, 'apply'), '#!/bin/sh\nsystemctl restart etcd kube-apiserver && touch /etc/wanted\n')
    const careful = await start({ task: { path, reboot: 'always' } })
    const spec = { ...careful, acceptApiDowntime: true }
    const host = kube.hosts.host('c-1')
    const boots = host.boots

    expect(await planOf(careful)).toMatchObject({
      nodeCount: 0,
      skipped: [{ name: 'c-1', why: expect.stringContaining('set acceptApiDowntime: true') }],
    })
    expect(warningsOf(await planOf(spec))).toContainEqual(expect.stringContaining('API is down while c-1 restarts'))
    const apiServers = new LowestCount([host.address], 6443)
    const end = await bed.endOf(await bed.start(spec))

    expect(await apiServers.stop()).toBe(0)
    expect(end, JSON.stringify(end)).toMatchObject({
      kind: 'completed',
      result: { done: { names: ['c-1'] }, state: 'Running' },
    })
    expect([host.boots, await host.run('ls /etc/wanted')]).toEqual([boots + 1, '/etc/wanted'])
    for (const node of await bed.nodes()) expect([marksOf(node), isCordoned(node)]).toEqual([[], false])
  }, 600_000)

  it('shows no error while the host and its API server are away for a reboot', async () => {
    const spec = await start({ reboot: true, acceptApiDowntime: true })
    const host = kube.hosts.host('c-1')
    // A step shows its wait only after 5 s.
    for (const [unit, seconds] of Object.entries({ ssh: 8, etcd: 18 }))
      await host.write(
        `/etc/systemd/system/${unit}.service.d/slow.conf`,
        `[Service]\nExecStartPre=/bin/sleep ${seconds}\n`,
      )

    const handle = await bed.start(spec)

    expect(await bed.endOf(handle)).toMatchObject({ kind: 'completed' })
    const waits = await waitsOf(handle)
    // A busy host still responds after 5 s, and the step's next report is due only 30 s later.
    expect(waits.join('\n')).toMatch(/^(the host is rebooting|host c-1 still has its old boot id)$/m)
    expect(waits.join('\n')).not.toMatch(/cannot|could not|refused|error/i)
  }, 600_000)
})
