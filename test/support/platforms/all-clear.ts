import { onTestFinished } from 'vitest'
import type { KubeObject } from '../../../simulation/kube-api.ts'
import { isReady, type PodObject } from '../../../simulation/kubelets/pod-object.ts'
import { sayEnd } from '../open-change/ends.ts'
import { cordon, labelNodes, patchNode } from '../rollout/batch-nodes.ts'
import { allowDrain, cordonedNodes, drainSpec } from '../rollout/drain-shell.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'
import { allowTestPod } from '../rollout/test-pod-role.ts'
import { waitUntil } from '../wait.ts'
import type { DefaultCluster } from './default-clusters.ts'

const [OLD, NEW] = [
  ['w-1', 'w-2'],
  ['w-3', 'w-4'],
]

export const ALL_CLEAR = { allClear: true, untested: [], cordoned: OLD }

/** Builds the cluster, and moves it from w-1 and w-2 to w-3 and w-4. */
export async function moveDefaultCluster(
  bed: RolloutBed,
  { poolLabels, objects, ofOldPool, mayLoseData = [], nodes, addPolicies }: DefaultCluster,
): Promise<object | string> {
  const labelsOf = (pool: string) => Object.fromEntries(poolLabels.map((key) => [key, pool]))
  await bed.startCluster({ workers: 4 })
  await Promise.all([bed.startWorker(), allowDrain(bed), allowTestPod(bed)])
  await labelNodes(bed, OLD, { ...labelsOf('old'), ...ofOldPool?.labels })
  await labelNodes(bed, NEW, labelsOf('new'))
  for (const node of nodes ? [...OLD, ...NEW] : []) {
    bed.cluster.kubelets.script(node, { devices: nodes?.devices ?? {} })
    await patchNode(bed, node, { metadata: { labels: nodes?.labels }, spec: { taints: nodes?.taints } })
  }
  await addPolicies?.(bed.kube.api)
  for (const node of NEW) await cordon(bed, node)
  for (const object of objects) await create(bed, object as unknown as KubeObject)
  const wanted = objects.reduce((sum, { spec }) => sum + (Object(spec).replicas ?? 0), 0)
  const areReady = async () => {
    const pods = await bed.kube.api.list<PodObject>('/api/v1/pods')
    const ofAgent = ({ metadata }: PodObject) => JSON.stringify(metadata).includes('"DaemonSet"')
    return pods.filter((pod) => !ofAgent(pod)).length === wanted && pods.every(isReady)
  }
  await waitUntil(areReady, { for: 'the add-ons' })
  for (const node of NEW) await patchNode(bed, node, { spec: { unschedulable: null } })
  const [selector, to] = ['old', 'new'].map((pool) => `${poolLabels[0]}=${pool}`)

  const spec = {
    ...drainSpec(bed, { selector, to, soak: '1s', ignore: ofOldPool?.ignore.slice() }),
    acceptDataLoss: { workloads: mayLoseData },
  }

  const end = await bed.endOf(await bed.start(spec))

  const { allClear, drain } = Object(end).result ?? {}
  // The role of a worker may not try the pods of other namespaces.
  const untested = (drain?.untested ?? []).filter((one: string) => !one.startsWith('no dry run'))
  return allClear ? { allClear, untested, cordoned: await cordonedNodes(bed) } : sayEnd(end)
}

async function create({ kube: { api } }: RolloutBed, object: KubeObject): Promise<void> {
  const { apiVersion, kind, metadata } = object
  const path = `${apiVersion === 'v1' ? '/api' : '/apis'}/${apiVersion}/namespaces/${metadata.namespace}/${kind?.toLowerCase()}s`
  await api.call('POST', '/api/v1/namespaces', { metadata: { name: metadata.namespace } })
  await api.ok('POST', path, object)
  onTestFinished(async () => void (await api.call('DELETE', `${path}/${metadata.name}`)))
}
