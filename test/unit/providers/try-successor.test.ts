import { expect, it } from 'vitest'
import type { KubernetesApi } from '../../../src/providers/kubernetes/client/api.ts'
import { type Call, statusIn } from '../../../src/providers/kubernetes/client/call.ts'
import { trySuccessor } from '../../../src/providers/kubernetes/pods/try-successor.ts'
import { aPod } from '../../support/builders.ts'

const OWNER = { metadata: { name: 'web', uid: 'owner', resourceVersion: '1' }, spec: { template: { spec: {} } } }
const CALL = 'Internal error occurred: failed calling webhook "policy.example.com": failed to call webhook'

it.each([
  [400, 'BadRequest', 'admission webhook "policy.example.com" denied the request: unknown registry', true],
  [403, 'Forbidden', 'admission webhook "policy.example.com" denied the request without explanation', true],
  [422, 'Invalid', "ValidatingAdmissionPolicy 'tags' with binding 'tags' denied request: no tag", true],
  [500, 'InternalError', `${CALL}: context deadline exceeded`, false],
  [500, 'InternalError', `${CALL}: dial tcp 10.96.0.20:443: connect: permission denied`, false],
  [504, 'Timeout', 'Timeout: request did not complete within requested timeout', false],
])('knows whether the next pod is certain to fail after %i %s: %s', async (code, reason, message, isCertain) => {
  const text = JSON.stringify({ kind: 'Status', status: 'Failure', code, reason, message })
  const call = async ({ method }: Call) =>
    method === 'POST'
      ? { code, text, status: statusIn(text) }
      : { code: 200, text: JSON.stringify(OWNER), status: null }

  const verdict = await trySuccessor({ call } as unknown as KubernetesApi, aPod(), AbortSignal.timeout(5_000))

  expect(verdict).toMatchObject({ isCertain })
})
