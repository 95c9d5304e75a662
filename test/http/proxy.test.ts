import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, it, onTestFinished, vi } from 'vitest'
import { proxyFromVariables } from '../../src/http/proxy-variables.ts'
import { cloudStackEnvironment } from '../../src/providers/cloudstack/environment.ts'
import { CloudStackMachines } from '../../src/providers/cloudstack/machines.ts'
import { openEtcdMetrics } from '../../src/providers/etcd/control-planes.ts'
import { KubernetesApi } from '../../src/providers/kubernetes/client/api.ts'
import { kubernetesCluster } from '../../src/providers/kubernetes/cluster.ts'
import { startCloudStack } from '../support/cloudstack/stand-in.ts'
import { deadline } from '../support/deadline.ts'
import { json, standIn, writeKubeconfig } from '../support/kubernetes/stand-in.ts'
import { clusterWith } from '../support/kubernetes/static-pods.ts'
import { tunnelProxy } from '../support/tunnel-proxy.ts'

afterEach(() => vi.unstubAllEnvs())

it.each([
  ['https://api.example', '', true],
  ['http://api.example', '', false],
  ['https://localhost:6443', '', false],
  ['https://api.example', '*', false],
  ['https://api.example', 'other, EXAMPLE', false],
  ['https://api.example', '*.example', false],
  ['https://api.example', '.api.example', true],
  ['https://api.example', 'pi.example', true],
  ['https://api.example', 'api.example:443', false],
  ['https://api.example', 'api.example:6443', true],
  ['https://192.0.2.7', '192.0.2.0/24', false],
  ['https://192.0.2.7', '192.0.2.0/30,2.7,192.0.2.0/99,fd00::/8', true],
  ['https://[fd00::1]', 'fd00::/8', false],
  ['https://[fd00::1]', 'fd00:0::1', false],
  ['https://[fd00::1]:6443', '[fd00::1]:6443', false],
])('%s with NO_PROXY=%s uses HTTPS_PROXY: %s', (url, NO_PROXY, isUsed) => {
  expect(proxyFromVariables(new URL(url), { https_proxy: 'proxy:3128', NO_PROXY })).toBe(
    isUsed ? 'http://proxy:3128' : null,
  )
})

it('reaches CloudStack through a proxy with a password', async () => {
  const { cloud, cloudStack } = await startCloudStack()
  onTestFinished(() => cloudStack.close())
  cloud.addMachine({ cluster: 'blue', name: 'w-1', type: 'worker' })
  const proxy = await tunnelProxy()
  vi.stubEnv('HTTP_PROXY', `http://me:p%40ss@${proxy.host}`)
  const url = cloudStack.url.replace('127.0.0.1', 'cloud.test')
  const environment = { ...cloudStackEnvironment(cloudStack.environment), url }

  expect(
    (await new CloudStackMachines({ cluster: 'blue' }, environment, clusterWith()).list(deadline())).machines,
  ).toHaveLength(1)
  expect(proxy.requests[0]).toContain(`Basic ${btoa('me:p@ss')}`)
})

async function clusterBehind(proxyUrl: string, server: string) {
  const folder = await mkdtemp(join(tmpdir(), 'noderoll-proxy-'))
  const api = new KubernetesApi(await writeKubeconfig(folder, { server, cluster: { 'proxy-url': proxyUrl } }))
  onTestFinished(() => api.close().then(() => rm(folder, { recursive: true })))
  return kubernetesCluster(api)
}

it('reaches etcd through the proxy of the kubeconfig', async () => {
  const member = await standIn((_, outgoing) => json(outgoing, { health: 'true' }))
  onTestFinished(() => member.stop())
  const cluster = await clusterBehind(`socks5://${(await tunnelProxy()).host}`, member.url)
  const members = [`cp1=${member.url.replace('127.0.0.1', 'etcd.test')}`]

  const view = await openEtcdMetrics({ options: { members } }, cluster).members(deadline())

  expect(view).toMatchObject({ members: [{ health: 'healthy' }] })
})

it('names a proxy that opens no connection, but not its password', async () => {
  const server = await standIn((_, outgoing) => outgoing.end())
  onTestFinished(() => server.stop())
  const cluster = await clusterBehind(server.url.replace('//', '//me:secret@'), server.url)

  const read = cluster.identity(deadline())

  await expect(read).rejects.toThrow(/the proxy 127\S+ opened no connection/)
  await expect(read).rejects.not.toThrow('secret')
})

it('uses no proxy for the cluster in which the worker runs', () => {
  vi.stubEnv('HTTPS_PROXY', 'http://proxy.test')
  vi.stubEnv('KUBERNETES_SERVICE_HOST', '192.0.2.1')
  vi.stubEnv('KUBERNETES_SERVICE_PORT', '443')
  const api = new KubernetesApi({ kind: 'inCluster', endpoints: [], namespace: 'kube-system' })

  expect(api.proxyTo('https://192.0.2.1')).toBeNull()
})
