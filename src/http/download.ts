import { createWriteStream } from 'node:fs'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { fetch } from 'undici'
import { agentFor, type Route } from './connector.ts'
import { proxyFromVariables } from './proxy-variables.ts'

export interface DownloadLimits {
  readonly connectMs: number
  /** The longest wait for the response, and for each further part of it. */
  readonly silenceMs?: number
  readonly signal?: AbortSignal
}

/** Returns the status of the response. Writes the file only if that is 200. */
export async function downloadTo(path: string, url: string, limits: DownloadLimits): Promise<number> {
  const { connectMs, silenceMs, signal } = limits
  const routeTo = (server: URL): Route => ({ tls: {}, proxy: proxyFromVariables(server, process.env) })
  const dispatcher = agentFor(
    routeTo,
    connectMs,
    silenceMs ? { headersTimeout: silenceMs, bodyTimeout: silenceMs } : {},
  )
  try {
    const { status, body } = await fetch(url, { signal: signal ?? null, dispatcher })
    if (status === 200 && body !== null) await pipeline(Readable.fromWeb(body), createWriteStream(path), { signal })
    return status
  } finally {
    await dispatcher.destroy()
  }
}
