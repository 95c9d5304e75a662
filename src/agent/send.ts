import type { IncomingMessage } from 'node:http'
import { withDeadline } from '../ports/deadline.ts'

// An `import` would also load the WebSocket client that `node:http` exports, which needs much memory.
const http = process.getBuiltinModule('node:http')
const https = process.getBuiltinModule('node:https')

/** More than the largest object that Kubernetes stores. */
const LONGEST_RESPONSE = 4_000_000

// Unlike the global pools, these never use a proxy from the environment. Azure refuses requests through a proxy.
const PLAIN = new http.Agent()
const SECURE = new https.Agent({ keepAlive: true, timeout: 5_000 })

export interface Request {
  /** Completes the message "could not …". */
  readonly doing: string
  readonly method: 'GET' | 'POST' | 'PATCH'
  readonly url: string
  readonly headers: Readonly<Record<string, string>>
  readonly body?: unknown
  readonly ca?: string
  readonly limitMs: number
}

/** Returns the body of a response with status 200. The worker's HTTP clients would need much more memory. */
export function send({ doing, url, body, limitMs, ...options }: Request, stopped: AbortSignal): Promise<string> {
  return withDeadline(limitMs, stopped, async (signal) => {
    try {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        const [client, agent] = url.startsWith('https:') ? [https, SECURE] : [http, PLAIN]
        const request = client.request(url, { ...options, agent, signal }, resolve)
        request.on('error', reject).end(JSON.stringify(body))
      })
      let text = ''
      for await (const chunk of response.setEncoding('utf8')) {
        text += chunk
        if (text.length > LONGEST_RESPONSE) throw new Error('the response is too large')
      }
      if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}: ${text.slice(0, 500)}`)
      return text
    } catch (cause) {
      throw new Error(`could not ${doing}: ${(signal.reason ?? cause).message}`, { cause })
    }
  })
}

/** Returns the fields of a JSON object. Any other text has no fields. */
export function fieldsIn(text: string): Readonly<Record<string, unknown>> {
  try {
    return Object(JSON.parse(text))
  } catch {
    return {}
  }
}
