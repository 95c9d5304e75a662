import { onTestFinished } from 'vitest'
import { waitUntil } from '../wait.ts'
import { PODS } from './batch-pods.ts'
import type { RolloutBed } from './rollout-bed.ts'

/** Grants the role noderoll-start-first in the namespace `default`, until the test ends. */
export function allowStartFirst(bed: RolloutBed): Promise<void> {
  return grant(bed, 'noderoll-start-first', 'PATCH')
}

/** The same for `drain.onBlocked: force`. */
export function allowForce(bed: RolloutBed): Promise<void> {
  return grant(bed, 'noderoll-force', 'DELETE')
}

async function grant(bed: RolloutBed, name: string, method: string): Promise<void> {
  const apiGroup = 'rbac.authorization.k8s.io'
  const bindings = `/apis/${apiGroup}/v1/namespaces/default/rolebindings`
  const subjects = [{ apiGroup, kind: 'User', name: 'noderoll' }]
  await bed.kube.api.ok('POST', bindings, {
    metadata: { name },
    roleRef: { apiGroup, kind: 'ClusterRole', name },
    subjects,
  })
  onTestFinished(async () => {
    await bed.kube.api.call('DELETE', `${bindings}/${name}`)
  })
  const noderoll = bed.kube.apiOf('noderoll')
  await waitUntil(async () => (await noderoll.call(method, `${PODS}/missing`, {})).status === 404, {
    for: 'the role',
  })
  noderoll.close()
}
