import { MockActivityEnvironment } from '@temporalio/testing'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { KubeApi } from '../../simulation/kube-api.ts'
import { takeLease } from '../../src/activities/lease/take-lease.ts'
import { release } from '../../src/activities/release/release.ts'
import { attemptAnnotation, MARK_KEYS } from '../../src/core/marks/marks.ts'
import { EXCLUDE_FROM_LOAD_BALANCERS as EXCLUDE } from '../../src/core/model/node.ts'
import type { Target } from '../../src/core/model/spec.ts'
import type { Cluster } from '../../src/ports/cluster.ts'
import type { World } from '../../src/ports/connections.ts'
import type { Machines } from '../../src/ports/machines.ts'
import { httpEndpoints } from '../../src/providers/endpoints/endpoints.ts'
import { KubernetesApi } from '../../src/providers/kubernetes/client/api.ts'
import { kubernetesCluster } from '../../src/providers/kubernetes/cluster.ts'
import { kubernetesRecords } from '../../src/providers/kubernetes/records/records.ts'
import { aMachine, anAttempt } from '../support/builders.ts'
import { grantNoderoll, NODES, patient } from '../support/kubernetes/bed.ts'
import { type ControlPlane, startControlPlane } from '../support/kubernetes/control-plane.ts'
import { EXECUTIONS } from '../support/rollout/drain-bed.ts'

const ROLE = 'node-role.kubernetes.io/control-plane'
/** The admission plugin NodeRestriction prevents a kubelet from setting these labels on its node. */
const FORBIDDEN = { 'node-restriction.kubernetes.io/pci': 'true', [ROLE]: '' }
const STATIC_PODS = '/api/v1/namespaces/kube-system/pods'

describe('a compromised kubelet, on an API server with NodeRestriction', () => {
  let plane: ControlPlane
  let api: KubernetesApi
  let cluster: ReturnType<typeof kubernetesCluster>
  let world: World
  const kubelets: Record<string, KubeApi> = {}

  beforeAll(async () => {
    plane = await startControlPlane({
      ...{ controllerManager: false, scheduler: false },
      users: ['noderoll', ...['w-1', 'c-1'].map((name) => ({ name: `system:node:${name}`, groups: ['system:nodes'] }))],
      apiServerArgs: ['--enable-admission-plugins=NodeRestriction'],
    })
    await grantNoderoll(plane)
    const path = await plane.kubeconfigFile('noderoll')
    const access = {
      kind: 'kubeconfig',
      path,
      context: null,
      endpoints: [],
      namespace: 'kube-system',
    } as const
    api = new KubernetesApi(access)
    cluster = kubernetesCluster(api)
    for (const name of ['w-1', 'c-1']) {
      kubelets[name] = plane.apiOf(`system:node:${name}`)
      await join(name)
    }
    await plane.api.ok('PATCH', `${NODES}/c-1`, { metadata: { labels: { [ROLE]: '' } } })
    world = worldOf(cluster, kubernetesRecords(api, 'kube-system'))
  })
  afterAll(async () => {
    cluster?.close()
    await api?.close()
    for (const kubelet of Object.values(kubelets)) kubelet.close()
    await plane?.stop()
  })

  const kubeletOf = (name: string) => kubelets[name] as KubeApi

  /** Registers a node and reports it as ready, as a kubelet does. */
  async function join(name: string): Promise<void> {
    const { body } = await kubeletOf(name).call('POST', NODES, { metadata: { name } })
    await kubeletOf(name).ok('PATCH', `${NODES}/${name}/status`, {
      status: {
        nodeInfo: { ...body.status.nodeInfo, bootID: `boot-of-${name}` },
        conditions: [{ type: 'Ready', status: 'True' }],
      },
    })
  }

  async function labelsOf(name: string): Promise<Record<string, string>> {
    return (await plane.api.ok('GET', `${NODES}/${name}`)).metadata.labels ?? {}
  }

  it('CKS-21 cannot use a forged annotation to make noderoll set labels that NodeRestriction forbids', async () => {
    const kubelet = kubeletOf('w-1')
    const refused = await kubelet.call('PATCH', `${NODES}/w-1`, { metadata: { labels: FORBIDDEN } })
    const added = { labels: { ...FORBIDDEN, [EXCLUDE]: 'no label value!' }, annotations: { 'a/b': 'c' } }
    const mark = attemptAnnotation(anAttempt({ bootId: 'boot-of-w-1', added }))
    await kubelet.ok('PATCH', `${NODES}/w-1`, {
      metadata: { labels: { [EXCLUDE]: '' }, annotations: { [MARK_KEYS.attempt]: mark } },
    })

    const released = await releaseAll(world)

    expect(refused.status).toBe(403)
    expect(released).toMatchObject({ givenBack: ['w-1'] })
    expect(await labelsOf('w-1')).toEqual({})
    const { annotations } = (await plane.api.ok('GET', `${NODES}/w-1`)).metadata
    expect(annotations ?? {}).toEqual({})
  })

  it('CKS-13 cannot forge an etcd member: noderoll ignores static pods on worker nodes', async () => {
    for (const name of ['w-1', 'c-1']) {
      const { uid } = (await plane.api.ok('GET', `${NODES}/${name}`)).metadata
      await kubeletOf(name).ok('POST', STATIC_PODS, mirrorPod(name, uid ?? ''))
    }

    const pods = await cluster.controlPlanePods(patient())

    expect(pods.map(({ name }) => name)).toEqual(['etcd-c-1'])
  })

  it('can uncordon its own node, but cannot taint or delete it, change its provider id, or cordon another node', async () => {
    const cordon = { spec: { unschedulable: true } }
    const own = `${NODES}/w-1`
    await plane.api.ok('PATCH', own, cordon)
    const machine = (providerID: string) => kubeletOf('w-1').call('PATCH', own, { spec: { providerID } })

    const answers = [
      await kubeletOf('w-1').call('PATCH', own, { spec: { unschedulable: null } }),
      await kubeletOf('w-1').call('PATCH', own, { spec: { taints: [{ key: 'a', effect: 'NoSchedule' }] } }),
      await machine('cloud://machine-1'),
      await machine('cloud://machine-2'),
      await kubeletOf('w-1').call('PATCH', `${NODES}/c-1`, cordon),
      await kubeletOf('w-1').call('DELETE', own),
    ]

    // The API server accepts `cloud://machine-1`, because the Node has no provider id yet. It refuses the change to
    // `cloud://machine-2`.
    expect(answers.map(({ status }) => status)).toEqual([200, 403, 200, 422, 403, 403])
  })

  it('CKS-13 cannot hide a missing Node: noderoll reports an error if the Node of a static pod does not exist', async () => {
    await plane.api.ok('DELETE', `${NODES}/c-1`)

    await expect(cluster.controlPlanePods(patient())).rejects.toThrow('node c-1 of pod etcd-c-1 does not exist')
  })
})

function mirrorPod(node: string, uid: string) {
  return {
    metadata: {
      name: `etcd-${node}`,
      labels: { component: 'etcd', tier: 'control-plane' },
      annotations: { 'kubernetes.io/config.mirror': 'x' },
      ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name: node, uid, controller: true }],
    },
    spec: { nodeName: node, containers: [{ name: 'c', image: 'i' }] },
  }
}

/** Returns the worker's dependencies: the real cluster, and a fake cloud with two running machines. */
function worldOf(cluster: Cluster, records: ReturnType<typeof kubernetesRecords>): World {
  const running = ['w-1', 'c-1'].map((name) => aMachine(name, { providerId: null }))
  const machines = {
    list: async () => ({ machines: running, groups: [] }),
    get: async (id) => running.find((machine) => machine.id === id) ?? null,
  } satisfies Partial<Machines> as unknown as Machines
  return {
    executions: EXECUTIONS,
    endpoints: httpEndpoints(),
    checkTarget: () => [],
    checkGateResources: () => [],
    checkTask: () => [],
    readTask: () => Promise.reject(new Error('this test has no task')),
    connect: async () => ({ cluster, records, objects: { test: async () => [] }, machines, controlPlane: null }),
  }
}

async function releaseAll(world: World): Promise<unknown> {
  const input = {
    target: { cluster: 'prod', machines: { provider: 'simulated' } } as Target,
    rollout: { workflowId: 'release', firstRunId: 'first' },
    ...{ takeOver: null, outcome: null },
  }
  await new MockActivityEnvironment().run(takeLease(world), input, { seconds: 600 })
  return await new MockActivityEnvironment().run(release(world), input, { seconds: 600 })
}
