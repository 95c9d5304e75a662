// @ts-check
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const SILENCE_MS = 60_000

/**
 * Downloads a file as noderoll itself does, with the same rules for proxies.
 * @param {string} url
 * @returns {Promise<Uint8Array>} after a failure, the error has only the cause
 */
export async function download(url) {
  // The commands load this file before they install the npm packages.
  const { downloadTo } = await import('../../src/http/download.ts')
  const folder = await mkdtemp(join(tmpdir(), 'noderoll-download-'))
  try {
    const status = await downloadTo(join(folder, 'file'), url, { connectMs: SILENCE_MS, silenceMs: SILENCE_MS })
    if (status !== 200) throw new Error(`the server returned ${status}`)
    return await readFile(join(folder, 'file'))
  } catch (error) {
    const { cause } = /** @type {Error} */ (error)
    throw cause instanceof Error ? cause : error
  } finally {
    await rm(folder, { recursive: true })
  }
}
