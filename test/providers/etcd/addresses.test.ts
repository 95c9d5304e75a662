import { readFile } from 'node:fs/promises'
import { describe, expect, it } from 'vitest'
import type { ControlPlanePod } from '../../../src/ports/cluster.ts'
import { PortError } from '../../../src/ports/errors.ts'
import { addressesOf, apiServerUrl, clientUrl, metricsUrl, type Pods } from '../../../src/providers/etcd/addresses.ts'
import { openEtcd } from '../../../src/providers/etcd/control-planes.ts'
import { controlPlanePod } from '../../../src/providers/kubernetes/control-plane.ts'
import { deadline } from '../../support/deadline.ts'
import { clusterWith } from '../../support/kubernetes/static-pods.ts'

const QUIET = deadline()
const CLIENTS = { 'kubeadm.kubernetes.io/etcd.advertise-client-urls': 'https://10.0.0.1:2379' }

function aPod(changes: Partial<ControlPlanePod> = {}): ControlPlanePod {
  return {
    name: 'etcd-cp-1',
    node: 'cp-1',
    component: 'etcd',
    annotations: {},
    command: ['etcd'],
    ...changes,
  }
}

function withPods(...pods: ControlPlanePod[]) {
  return clusterWith(pods)
}

const memberPods = (pods: Pods) => addressesOf(undefined, pods, 'etcd', clientUrl)
const metricsPods = (pods: Pods) => addressesOf(undefined, pods, 'etcd', metricsUrl)
const apiServerPods = (pods: Pods) => addressesOf(undefined, pods, 'kube-apiserver', apiServerUrl)

describe('control-plane addresses from static pods', () => {
  it.each([
    ['the annotation of kubeadm', { annotations: CLIENTS }, 'https://10.0.0.1:2379'],
    [
      'the first address in the annotation',
      {
        annotations: {
          ...CLIENTS,
          'kubeadm.kubernetes.io/etcd.advertise-client-urls': 'https://10.0.0.1:2379/,https://10.0.0.2:2379',
        },
      },
      'https://10.0.0.1:2379',
    ],
    [
      'a command-line argument if there is no annotation',
      { command: ['etcd', '--advertise-client-urls=https://10.0.0.9:2379'] },
      'https://10.0.0.9:2379',
    ],
  ])('CKS-13 are read from %s', async (_, pod, url) => {
    expect(await memberPods(withPods(aPod(pod)))(QUIET)).toEqual([{ name: 'cp-1', url }])
  })

  it.each([
    ['the IP address of its node', 'http://127.0.0.1:2381,http://10.0.0.1:2381', 'http://10.0.0.1:2381'],
    ['all IPv4 addresses, with the host of the client URL', 'http://0.0.0.0:2381', 'http://10.0.0.1:2381'],
    ['all IPv6 addresses, with the host of the client URL', 'http://[::]:2381', 'http://10.0.0.1:2381'],
  ])('CKS-13 include the metrics URL if etcd serves its metrics at %s', async (_, served, url) => {
    const pod = aPod({ annotations: CLIENTS, command: ['etcd', `--listen-metrics-urls=${served}`] })

    expect(await metricsPods(withPods(pod))(QUIET)).toEqual([{ name: 'cp-1', url }])
  })

  it.each(['http://127.0.0.1:2381', 'http://localhost:2381', 'http://[::1]:2381', 'nonsense', ''])(
    'CKS-13 are unknown if etcd serves metrics only to its own node (%j), and the error names listen-metrics-urls',
    async (served) => {
      const pod = aPod({ annotations: CLIENTS, command: ['etcd', `--listen-metrics-urls=${served}`] })

      await expect(metricsPods(withPods(pod))(QUIET)).rejects.toThrow(
        'static pod etcd-cp-1 serves its metrics only to its own node; in the arguments of etcd, add an address to listen-metrics-urls that the noderoll worker can reach',
      )
    },
  )

  it('CKS-13 are all unknown if one pod has no client URL, because the quorum check needs every member', async () => {
    const pods = withPods(aPod({ annotations: CLIENTS }), aPod({ name: 'etcd-cp-2', node: 'cp-2' }))

    await expect(memberPods(pods)(QUIET)).rejects.toThrow(
      'static pod etcd-cp-2 contains no valid address; list its address in etcd.members',
    )
  })

  it('CKS-13 are unknown if there are no static pods of etcd, or if the pods cannot be read', async () => {
    const away = {
      ...clusterWith(),
      controlPlanePods: () => Promise.reject(new PortError('unreachable', 'the API server does not answer')),
    }

    expect(await openEtcd({ options: {} }, withPods()).members(QUIET)).toEqual({
      kind: 'unknown',
      why: 'no control-plane or etcd node has a static pod of etcd in kube-system; list the addresses in etcd.members',
      hasAdvice: true,
    })
    expect(await openEtcd({ options: {} }, away).members(QUIET)).toEqual({
      kind: 'unknown',
      why: 'the API server does not answer',
    })
  })

  it('CKS-18 include the API server address of a real kubeadm cluster', async () => {
    const file = new URL('../../fixtures/real-objects/kubeadm-kind-pods.json', import.meta.url)
    const { items } = JSON.parse(await readFile(file, 'utf8')) as { items: unknown[] }
    const real = withPods(...items.flatMap(controlPlanePod))

    expect(await memberPods(real)(QUIET)).toEqual([{ name: 'kind-control-plane', url: 'https://10.151.0.4:2379' }])
    expect(await apiServerPods(real)(QUIET)).toEqual([{ name: 'kind-control-plane', url: 'https://10.151.0.4:6443' }])
    await expect(metricsPods(real)(QUIET)).rejects.toThrow('etcd-kind-control-plane')
  })
})
