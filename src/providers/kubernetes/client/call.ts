import { z } from 'zod'

/** Time limit for one API call, including attempts on other API servers. `withSlowReads` extends it. */
export const REQUEST_MS = 10_000

/**
 * Time limit for opening a connection, and for the response to a read request. After this time, noderoll tries another
 * API server.
 */
export const PATIENCE_MS = 3_000

/** One API request. It contains no server address, because noderoll may try several API servers. */
export interface Call {
  /** Completes "could not …" in error messages, such as "read node w-1". */
  readonly doing: string
  /** Without a method, the request only reads (GET). noderoll can then repeat it on another API server. */
  readonly method?: 'POST' | 'PUT' | 'PATCH' | 'DELETE'
  /** Set if the request changes nothing, despite its method. */
  readonly onlyAsks?: true
  readonly path: string
  readonly query?: Readonly<Record<string, string>>
  readonly body?: unknown
  /** Close the connection after this request, so that a load balancer may send the next one to another API server. */
  readonly alone?: true
}

const TEXT = z.string().nullish()

/** The error object of an API server. An error response without it comes from a proxy or load balancer. */
const STATUS = z.object({
  kind: z.literal('Status'),
  reason: TEXT,
  message: TEXT,
  details: z
    .object({
      kind: TEXT,
      retryAfterSeconds: z.number().nullish(),
      causes: z.array(z.object({ reason: TEXT, message: TEXT })).nullish(),
    })
    .nullish(),
})

type Status = z.infer<typeof STATUS>

/** A complete response with any status. It may come from a proxy or load balancer instead of the API server. */
export interface Answer {
  readonly code: number
  readonly text: string
  readonly status: Status | null
  readonly server: string
  /** The server's time from the `Date` header; null if the header is missing or invalid. */
  readonly dateMs: number | null
  readonly retryAfterSeconds: number | null
}

/** Returns the error object in the text of a response, or null if it has none. */
export function statusIn(text: string): Status | null {
  try {
    return STATUS.safeParse(JSON.parse(text)).data ?? null
  } catch {
    return null
  }
}

/** A webhook chooses the code of its denial, so only the words of the API server show one (`ToStatusErr`). */
export function denyingWebhook(status: Status | null): string | undefined {
  return /^admission webhook "([\w.-]+)" denied the request/.exec(status?.message ?? '')?.[1]
}

/** Returns the path of an object in a namespace. `root` is the path of its API group, such as `/api/v1`. */
export function objectPath(root: string, plural: string, namespace: string, name: string): string {
  return `${root}/namespaces/${encodeURIComponent(namespace)}/${plural}/${encodeURIComponent(name)}`
}
