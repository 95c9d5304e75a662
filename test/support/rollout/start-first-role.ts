import { onTestFinished } from 'vitest'
import { waitUntil } from '../wait.js'
import { PODS } from './batch-pods.js'
import type { RolloutBed } from './rollout-bed.js'

/** Grants the role noderoll-start-first in the namespace `default`, until the test ends. */
export async function allowStartFirst(bed: RolloutBed): Promise<void> {
  const apiGroup = 'rbac.authorization.k8s.io'
  const bindings = `/apis/${apiGroup}/v1/namespaces/default/rolebindings`
  const name = 'noderoll-start-first'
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
  await waitUntil(async () => (await noderoll.call('PATCH', `${PODS}/missing`, {})).status === 404, {
    for: 'the role',
  })
  noderoll.close()
}
