import { promisify } from 'node:util'
import { gunzip } from 'node:zlib'
import type { Dispatcher } from 'undici'
import { type Answer, denyingWebhook, statusIn } from './call.ts'
import type { TimeLimit } from './time-limit.ts'

type Response = Dispatcher.ResponseData

/** A page of 500 usual pods has about 5 MiB. A larger answer than this could use up the worker's memory. */
const MOST_MIB = 128
const MOST_BYTES = MOST_MIB * 2 ** 20

export class TooLargeError extends Error {
  constructor() {
    super(`the answer is larger than ${MOST_MIB} MiB; check for very large objects, or a faulty proxy`)
  }
}

/** Reads the complete response. Does not throw if the response has an error status. */
export async function readAnswer(response: Response, server: string, limit?: TimeLimit): Promise<Answer> {
  const date = Date.parse(String(response.headers.date ?? ''))
  const retryAfter = Number.parseInt(String(response.headers['retry-after'] ?? ''), 10)
  const beganMs = performance.now()
  const bytes = await bytesOf(response, limit)
  const text = String(response.headers['content-encoding'] === 'gzip' ? await unpacked(bytes) : bytes)
  // Otherwise, a slow answer would look like a server whose clock is behind.
  const lateSeconds = limit?.isPatient ? Math.floor((performance.now() - beganMs) / 1000) : 0
  const status = response.statusCode < 400 ? null : statusIn(text)
  return {
    // The 401 of a webhook must not start a new login.
    code: response.statusCode === 401 && denyingWebhook(status) ? 403 : response.statusCode,
    text,
    status,
    server,
    dateMs: Number.isNaN(date) ? null : date + lateSeconds * 1000,
    retryAfterSeconds: Number.isNaN(retryAfter) ? null : retryAfter,
  }
}

async function bytesOf({ body }: Response, limit?: TimeLimit): Promise<Buffer> {
  const parts: Buffer[] = []
  let size = 0
  for await (const part of body as AsyncIterable<Buffer>) {
    limit?.heard()
    size += part.length
    if (size > MOST_BYTES) throw new TooLargeError()
    parts.push(part)
  }
  return Buffer.concat(parts)
}

async function unpacked(bytes: Buffer): Promise<Buffer> {
  try {
    // Each chunk needs a turn of the event loop, so the default of 16 KiB is slow in a busy worker.
    return await promisify(gunzip)(bytes, { maxOutputLength: MOST_BYTES, chunkSize: 2 ** 18 })
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE') throw new TooLargeError()
    throw new Error('the answer is not valid gzip; check the proxy or load balancer', { cause })
  }
}
