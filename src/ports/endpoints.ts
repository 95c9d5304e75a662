import type { Endpoint, EndpointUse } from '../core/access/endpoints.ts'
import type { Problem } from '../core/model/problem.ts'
import type { Deadline } from './deadline.ts'

export interface WebhookMessage {
  /** The same for each attempt, so that the receiver can ignore duplicates. Letters, digits, `-` and `_`. */
  readonly id: string
  readonly type: string
  /** When the event happened, as ISO time. Default: now. */
  readonly timestamp?: string
  readonly data: unknown
}

/** Status 202 means `notYet`, and every other 2xx status means `done`. `why` is the `reason` in a JSON response. */
export type WebhookAnswer =
  | { readonly kind: 'done' }
  | { readonly kind: 'notYet'; readonly why: string | null; readonly retryAfterSeconds: number | null }

export interface Sample {
  readonly labels: Readonly<Record<string, string>>
  /** Can be NaN or infinite. JSON cannot carry these values, so judge a sample inside the activity. */
  readonly value: number
}

/**
 * The named endpoints of the worker's access file. Calls throw a `PortError`, which contains no address and no secret:
 * `unreachable` or `throttled` if a retry can help, otherwise `refused`. It has `onlyHere` if this worker does not know
 * the name, or cannot read a secret.
 */
export interface Endpoints {
  /** Returns a problem for each unknown name, and for each secret that this worker cannot use. Sends no request. */
  check(uses: readonly EndpointUse[]): Problem[]
  typeOf(name: string): Endpoint['type'] | null
  /** Sends a POST with the signature of Standard Webhooks. */
  post(name: string, message: WebhookMessage, signal: Deadline): Promise<WebhookAnswer>
  /** Sends a message to an incoming webhook of Slack. Title and lines stay plain text. */
  postToSlack(name: string, message: ChatMessage, signal: Deadline): Promise<void>
  /** Runs an instant query. A scalar is one sample without labels. A misspelt metric returns no sample. */
  query(name: string, promql: string, signal: Deadline): Promise<Sample[]>
}

export interface ChatMessage {
  readonly title: string
  readonly lines: readonly string[]
  /** The page of the workflow in Temporal's Web UI. */
  readonly link: string | null
}
