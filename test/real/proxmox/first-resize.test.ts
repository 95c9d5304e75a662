import { randomInt } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { staticPodsOf } from '../../../simulation/kubelets/static-pods.ts'
import { createWorkloads } from '../../../simulation/workloads.ts'
import { Balancer } from '../../support/kubernetes/balancer.ts'
import { isReadyPod } from '../../support/kubernetes/bed.ts'
import { describeApiServer } from '../../support/kubernetes/kubeadm-pods.ts'
import { WritingClient } from '../../support/kubernetes/real-etcd.ts'
import { StackedControlPlane } from '../../support/kubernetes/stacked-control-plane.ts'
import { FakeProxmox } from '../../support/proxmox/fake-proxmox.ts'
import { PROXMOX_SIZES, putNodesOnProxmox } from '../../support/proxmox/nodes-on-proxmox.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { marksOf, RolloutBed } from '../../support/rollout/rollout-bed.ts'
import { commandsFor } from '../../support/rollout/run-commands.ts'
import { waitUntil } from '../../support/wait.ts'

/** 13 replicas, and a DaemonSet. */
const PODS = 16

/** Each layout returns the URL of the first API server, which the user's kubeconfig names. */
async function asKubeadm({ kube }: RolloutBed): Promise<string> {
  const { urls, etcdUrls = [] } = kube.access
  for (const [at, url] of urls.entries())
    await describeApiServer(kube.api, `c-${at + 1}`, url, `--etcd-servers=${etcdUrls[at]}`)
  return urls[0] ?? ''
}

/** k3s has no static pods, and serves the API on port 6443 of each node. */
async function asK3s({ kube: { api, access }, cluster }: RolloutBed): Promise<string> {
  const network = `127.${randomInt(1, 255)}.${randomInt(255)}`
  for (const [at, machine] of cluster.machines.entries()) {
    const { name, ip } = Object.assign(machine, { ip: `${network}.${at + 1}` })
    const port = await Balancer.start([Number(new URL(access.urls[at] ?? '').port)], { host: ip, port: 6443 })
    onTestFinished(() => port.close())
    const lostStaticPods = staticPodsOf(machine)
    cluster.kubelets.script(name, { kubeletVersion: `${access.version}+k3s1`, lostStaticPods })
    for (const pod of lostStaticPods)
      await api.call('DELETE', `/api/v1/namespaces/kube-system/pods/${pod}-${name}`, { gracePeriodSeconds: 0 })
    const path = `/api/v1/nodes/${name}`
    await api.ok('PATCH', path, { metadata: { labels: { 'node-role.kubernetes.io/etcd': 'true' } } })
    await waitUntil(async () => (await api.ok('GET', path)).status.addresses[0].address === ip, { for: 'the address' })
  }
  return `https://${network}.1:6443`
}

async function startCluster(apiServerArgs: string[]) {
  const kube = await StackedControlPlane.start(3, { apiServerArgs })
  onTestFinished(() => kube.stop())
  const bed = await RolloutBed.open({ controlPlane: kube, judgesItself: true })
  onTestFinished(() => bed.close())
  const cluster = await bed.startCluster({ control: 3, workers: 0, ...PROXMOX_SIZES })
  onTestFinished(() => cluster.close())
  kube.liveOn(cluster)
  const pve = new FakeProxmox()
  onTestFinished(() => pve.stop())
  await pve.start()
  onTestFinished(await putNodesOnProxmox(bed, pve))
  for (const { name } of cluster.machines)
    await kube.api.ok('PATCH', `/api/v1/nodes/${name}`, { spec: { taints: null } })
  await createWorkloads({ kubernetes: kube.accessOf('admin') })
  await waitUntil(async () => (await readyPods(bed)) === PODS, { for: 'the applications' })
  return { kube, bed, pve }
}

async function readyPods({ kube }: RolloutBed): Promise<number> {
  return (await kube.api.list('/api/v1/namespaces/shop/pods')).filter(isReadyPod).length
}

it.each([
  ['kubeadm', asKubeadm, []],
  ['k3s', asK3s, ['--anonymous-auth=false']],
])(
  'CKS-13 leads from init to three resized control nodes with applications, in the layout of %s',
  { timeout: 900_000 },
  async (_, layOut, args) => {
    const { kube, bed, pve } = await startCluster(args)
    const kubeconfig = parse(kube.kubeconfig('admin', await layOut(bed)))
    kubeconfig.clusters[0].cluster['tls-server-name'] = 'localhost'
    const commands = await commandsFor({}, { ...pve.env, KUBECONFIG: 'kubeconfig' })
    await commands.file('kubeconfig', kubeconfig)
    const membersAtStop = new Map<string, number>()
    bed.cluster.cloud.machineChanges.subscribe(({ name, power }) => {
      if (power !== 'running' && !membersAtStop.has(name))
        membersAtStop.set(name, kube.members.filter(({ running }) => running).length)
    })

    expect(await commands.run(['init', '--proxmox', pve.url, '--force'])).toMatchObject({ code: 0, stderr: '' })
    const spec = await readFile(join(commands.folder, 'rollout.yaml'), 'utf8')
    await commands.file('rollout.yaml', spec.replace('2cpu-2gib', '4cpu-4gib'))
    const writer = new WritingClient(kube)
    const run = await commands.run(['run', '--yes', '--strict', '--require-all'])
    const acknowledged = await writer.stop()

    expect(run.code, spec + run.stdout + run.stderr).toBe(0)
    const large = 'running 4-4096'
    expect(await pve.states()).toEqual({ 'c-1': large, 'c-2': large, 'c-3': large, spare: 'running 2-2048' })
    for (const node of await bed.nodes()) {
      expect(node.status).toMatchObject({ capacity: { cpu: '4' } })
      expect([isCordoned(node), marksOf(node)]).toEqual([false, []])
    }
    expect([...membersAtStop.values()]).toEqual([3, 3, 3])
    expect(await readyPods(bed)).toBe(PODS)
    expect(acknowledged).not.toEqual([])
    expect(await writer.missing(acknowledged)).toEqual([])
  },
)
