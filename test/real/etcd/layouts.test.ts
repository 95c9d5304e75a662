import { expect, it, onTestFinished } from 'vitest'
import type { ControlPlane } from '../../../src/ports/etcd.ts'
import { openEtcd, openEtcdApiServer, openEtcdMetrics } from '../../../src/providers/etcd/control-planes.ts'
import { KubernetesApi } from '../../../src/providers/kubernetes/client/api.ts'
import { kubernetesCluster } from '../../../src/providers/kubernetes/cluster.ts'
import { deadline } from '../../support/deadline.ts'
import { type ControlPlaneOptions, startControlPlane } from '../../support/kubernetes/control-plane.ts'
import { apiServerPod } from '../../support/kubernetes/static-pods.ts'
import { freePort } from '../../support/run/ports.ts'
import { waitUntil } from '../../support/wait.ts'

// rollout.test.ts rolls the layout of kubeadm. views.test.ts rolls API servers that refuse anonymous requests.

const named = (urls: readonly string[] = []) => urls.map((url, at) => `c-${at + 1}=${url}`)

/** Starts etcd and the API server of `c-1`, and connects each provider. */
async function startLayout(layout: ControlPlaneOptions) {
  const kube = await startControlPlane({ controllerManager: false, scheduler: false, users: ['noderoll'], ...layout })
  const path = await kube.kubeconfigFile('noderoll')
  const api = new KubernetesApi({ kind: 'kubeconfig', path, context: null, endpoints: [], namespace: 'kube-system' })
  onTestFinished(() => api.close().then(() => kube.stop()))
  const { etcdUrls, etcdMetricsUrls } = kube.access
  const pods = [apiServerPod('c-1', `--etcd-servers=${etcdUrls}`)]
  // Pods and nodes must be readable while the only etcd member is dead.
  const cluster = { ...kubernetesCluster(api), controlPlanePods: async () => pods, recentNodes: async () => [] }
  const apiServers = named([kube.url.replace('127.0.0.1', 'localhost')])
  return {
    killFirstMember: () => kube.etcd[0]?.kill(),
    client: (urls = etcdUrls) => openEtcd({ options: { apiServers, members: named(urls) } }, cluster),
    metrics: openEtcdMetrics({ options: { apiServers, members: named(etcdMetricsUrls) } }, cluster),
    apiServer: openEtcdApiServer({ options: { apiServers } }, cluster),
  }
}

/** Returns the names of the healthy members, or why they are unknown. */
async function healthyIn(plane: ControlPlane): Promise<string> {
  const view = await plane.members(deadline())
  if (view.kind === 'unknown') return view.why
  return view.members
    .flatMap(({ name, health }) => (health === 'healthy' ? name : []))
    .sort()
    .join(' ')
}

const eventually = (plane: ControlPlane) => expect.poll(() => healthyIn(plane), { timeout: 60_000, interval: 200 })
const untilReady = (plane: ControlPlane) =>
  waitUntil(async () => (await plane.apiServer('c-1', deadline())).kind === 'ok', { for: 'a ready API server' })

it('CKS-13 Kubespray: no provider counts a dead member as healthy, although its API server stays ready', async () => {
  const { client, metrics, apiServer, killFirstMember } = await startLayout({ etcdMembers: 3 })
  await eventually(client()).toBe('c-1 c-2 c-3')

  await killFirstMember()

  await eventually(client()).toBe('c-2 c-3')
  await eventually(metrics).toBe('c-2 c-3')
  await untilReady(apiServer)
  expect(await healthyIn(apiServer)).toMatch(/does not use only its own etcd member/)
})

it('CKS-13 k3s, RKE2 and Talos: reads a closed API server, and an etcd with a separate HTTP port', async () => {
  const httpUrl = `http://127.0.0.1:${await freePort()}`
  const { client, metrics, apiServer, killFirstMember } = await startLayout({
    apiServerArgs: ['--anonymous-auth=false'],
    etcdArgs: [`--listen-client-http-urls=${httpUrl}`],
  })

  for (const plane of [client([httpUrl]), metrics, apiServer]) {
    await untilReady(plane)
    await eventually(plane).toBe('c-1')
  }
  await eventually(client()).toMatch(/serves only gRPC.*set etcd.provider to etcd-metrics/)

  await killFirstMember()
  await eventually(apiServer).toBe('')
  expect(await healthyIn(metrics)).toBe('')
})
