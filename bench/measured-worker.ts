import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { type CommandWorker, type Installation, startCommandWorker } from '../test/support/rollout/command-worker.ts'
import { compile } from '../test/support/run/compile.ts'
import { makeBundle } from '../test/support/temporal/make-bundle.ts'

/** Linux counts CPU time in ticks. This is the number of ticks per second. */
const CLOCK_TICKS = 100

/** Node.js takes half of a container's memory for its heap, and the chart's limit is 1Gi. */
export const HEAP_OF_CHART = '--max-old-space-size=512 --max-semi-space-size=16'
export const LOG_BLOCKS = `--import=${new URL('log-blocks.mjs', import.meta.url)}`

/** A compiled `noderoll worker` in a separate process. The measurements work only on Linux. */
export interface MeasuredWorker extends CommandWorker {
  /** Returns the largest amount of memory that the worker has used so far. */
  peakMb(): number
  cpuSeconds(): number
  /** Since the worker was ready. Needs `LOG_BLOCKS` in `NODE_OPTIONS`. */
  longestBlockSeconds(): number
}

let installed: Promise<Installation> | undefined

export async function startMeasuredWorker(address: string, taskQueue: string): Promise<MeasuredWorker> {
  installed ??= install()
  const all = ['--address', address, '--task-queue', taskQueue]
  const blocks: number[] = []
  const worker = await startCommandWorker(await installed, all, (text) => {
    for (const [, seconds] of text.matchAll(/^blocked for (\S+) s$/gm)) blocks.push(Number(seconds))
  })
  blocks.length = 0
  const read = (file: string): string => readFileSync(`/proc/${worker.pid}/${file}`, 'utf8')
  return {
    ...worker,
    peakMb: () => Number(/VmHWM:\s+(\d+) kB/.exec(read('status'))?.[1]) / 1024,
    longestBlockSeconds: () => Math.max(0, ...blocks),
    cpuSeconds: () => {
      const [user, system] = read('stat').split(' ').slice(13, 15)
      return (Number(user) + Number(system)) / CLOCK_TICKS
    },
  }
}

/** If the worker compiled or bundled its own code, the measured memory would be too high. */
async function install(): Promise<Installation> {
  const [{ folder }, { codePath }] = await Promise.all([compile(), makeBundle()])
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  return { command: join(folder, 'src/cli/main.js'), bundle: codePath }
}
