import { randomUUID } from 'node:crypto'
import type { ControlPlane } from '../test/support/kubernetes/control-plane.ts'

/** By default, etcd accepts 128 operations and 1.5 MiB in one transaction. */
const OBJECTS_PER_REQUEST = 50

export interface NewObject {
  readonly metadata: { readonly name: string; readonly [field: string]: unknown }
  readonly spec: object
  readonly status: object
}

/**
 * Writes objects of one kind with their status directly to etcd, below `/registry/<key>`. This is much faster than two
 * requests to the API server for each object. The API server validates the first object, and provides the common fields.
 */
export async function storeInEtcd(
  kube: ControlPlane,
  path: string,
  key: string,
  objects: readonly NewObject[],
): Promise<void> {
  const model = await kube.api.ok('POST', `${path}?dryRun=All`, objects[0])
  for (let at = 0; at < objects.length; at += OBJECTS_PER_REQUEST) {
    const success = objects.slice(at, at + OBJECTS_PER_REQUEST).map((object) => {
      const metadata = { ...model.metadata, uid: randomUUID(), ...object.metadata }
      const value = JSON.stringify({ ...model, ...object, metadata })
      return { requestPut: { key: btoa(`/registry/${key}/${metadata.name}`), value: btoa(value) } }
    })
    const answer = await fetch(`${kube.access.etcdUrls?.[0]}/v3/kv/txn`, {
      method: 'POST',
      body: JSON.stringify({ success }),
    })
    const text = await answer.text()
    if (!answer.ok) throw new Error(`etcd refused to store ${key}: ${text}`)
  }
}
