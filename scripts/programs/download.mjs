// @ts-check
const SILENCE_MS = 60_000

/**
 * @param {string} url
 * @returns {Promise<Uint8Array>} after a failure, the error has only the cause
 */
export async function download(url) {
  // The `fetch` of Node.js ignores HTTPS_PROXY.
  const { EnvHttpProxyAgent, fetch } = await import('undici')
  const dispatcher = new EnvHttpProxyAgent({ headersTimeout: SILENCE_MS, bodyTimeout: SILENCE_MS })
  try {
    const response = await fetch(url, { dispatcher })
    if (!response.ok) throw new Error(`the server returned ${response.status}`)
    return new Uint8Array(await response.arrayBuffer())
  } catch (error) {
    const { cause } = /** @type {Error} */ (error)
    throw cause instanceof Error ? cause : error
  } finally {
    await dispatcher.destroy()
  }
}
