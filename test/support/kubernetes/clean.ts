import { readFile } from 'node:fs/promises'
import { parseAllDocuments } from 'yaml'
import type { KubeApi, KubeObject } from '../../../simulation/kube-api.ts'
import { waitUntil } from '../wait.ts'
import type { ControlPlaneClient } from './control-plane.ts'

/**
 * The resources to delete, in this order. Webhooks and policies come first, because they can reject requests.
 * Workloads come before pods, because their controllers would create the deleted pods again.
 */
const RESOURCES = [
  'admissionregistration.k8s.io/v1/validatingwebhookconfigurations',
  'admissionregistration.k8s.io/v1/mutatingwebhookconfigurations',
  'admissionregistration.k8s.io/v1/validatingadmissionpolicybindings',
  'admissionregistration.k8s.io/v1/validatingadmissionpolicies',
  'batch/v1/cronjobs',
  'batch/v1/jobs',
  'apps/v1/deployments',
  'apps/v1/statefulsets',
  'apps/v1/daemonsets',
  'apps/v1/replicasets',
  'v1/replicationcontrollers',
  'v1/nodes',
  'policy/v1/poddisruptionbudgets',
  'v1/pods',
  'v1/persistentvolumeclaims',
  'v1/persistentvolumes',
  'storage.k8s.io/v1/volumeattachments',
  'storage.k8s.io/v1/csinodes',
]

/** The resources whose controllers create pods. */
const WORKLOADS = RESOURCES.filter((resource) => /^(batch|apps)\/|replicationcontrollers$/.test(resource))

const EVENTS = '/api/v1/namespaces/default/events'

/** The API paths of the objects in deploy/records.yaml. */
const RECORDS: Readonly<Record<string, string>> = {
  ConfigMap: '/api/v1/namespaces/kube-system/configmaps',
  Lease: '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases',
}
const RECORDS_FILE = new URL('../../../deploy/records.yaml', import.meta.url)

/**
 * Deletes everything that tests create in a cluster, and resets noderoll's ConfigMap and Lease. Kubernetes deletes the
 * test namespaces later, in the background.
 */
export async function cleanCluster(kube: ControlPlaneClient): Promise<void> {
  const { api } = kube
  await Promise.all([
    emptyRecords(api),
    api.ok('DELETE', '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases'),
    api.ok('DELETE', EVENTS),
    deleteTestNamespaces(api),
  ])
  // The number of consecutive checks that must find an empty cluster. Deleted workloads need a second check, because
  // their controllers can still create pods.
  let looks = 1
  // Resources that had objects. List them again, because the API server's cache may still contain deleted objects.
  const deleted = new Set<string>()
  await waitUntil(
    async () => {
      for (let empty = 0; empty < looks; empty++) {
        const stored = await kube.storedTypes(RESOURCES)
        const found = await deleteAll(
          kube,
          RESOURCES.filter((resource) => deleted.has(resource) || stored.includes(resource)),
        )
        for (const resource of found) deleted.add(resource)
        if (found.some((resource) => WORKLOADS.includes(resource))) looks = 2
        if (found.length > 0) return false
      }
      return true
    },
    { for: 'an empty cluster', timeoutMs: 60_000 },
  )
  // Delete the events again, because a worker may have written new ones during the cleanup.
  await api.ok('DELETE', EVENTS)
}

/** Replaces noderoll's ConfigMap and Lease with the ones in deploy/records.yaml, without any data. */
export async function emptyRecords(api: KubeApi): Promise<void> {
  await deleteRecords(api)
  for (const object of parseAllDocuments(await readFile(RECORDS_FILE, 'utf8')).map((one) => one.toJS())) {
    await api.ok('POST', RECORDS[object.kind] ?? '', { ...object, data: undefined })
  }
}

/** Deletes noderoll's ConfigMap and Lease. */
export async function deleteRecords(api: KubeApi): Promise<void> {
  await Promise.all(Object.values(RECORDS).map((path) => api.call('DELETE', `${path}/noderoll`)))
}

async function deleteTestNamespaces(api: KubeApi): Promise<void> {
  const namespaces = await api.list('/api/v1/namespaces?labelSelector=noderoll.test%3D1')
  await Promise.all(
    namespaces
      .filter(({ metadata }) => !metadata.deletionTimestamp)
      .map(({ metadata }) => api.call('DELETE', `/api/v1/namespaces/${metadata.name}`)),
  )
}

/** Deletes all objects of these resources. Returns the resources that still had objects. */
async function deleteAll({ api }: ControlPlaneClient, resources: readonly string[]): Promise<string[]> {
  const found = await Promise.all(
    resources.map(async (resource) => ({
      resource,
      objects: await api.list(pathOf(resource)),
    })),
  )
  const full = found.filter(({ objects }) => objects.length > 0)
  for (const { resource, objects } of full) {
    const held = objects.filter(({ metadata }) => metadata.finalizers?.length)
    await Promise.all(held.map((object) => releaseObject(api, resource, object)))
    const namespaces = new Set(objects.map(({ metadata }) => metadata.namespace))
    await Promise.all(
      [...namespaces].map((namespace) =>
        api.call('DELETE', pathOf(resource, namespace), {
          kind: 'DeleteOptions',
          apiVersion: 'v1',
          gracePeriodSeconds: 0,
          propagationPolicy: 'Background',
        }),
      ),
    )
  }
  return full.map(({ resource }) => resource)
}

async function releaseObject(api: KubeApi, resource: string, { metadata }: KubeObject): Promise<void> {
  const path = `${pathOf(resource, metadata.namespace)}/${metadata.name}`
  await api.call('PATCH', path, { metadata: { finalizers: null } })
}

function pathOf(resource: string, namespace?: string): string {
  const words = resource.split('/')
  const name = words.pop()
  const group = words.length === 1 ? '/api/v1' : `/apis/${words.join('/')}`
  return namespace === undefined ? `${group}/${name}` : `${group}/namespaces/${namespace}/${name}`
}
