import { KubeApi, type KubeApiAccess } from '../../simulation/kube-api.ts'
import { waitUntil } from '../../test/support/wait.ts'

const BUDGET = '/apis/policy/v1/namespaces/selfhosted/poddisruptionbudgets/gitea'
const BARE_POD = '/api/v1/namespaces/default/pods/netshoot'
const LOWER = { spec: { minAvailable: 0 } }

/** What the plan advises for the two blockers of the home cluster. */
export const REMEDIES = [
  `kubectl patch pdb/gitea -n selfhosted --type=merge -p '${JSON.stringify(LOWER)}'`,
  'kubectl delete pod netshoot -n default',
] as const

/** Sends the requests of these commands, because the demo must work without kubectl. */
export async function applyRemedies(kubernetes: KubeApiAccess): Promise<void> {
  const api = new KubeApi(kubernetes)
  try {
    await api.ok('PATCH', BUDGET, LOWER)
    await api.ok('DELETE', BARE_POD)
    await waitUntil(async () => (await api.call('GET', BARE_POD)).status === 404, { for: 'the end of netshoot' })
  } finally {
    api.close()
  }
}
