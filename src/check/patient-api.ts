import { setTimeout as sleep } from 'node:timers/promises'
import type { KubernetesAccess } from '../core/model/spec.ts'
import { unlessAborted } from '../ports/deadline.ts'
import { isTemporary } from '../ports/errors.ts'
import { KubernetesApi } from '../providers/kubernetes/client/api.ts'
import type { Answer, Call } from '../providers/kubernetes/client/call.ts'
import type { Credentials } from '../providers/kubernetes/kubeconfig/credentials.ts'

/** As in kubectl. */
const MOST_RETRIES = 10
const LONGEST_PAUSE_SECONDS = 10

/** Waits for a slow login, and for a busy API server, which may also drop a connection. In a rollout, Temporal repeats the step instead. */
export class PatientApi extends KubernetesApi {
  readonly #credentials: Credentials
  #hasAnswered = false

  constructor(access: KubernetesAccess, credentials: Credentials) {
    super(access, credentials)
    this.#credentials = credentials
  }

  override async call(call: Call, signal: AbortSignal): Promise<Answer> {
    for (let retries = 0; ; retries++) {
      // The time limit of a request is shorter than that of a credential plugin.
      await unlessAborted(this.#credentials.session(), signal)
      const answer = await super.call(call, signal).catch((error: unknown) => {
        const mayRepeat = this.#hasAnswered && call.method === undefined && retries === 0
        if (mayRepeat && isTemporary(error)) return null
        throw error
      })
      if (answer === null) continue
      this.#hasAnswered = true
      // For an eviction, 429 is an answer.
      if (answer.code !== 429 || call.method !== undefined || retries === MOST_RETRIES) return answer
      await sleep(Math.min(answer.retryAfterSeconds ?? 1, LONGEST_PAUSE_SECONDS) * 1000)
    }
  }
}
