// What a command and its Temporal server use, from Linux's /proc.

import { readFileSync } from 'node:fs'

const [SAMPLE_MS, TICKS_PER_SECOND] = [50, 100]

interface Sample {
  readonly atMs: number
  readonly cpuSeconds: number
}

export class Usage {
  /** Of the command's own process. */
  peakMB = 0
  /** The largest sum for the command and its children. */
  peakWithServerMB = 0
  readonly #samples: Sample[] = []
  readonly #sampling: NodeJS.Timeout

  constructor(pid: number) {
    this.#sampling = setInterval(() => this.#sample(pid), SAMPLE_MS)
  }

  stop(): void {
    clearInterval(this.#sampling)
  }

  /** Of the command and its children, in the first sample after that time. */
  cpuSecondsAt(timeMs: number): number {
    const reached = this.#samples.findIndex(({ atMs }) => atMs >= timeMs)
    const samples = reached === -1 ? this.#samples : this.#samples.slice(0, reached + 1)
    return Math.max(...samples.map(({ cpuSeconds }) => cpuSeconds))
  }

  #sample(pid: number): void {
    const family = [pid, ...read(pid, `task/${pid}/children`).split(' ').filter(Boolean).map(Number)]
    const sum = (of: (pid: number) => number): number => family.reduce((total, one) => total + of(one), 0)
    this.#samples.push({ atMs: Date.now(), cpuSeconds: sum(cpuSecondsOf) })
    this.peakMB = Math.max(this.peakMB, megabytesOf(pid, 'VmHWM'))
    this.peakWithServerMB = Math.max(
      this.peakWithServerMB,
      sum((one) => megabytesOf(one, 'VmRSS')),
    )
  }
}

/** The fields 14 to 17 of `stat` also count the children that have ended. */
function cpuSecondsOf(pid: number): number {
  const ticks = read(pid, 'stat').split(') ')[1]?.split(' ').slice(11, 15) ?? []
  return ticks.reduce((sum, one) => sum + Number(one), 0) / TICKS_PER_SECOND
}

function megabytesOf(pid: number, field: string): number {
  return Number(new RegExp(`${field}:\\s*(\\d+)`).exec(read(pid, 'status'))?.[1] ?? 0) / 1024
}

/** A process can end at any time. */
function read(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8')
  } catch {
    return ''
  }
}
