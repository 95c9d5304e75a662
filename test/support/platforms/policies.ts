// The usual admission policies, as CEL for a real API server. The rules are restated from their sources.
import type { KubeApi } from '../../../simulation/kube-api.ts'
import { addPolicy } from '../kubernetes/admission-policy.ts'

const each = (...rules: string[]): string => `object.spec.containers.all(one, ${rules.join(' && ')})`
const hasHandler = (probe: string): string =>
  `has(one.${probe}) && (${['exec', 'httpGet', 'tcpSocket'].map((kind) => `has(one.${probe}.${kind})`).join(' || ')})`
const hasAmount = (part: string, name: string): string => `one.?resources.?${part}[?'${name}'].hasValue()`
const drops = (name: string): string => `'${name}' in one.?securityContext.?capabilities.?drop.orValue([])`
const REQUESTS = [hasAmount('requests', 'cpu'), hasAmount('requests', 'memory')]
const TAG = "one.image.matches(':[^/]+$') && !one.image.endsWith(':latest')"
const LABELS = 'object.metadata.?labels.orValue({})'

/**
 * AKS's deployment safeguards at the level Enforce, without their mutations and without Pod Security.
 * Source: https://github.com/Azure/azure-policy, AKS_Safeguards.json 3.1.0 and samples/KubernetesService.
 */
export async function addAksSafeguards(api: KubeApi): Promise<void> {
  const ofContainers = each(hasHandler('readinessProbe'), hasHandler('livenessProbe'), ...REQUESTS, TAG)
  const ofLabels = `${LABELS}.all(key, !key.startsWith('kubernetes.azure.com'))`
  const ofPods = `request.namespace == 'kube-system' || (${ofContainers} && ${ofLabels})`
  const isSame = (field: string): string => `object.${field} == oldObject.${field}`
  // AKS exempts the accounts of Kubernetes itself. In the tests, these are all but noderoll's.
  const ofNodes = `request.userInfo.username != 'noderoll' || (${isSame('metadata.?labels')} && ${isSame('spec.?taints')})`
  await Promise.all([
    addPolicy(api, { name: 'aks', operation: 'CREATE', expression: ofPods, message: 'against a safeguard' }),
    addPolicy(api, { name: 'aks-nodes', operation: 'UPDATE', expression: ofNodes, message: 'no edits' }, 'nodes'),
  ])
}

/**
 * The rules for pods, apart from the list of registries, which each cluster fills.
 * Source: https://github.com/kyverno/policies, best-practices-vpol.
 */
export async function addKyvernoPractices(api: KubeApi): Promise<void> {
  const expression = [
    "request.namespace != 'default'",
    `'app.kubernetes.io/name' in ${LABELS}`,
    'object.spec.?volumes.orValue([]).all(one, !has(one.hostPath))',
    each(TAG, ...REQUESTS, hasAmount('limits', 'memory'), drops('ALL'), drops('NET_RAW')),
    each('(has(one.livenessProbe) || has(one.readinessProbe) || has(one.startupProbe))'),
    each('one.?securityContext.?readOnlyRootFilesystem.orValue(false)'),
  ].join(' && ')
  await addPolicy(api, { name: 'kyverno', operation: 'CREATE', expression, message: 'against a best practice' })
}
