import { readFileSync } from 'node:fs'
import { onTestFinished } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { waitUntil } from '../wait.ts'
import type { RolloutBed } from './rollout-bed.ts'

const RBAC = '/apis/rbac.authorization.k8s.io/v1/namespaces/noderoll-test'

/** Applies deploy/test-pod.yaml for the worker of the tests. Its binding ends with the test. */
export async function allowTestPod({ kube }: RolloutBed): Promise<void> {
  const text = readFileSync(new URL('../../../deploy/test-pod.yaml', import.meta.url), 'utf8')
  const [namespace, role, binding] = parseAllDocuments(text).map((one) => one.toJS())
  const subjects = [{ apiGroup: binding.roleRef.apiGroup, kind: 'User', name: 'noderoll' }]
  // An earlier test may have created these two.
  await kube.api.call('POST', '/api/v1/namespaces', namespace)
  await kube.api.call('POST', `${RBAC}/roles`, role)
  await kube.api.ok('POST', `${RBAC}/rolebindings`, { ...binding, subjects })
  onTestFinished(async () => void (await kube.api.call('DELETE', `${RBAC}/rolebindings/${binding.metadata.name}`)))
  const noderoll = kube.apiOf('noderoll')
  const mayRead = async () => (await noderoll.call('GET', '/api/v1/namespaces/noderoll-test')).status === 200
  await waitUntil(mayRead, { for: 'the role' })
  noderoll.close()
}
