import { onTestFinished } from 'vitest'
import type { KubeApi } from '../../../simulation/kube-api.ts'
import { waitUntil } from '../wait.ts'

const ADMISSION = '/apis/admissionregistration.k8s.io/v1'
const POLICIES = `${ADMISSION}/validatingadmissionpolicies`
const BINDINGS = `${ADMISSION}/validatingadmissionpolicybindings`
const CORE = { apiGroups: [''], apiVersions: ['v1'] }

/**
 * Admits only the objects for which the expression is true, until the test ends or calls the returned function.
 * The API server reloads its policies once a second, so a deleted one could still reach the next test. The policy
 * therefore also denies one ConfigMap, whose dry run shows whether it is in force.
 */
export async function addPolicy(
  api: KubeApi,
  { name, operation, expression, message }: Record<'name' | 'operation' | 'expression' | 'message', string>,
  resource = 'pods',
): Promise<() => Promise<void>> {
  const probe = { metadata: { name: `probe-of-${name}` } }
  const isInForce = async () =>
    (await api.call('POST', '/api/v1/namespaces/default/configmaps?dryRun=All', probe)).text.includes(message)
  const remove = async () => {
    for (const path of [BINDINGS, POLICIES]) await api.call('DELETE', `${path}/${name}`)
    await waitUntil(async () => !(await isInForce()), { for: 'the end of the policy' })
  }
  onTestFinished(remove)
  const resourceRules = [
    { ...CORE, operations: [operation], resources: [resource] },
    { ...CORE, operations: ['CREATE'], resources: ['configmaps'], resourceNames: [probe.metadata.name] },
  ]
  const validations = [{ expression: `request.resource.resource == '${resource}' && (${expression})`, message }]
  await api.ok('POST', POLICIES, { metadata: { name }, spec: { matchConstraints: { resourceRules }, validations } })
  await api.ok('POST', BINDINGS, { metadata: { name }, spec: { policyName: name, validationActions: ['Deny'] } })
  await waitUntil(isInForce, { for: 'the policy' })
  return remove
}
