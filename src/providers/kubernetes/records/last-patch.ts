import { z } from 'zod'
import type { KubernetesApi } from '../client/api.ts'
import { objectPath } from '../client/call.ts'
import { find, objectIn } from '../client/objects.ts'
import { STORED_METADATA } from './stored-object.ts'

const NAME = 'noderoll-last-patch'
const VERSION = 'coordination.k8s.io/v1'
const LEASE = z.object({ metadata: STORED_METADATA })

/** Stores the time in a Lease, because kube-state-metrics exports `renewTime` without any configuration. */
export async function writeLastPatch(
  api: KubernetesApi,
  namespace: string,
  atMs: number,
  signal: AbortSignal,
): Promise<void> {
  const doing = `write the Lease ${namespace}/${NAME}`
  const path = objectPath(`/apis/${VERSION}`, 'leases', namespace, NAME)
  const found = await find(api, { doing, path }, LEASE, signal)
  const metadata = found?.metadata ?? { name: NAME, namespace, labels: { 'app.kubernetes.io/managed-by': 'noderoll' } }
  // The API server demands six decimal places.
  const spec = { renewTime: new Date(atMs).toISOString().replace('Z', '000Z') }
  const body = { apiVersion: VERSION, kind: 'Lease', metadata, spec }
  objectIn(await api.call({ doing, method: 'PUT', path, body }, signal), LEASE, doing)
}
