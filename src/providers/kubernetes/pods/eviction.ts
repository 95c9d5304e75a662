import { type PodRecord, podName } from '../../../core/model/pods.ts'
import type { DeletionAnswer, EvictionAnswer } from '../../../ports/cluster.ts'
import type { KubernetesApi } from '../client/api.ts'
import { type Answer, denyingWebhook, objectPath } from '../client/call.ts'
import { answerError, oneLine } from '../client/errors.ts'

/** Seconds until noderoll repeats an eviction if the API server sends no retry time. */
const LATER_SECONDS = 1
/** Seconds that the disruption controller needs to update the status of a budget. */
const RECOUNT_SECONDS = 10

/** Evicts the pod with this UID, not a newer pod with the same name. */
export async function evict(
  api: KubernetesApi,
  pod: PodRecord,
  graceSeconds: number | null,
  signal: AbortSignal,
  mode?: 'dryRun',
): Promise<EvictionAnswer> {
  const call = {
    doing: `evict pod ${podName(pod)}`,
    method: 'POST',
    path: `${objectPath('/api/v1', 'pods', pod.namespace, pod.name)}/eviction`,
    // Webhooks see only the query. The API server copies it into the options of the deletion.
    ...(mode === 'dryRun' && { query: { dryRun: 'All' } }),
    body: {
      apiVersion: 'policy/v1',
      kind: 'Eviction',
      metadata: { name: pod.name, namespace: pod.namespace },
      deleteOptions: { preconditions: { uid: pod.uid }, gracePeriodSeconds: graceSeconds ?? undefined },
    },
  } as const
  const answer = await api.call(call, signal)
  // Before 1.22, Kubernetes knows only v1beta1. Do not remember this, because the rollout may upgrade the cluster.
  const needsBeta = answer.code === 400 && /cannot be handled as a Eviction/.test(answer.status?.message ?? '')
  const beta = { ...call, body: { ...call.body, apiVersion: 'policy/v1beta1' } }
  return evictionAnswer(needsBeta ? await api.call(beta, signal) : answer, pod)
}

/** Deletes the pod with this UID, not a newer pod with the same name. */
export async function deletePod(
  api: KubernetesApi,
  pod: PodRecord,
  tryOnly: boolean,
  signal: AbortSignal,
): Promise<DeletionAnswer> {
  const doing = `delete pod ${podName(pod)}`
  const path = objectPath('/api/v1', 'pods', pod.namespace, pod.name)
  const dryRun = tryOnly ? ['All'] : undefined
  const body = { apiVersion: 'v1', kind: 'DeleteOptions', preconditions: { uid: pod.uid }, dryRun }
  const answer = await api.call({ doing, method: 'DELETE', path, body }, signal)
  if ([200, 202].includes(answer.code)) return 'accepted'
  if (isGone(answer)) return 'gone'
  throw answerError(answer, doing)
}

/**
 * Interprets the response to an eviction request. Throws a `PortError` for general errors, such as a missing
 * permission.
 */
export function evictionAnswer(answer: Answer, pod: PodRecord): EvictionAnswer {
  const { code, status } = answer
  if ([200, 201, 202].includes(code)) return { kind: 'accepted' }
  const error = answerError(answer, `evict pod ${podName(pod)}`)
  const budget = status?.details?.causes?.find(({ reason }) => reason === 'DisruptionBudget')
  const why = oneLine(budget?.message ?? status?.message ?? 'the API server is busy')
  const retry = (seconds: number) => ({ afterSeconds: error.retryAfterSeconds || seconds, why })
  // An operator often denies the eviction because it moves the pod itself. Its code means nothing, not even a 404.
  const webhook = denyingWebhook(status)
  if (webhook !== undefined) return { kind: 'later', ...retry(RECOUNT_SECONDS), webhook }
  // The pod is gone. Do not repeat the eviction: each attempt would use up one eviction that the budget allows.
  if (isGone(answer)) return { kind: 'gone' }
  const uncounted = /^The disruption budget (.+) is still being processed/.exec(budget?.message ?? '')?.[1]
  if (uncounted !== undefined)
    return { kind: 'later', ...retry(RECOUNT_SECONDS), budget: podName({ namespace: pod.namespace, name: uncounted }) }
  // The API server sends a retry time only if the budget's status is outdated, not if too few pods are healthy.
  if (code === 429 && budget !== undefined && !error.retryAfterSeconds)
    return { kind: 'blocked', ...budgetIn(why, pod.namespace) }
  const isDelayed = code === 429 && budget !== undefined
  if (isDelayed || (code === 403 && isPassing(answer))) return { kind: 'later', ...retry(RECOUNT_SECONDS) }
  // Another eviction updated the disruption budget at the same time, so noderoll must repeat this eviction.
  if (code === 409 && status !== null) return { kind: 'later', ...retry(LATER_SECONDS) }
  if (code === 429) return { kind: 'slowDown', ...retry(LATER_SECONDS) }
  if (code === 500 && why.includes('more than one PodDisruptionBudget')) return { kind: 'manyBudgets', why }
  throw error
}

/** True if the pod no longer exists. If a newer pod has the same name, the API server can return 409 instead of 404. */
function isGone({ code, status }: Answer): boolean {
  const isOtherUid = /precondition.*\buid\b|\buid\b.*precondition/i.test(status?.message ?? '')
  return status !== null && (code === 404 || (code === 409 && isOtherUid))
}

/** True if a 403 is temporary: the namespace is being deleted, or the budget's status is not up to date. */
function isPassing({ status }: Answer): boolean {
  const { details, message } = status ?? {}
  return (
    details?.causes?.some(({ reason }) => reason === 'NamespaceTerminating') === true ||
    /because it is being terminated/.test(message ?? '') ||
    details?.kind?.toLowerCase().startsWith('poddisruptionbudget') === true
  )
}

/**
 * Extracts the name of the disruption budget and the reason from the API server's message. Returns the whole message if
 * its wording is unknown.
 */
function budgetIn(said: string, namespace: string): { budget: string; why: string } {
  const refused =
    /^The disruption budget (\S+) (?:needs (\d+) healthy pods and has (\d+)|does not allow evicting pods) currently$/
  const [, name, needs, has] = refused.exec(said) ?? []
  if (name === undefined) return { budget: `${namespace}: ${said}`, why: `a budget in ${namespace} (${said})` }
  const budget = `${namespace}/${name}`
  // Right after an eviction, Kubernetes 1.34 and older still count that pod as healthy.
  const lacksPods = needs !== undefined && Number(has) <= Number(needs)
  const why = lacksPods ? `needs ${needs} healthy, has ${has}` : 'allows no eviction now'
  return { budget, why: `budget ${budget} (${why})` }
}
