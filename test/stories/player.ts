// Plays stories in a thread of their own, in which the product runs on the stand-ins of the folder `virtual`.

import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { Worker } from 'node:worker_threads'
import { build } from 'esbuild'
import type { Played, Story } from './story.js'

/** Code that loops without a timer never lets the virtual clock go on. */
const LONGEST_MS = 120_000

const here = (file: string): string => fileURLToPath(new URL(file, import.meta.url))

export class Player {
  readonly #edit: (code: string) => string
  #thread: Worker | undefined

  /** `edit` changes the bundled code, to try another rule. */
  constructor(edit = (code: string): string => code) {
    this.#edit = edit
  }

  /** Call it for one story at a time. */
  async play(story: Story): Promise<Played> {
    const resourceLimits = { maxYoungGenerationSizeMb: 128 }
    // In a function, the names of the bundle are no slow globals.
    this.#thread ??= new Worker(`(() => {${this.#edit(await bundle())}\n})()`, {
      eval: true,
      execArgv: [],
      resourceLimits,
    })
    this.#thread.ref()
    this.#thread.postMessage(story)
    try {
      return (await once(this.#thread, 'message', { signal: AbortSignal.timeout(LONGEST_MS) }))[0]
    } catch (error) {
      await this.close()
      throw error
    } finally {
      this.#thread?.unref()
    }
  }

  async close(): Promise<void> {
    await this.#thread?.terminate()
    this.#thread = undefined
  }
}

let code: string | undefined

async function bundle(): Promise<string> {
  if (code !== undefined) return code
  const [sdk, node] = [here('virtual/sdk.ts'), here('virtual/node-modules.ts')]
  const { outputFiles } = await build({
    entryPoints: [here('thread.ts')],
    alias: {
      '@temporalio/workflow': sdk,
      '@temporalio/activity': sdk,
      'node:timers/promises': node,
      'node:crypto': node,
    },
    bundle: true,
    write: false,
    platform: 'node',
    target: 'node20',
    logLevel: 'error',
  })
  code = outputFiles[0]?.text ?? ''
  return code
}
