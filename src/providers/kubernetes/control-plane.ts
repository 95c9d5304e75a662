import { z } from 'zod'
import type { Health } from '../../core/model/etcd.ts'
import { type ControlPlanePod, RECENT_SECONDS, type Readyz } from '../../ports/cluster.ts'
import { PortError } from '../../ports/errors.ts'
import type { KubernetesApi } from './client/api.ts'
import { list, METADATA, objectIn, understood } from './client/objects.ts'
import type { NodeCache } from './nodes/node-cache.ts'

const READYZ = '/readyz/etcd'

/** Checks whether an API server can reach its etcd. */
export async function etcdReady(api: KubernetesApi, signal: AbortSignal): Promise<Health> {
  try {
    const { code, server } = await api.call({ doing: `read ${READYZ}`, path: READYZ }, signal)
    if (code === 200) return { kind: 'ok' }
    // Status 500 means that the etcd check failed. Any other error, such as 403, does not show whether etcd is ready.
    return { kind: code === 500 ? 'notOk' : 'unknown', why: `${server}${READYZ} returned ${code}` }
  } catch (error) {
    if (error instanceof PortError) return { kind: 'unknown', why: error.message }
    throw error
  }
}

export async function readyzAt(api: KubernetesApi, server: string, signal: AbortSignal): Promise<Readyz> {
  const { code, text } = await api.callAt(server, { doing: 'read /readyz', path: '/readyz?verbose' }, signal)
  return { status: code, text }
}

/** Returns null if the cluster hides its version. By default, every user may read it. */
export async function serverVersion(api: KubernetesApi, signal: AbortSignal): Promise<string | null> {
  const doing = 'read the version of Kubernetes'
  const answer = await api.call({ doing, path: '/version' }, signal)
  return answer.code === 403 ? null : objectIn(answer, z.object({ gitVersion: z.string() }), doing).gitVersion
}

const CONTAINER = z.object({ command: z.array(z.string()).nullish(), args: z.array(z.string()).nullish() })
const STATIC_POD = z.object({
  metadata: METADATA,
  spec: z.object({ nodeName: z.string().nullish(), containers: z.array(CONTAINER) }),
})

const DOING = 'list the static pods of the control plane'

/**
 * Lists the static pods on control-plane and etcd nodes. Ignores other nodes, because a compromised worker could create
 * a pod that looks like a healthy etcd member. A kubelet cannot give its own Node these roles (NodeRestriction).
 */
export async function controlPlanePods(
  api: KubernetesApi,
  nodes: NodeCache,
  signal: AbortSignal,
): Promise<ControlPlanePod[]> {
  const pods = await listStaticPods(api, signal)
  const names = [...new Set(pods.map(({ node }) => node))]
  const records = await Promise.all(names.map((name) => nodes.one(name, signal)))
  return pods.filter(({ name, node }) => {
    const record = records[names.indexOf(node)]
    if (record) return record.controlPlane || record.etcdRole
    throw new PortError('unreachable', `could not ${DOING}: node ${node} of pod ${name} does not exist`)
  })
}

/** Returns a reader of the same pods that is cheap enough for each step. It leaves out those of deleted Nodes. */
export function recentControlPlanePods(
  api: KubernetesApi,
  nodes: NodeCache,
): (signal: AbortSignal) => Promise<ControlPlanePod[]> {
  let kept = { pods: [] as ControlPlanePod[], nodes: '', atMs: Number.NEGATIVE_INFINITY }
  return async (signal) => {
    const trusted = (await nodes.known(signal)).filter(({ controlPlane, etcdRole }) => controlPlane || etcdRole)
    if (trusted.length === 0) return []
    const now = { nodes: trusted.map(({ uid }) => uid).join(), atMs: performance.now() }
    if (now.nodes !== kept.nodes || now.atMs - kept.atMs > RECENT_SECONDS * 1000)
      kept = { ...now, pods: await listStaticPods(api, signal) }
    return kept.pods.filter(({ node }) => trusted.some(({ name }) => name === node))
  }
}

async function listStaticPods(api: KubernetesApi, signal: AbortSignal): Promise<ControlPlanePod[]> {
  const path = '/api/v1/namespaces/kube-system/pods'
  const query = { labelSelector: 'tier=control-plane' }
  return (await list(api, { doing: DOING, path, query }, controlPlanePod, signal)).items.flat()
}

/** Returns a list with this pod, or an empty list if the pod is not the mirror pod of a static pod. */
export function controlPlanePod(item: unknown): ControlPlanePod[] {
  const { metadata, spec } = understood(item, STATIC_POD, DOING)
  const { name, labels, annotations } = metadata
  const component = labels?.component
  const isMirror = 'kubernetes.io/config.mirror' in (annotations ?? {})
  if (component === undefined || !spec.nodeName || !isMirror) return []
  const command = spec.containers.flatMap((one) => [...(one.command ?? []), ...(one.args ?? [])])
  return [{ name, node: spec.nodeName, component, annotations: annotations ?? {}, command }]
}
