import { type JobRun, runOf } from '../../../core/drain/job-runs.ts'
import type { PodRecord } from '../../../core/model/pods.ts'

/** A soak reads the log several times a minute. */
const KEPT_MS = 600_000

/** Remembers how jobs have ended, because a Job can delete its pods at once. */
export class RunLog {
  /** By UID. */
  readonly #present = new Map<string, JobRun>()
  #gone: { readonly run: JobRun; readonly atMs: number }[] = []

  note(pod: PodRecord): void {
    const run = runOf(pod)
    if (run !== null) this.#present.set(pod.uid, run)
  }

  remove(uid: string, atMs: number): void {
    const run = this.#present.get(uid)
    if (run === undefined) return
    this.#present.delete(uid)
    if ((this.#gone[0]?.atMs ?? atMs) < atMs - 2 * KEPT_MS)
      this.#gone = this.#gone.filter((one) => one.atMs > atMs - KEPT_MS)
    this.#gone.push({ run, atMs })
  }

  uids(): string[] {
    return [...this.#present.keys()]
  }

  since(sinceMs: number): JobRun[] {
    return [...this.#present.values(), ...this.#gone.flatMap(({ run, atMs }) => (atMs >= sinceMs ? run : []))]
  }
}
