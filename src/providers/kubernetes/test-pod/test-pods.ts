import { z } from 'zod'
import type { TestPodState } from '../../../core/model/test-pod.ts'
import { isTemporary } from '../../../ports/errors.ts'
import type { TestPodPlace, TestPods, TestPodWork } from '../../../ports/test-pods.ts'
import type { KubernetesApi } from '../client/api.ts'
import { type Answer, type Call, objectPath } from '../client/call.ts'
import { answerError, isForbiddenByRules, sayWhy } from '../client/errors.ts'
import { find, list, METADATA, objectIn, understood } from '../client/objects.ts'
import { clusterDns } from './cluster-dns.ts'
import { NAME_PREFIX, TEST_POD_LABEL, testPodManifest, testPodName } from './manifest.ts'
import { stateOf, TEST_POD } from './report.ts'

/** deploy/test-pod.yaml creates it. */
const OWN_NAMESPACE = 'noderoll-test'
/** The address of each webhook ends with "?timeout=", so that word alone says nothing. */
const NO_ANSWER = /deadline exceeded|timeout(?!=)|timed out/i
const NAMED = z.object({ metadata: METADATA })

export function kubernetesTestPods(api: KubernetesApi): TestPods {
  return {
    dns: (signal) => clusterDns(api, signal),
    async usualNamespace(signal) {
      const call = { doing: `read the namespace ${OWN_NAMESPACE}`, path: `/api/v1/namespaces/${OWN_NAMESPACE}` }
      const answer = await api.call(call, signal)
      return [403, 404].includes(answer.code) ? 'default' : objectIn(answer, NAMED, call.doing).metadata.name
    },
    async start(place, work, signal) {
      // So noderoll also creates no pod that it may not delete.
      const deleted = await api.call(deletion(place.namespace, testPodName(place)), signal)
      if (deleted.code >= 300 && deleted.code !== 404) return stateIn(deleted, place)
      return stateIn(await api.call(creation(place, work, {}), signal), place)
    },
    tryOut: async (place, work, signal) =>
      stateIn(await api.call(creation(place, work, { dryRun: 'All' }), signal), place),
    async state(place, signal) {
      const path = objectPath('/api/v1', 'pods', place.namespace, testPodName(place))
      const answer = await api.call({ doing: 'read a test pod', path }, signal)
      return answer.code === 404 ? { kind: 'broken', why: 'it was deleted' } : stateIn(answer, place)
    },
    async remove(place) {
      await api.call(deletion(place.namespace, testPodName(place)), new AbortController().signal).catch(() => undefined)
    },
    async left(signal) {
      const call = { doing: 'list the test pods', path: '/api/v1/pods', query: { labelSelector: TEST_POD_LABEL } }
      const { items } = await list(api, call, (item) => understood(item, NAMED, call.doing).metadata, signal)
      return items
        .filter(({ name }) => name.startsWith(NAME_PREFIX))
        .map(({ namespace, name }) => ({
          remove: () => find(api, deletion(namespace ?? '', name), z.unknown(), signal),
        }))
    },
  }
}

function creation(place: TestPodPlace, work: TestPodWork, options: Readonly<Record<string, string>>): Call {
  const path = `/api/v1/namespaces/${encodeURIComponent(place.namespace)}/pods`
  // A dead webhook would otherwise outlast the time limit of the request.
  const query = { timeout: '8s', ...options }
  return { doing: 'create a test pod', method: 'POST', path, query, body: testPodManifest(place, work) }
}

function deletion(namespace: string, name: string): Call {
  const path = objectPath('/api/v1', 'pods', namespace, name)
  return { doing: `delete the test pod ${namespace}/${name}`, method: 'DELETE', path, body: { gracePeriodSeconds: 0 } }
}

function stateIn(answer: Answer, place: TestPodPlace): TestPodState {
  const doing = 'run a test pod'
  if (answer.code < 300) return stateOf(objectIn(answer, TEST_POD, doing))
  if (isForbiddenByRules(answer))
    return {
      kind: 'refused',
      why: `noderoll may not run pods in the namespace ${place.namespace} (deploy/test-pod.yaml)`,
    }
  const error = answerError(answer, doing)
  const isOfAdmission =
    answer.status?.reason === 'Timeout' || answer.status?.reason === 'AlreadyExists' || /webhook/.test(error.message)
  if (isTemporary(error) && !isOfAdmission) throw error
  return {
    kind: 'refused',
    why: `the API server refused the pod: ${sayWhy(answer).replaceAll(testPodName(place), 'test')}`,
    webhook: webhookIn(answer),
  }
}

function webhookIn({ status }: Answer): 'down' | 'silent' | undefined {
  const message = status?.message ?? ''
  if (status?.reason === 'Timeout') return 'silent'
  if (!message.includes('failed calling webhook')) return undefined
  return NO_ANSWER.test(message) ? 'silent' : 'down'
}
