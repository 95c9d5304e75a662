import { afterEach, expect, it, vi } from 'vitest'
import { kubernetesOf } from '../../../src/cli/input/kubeconfig-target.ts'
import { KnownSpec } from '../../../src/cli/output/known-spec.ts'

afterEach(() => vi.unstubAllEnvs())

function loginWith(variables: Record<string, string>, options = {}) {
  const all = { HOME: '/missing', KUBECONFIG: '', KUBERNETES_SERVICE_HOST: '127.0.0.1', ...variables }
  for (const [name, value] of Object.entries(all)) vi.stubEnv(name, value)
  return kubernetesOf({ ...options, knownSpec: new KnownSpec() })
}

it('a drain in a pod without a kubeconfig uses its service account', async () => {
  expect(await loginWith({})).toEqual({ inCluster: true })
  expect(await loginWith({}, { context: 'prod' })).toEqual({ context: 'prod' })
})

it.each([{ KUBECONFIG: '/missing/config' }, { KUBERNETES_SERVICE_HOST: '' }])(
  'and with %j, it does not',
  async (env) => {
    await expect(loginWith(env)).rejects.toThrow(/kubeconfig/)
  },
)
