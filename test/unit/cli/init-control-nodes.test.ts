import { hostname } from 'node:os'
import { expect, it } from 'vitest'
import type { NodeRecord } from '../../../src/core/model/node.ts'
import { openQuestions, otherEndpoints } from '../../../src/local/init/control-nodes.ts'
import { guessEtcdSection } from '../../../src/local/init/etcd-section.ts'
import { withReachableAddresses } from '../../../src/local/init/reachable-addresses.ts'
import { aNode } from '../../support/builders.ts'
import { deadline } from '../../support/deadline.ts'
import { apiServerPod, clusterWith } from '../../support/kubernetes/static-pods.ts'

const NUMBERS = [1, 2, 3]
const K3S = { kubeletVersion: 'v1.34.3+k3s1', etcdRole: true }
const RKE2 = { kubeletVersion: 'v1.34.3+rke2r1', etcdRole: true }
const LOCAL = '--etcd-servers=https://127.0.0.1:2379'
const SHARED = '--etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379'

const nodes = (more: Partial<NodeRecord> = {}) =>
  NUMBERS.map((n) => aNode(`c-${n}`, { controlPlane: true, addresses: [`10.0.0.${n}`], ...more }))
const pods = (...args: string[]) => NUMBERS.map((n) => apiServerPod(`c-${n}`, ...args))
const ofKubeadm = (arg: string) =>
  pods(arg).map((pod, at) => ({
    ...pod,
    annotations: { 'kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint': `10.0.0.${at + 1}:6443` },
  }))
const listed = (port = 6443) => ({ apiServers: NUMBERS.map((n) => `c-${n}=https://10.0.0.${n}:${port}`) })

it.each([
  ['kubeadm', nodes(), ofKubeadm(LOCAL), {}],
  ['Kubespray', nodes(), ofKubeadm(SHARED), { provider: 'ssh' }],
  ['k3s', nodes(K3S), [], { ...listed(), localMembers: true }],
  ['k3s with SQL', nodes({ ...K3S, etcdRole: false }), [], listed()],
  ['k3s with an etcd node', [...nodes(K3S), aNode('e-1', K3S)], [], { provider: 'ssh' }],
  [
    'k3s with IPv6',
    nodes({ ...K3S, addresses: ['fd00::1'] }).slice(0, 1),
    [],
    { apiServers: ['c-1=https://[fd00::1]:6443'], localMembers: true },
  ],
  ['RKE2', nodes(RKE2), pods(LOCAL), listed()],
  ['RKE2 with SQL', nodes({ ...RKE2, etcdRole: false }), pods('--etcd-servers=unix://kine.sock'), listed()],
  ['static pods with another port', nodes(), pods(LOCAL, '--secure-port=8443'), listed(8443)],
  ['an unknown distribution', nodes(), [], { ...listed(), needsConfirmation: true }],
])('init writes the section etcd for %s', (_, all, staticPods, expected) => {
  const { provider, options, needsConfirmation } = guessEtcdSection(all, staticPods)

  expect({ provider, needsConfirmation, ...options }).toEqual({
    provider: 'etcd-api-server',
    needsConfirmation: false,
    ...expected,
  })
})

it('init tells a user on a node to run noderoll elsewhere', async () => {
  const all = [...nodes(), aNode(hostname().toLowerCase(), { controlPlane: true })]
  const [message] = await openQuestions(guessEtcdSection(all, ofKubeadm(SHARED)), all, clusterWith(), deadline())

  expect(message).toContain('run it outside the cluster')
})

it('init asks for the login if it must ask etcd over SSH', async () => {
  const etcd = guessEtcdSection(nodes(), ofKubeadm(SHARED))

  expect(await openQuestions(etcd, nodes(), clusterWith(), deadline())).toEqual([expect.stringContaining('etcd.user')])
})

it.each([
  ['https://10.0.0.1:6443', ['https://10.0.0.2:6443']],
  ['https://c-2.example.com:6443', ['https://10.0.0.1:6443']],
  ['https://balancer.example.com:6443', []],
])('init adds only proven endpoints to a kubeconfig for %s', async (server, endpoints) => {
  const readyzAt = async (url: string) =>
    url.includes('10.0.0.3') ? Promise.reject(new Error('another CA')) : { status: 200, text: 'ok' }

  expect(await otherEndpoints(guessEtcdSection(nodes(K3S), []), server, { readyzAt }, deadline())).toEqual(endpoints)
})

const withPublic = nodes().map((node, at) => {
  const externalAddresses = [`2001:db8::${at + 1}`, `203.0.113.${at + 1}`]
  return { ...node, externalAddresses, addresses: [`10.0.0.${at + 1}`, node.name, ...externalAddresses] }
})
const reachedAt = (address: string | null) =>
  withReachableAddresses(withPublic, 'https://api.example.com', async () =>
    address === null ? Promise.reject(new Error('ENOTFOUND')) : { address },
  )

it.each([
  ['the public address of a node', '203.0.113.1', '203.0.113.2'],
  ['its IPv6 address', '2001:db8::1', '[2001:db8::2]'],
  ['a public load balancer', '198.51.100.7', '203.0.113.2'],
  ['the private address of a node', '10.0.0.1', null],
  ['a private load balancer', '10.0.0.200', null],
  ['a tunnel', '127.0.0.1', null],
  ['a name that only a proxy knows', null, null],
])('init lists other addresses only if it needs them, for a kubeconfig with %s', async (_, used, listed) => {
  const reachable = await reachedAt(used)
  const optionsFor = (servers: string) => guessEtcdSection(reachable, ofKubeadm(servers), withPublic).options

  expect([optionsFor(LOCAL).apiServers?.[1], optionsFor(SHARED).hosts?.[1]]).toEqual(
    listed ? [`c-2=https://${listed}:6443`, `c-2=${listed}`] : [undefined, undefined],
  )
})
