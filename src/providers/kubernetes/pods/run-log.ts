import { type JobRun, runOf } from '../../../core/drain/job-runs.ts'
import type { PodRecord } from '../../../core/model/pods.ts'

/** A soak reads the log several times a minute. */
const KEPT_MS = 600_000

interface Noted {
  readonly run: JobRun
  readonly endedAtMs: number
}

/** Remembers how jobs have ended, because a Job can delete its pods at once. */
export class RunLog {
  /** By UID. */
  readonly #present = new Map<string, Noted>()
  #gone: { readonly noted: Noted; readonly atMs: number }[] = []

  note(pod: PodRecord, endedAtMs: () => number): void {
    const run = runOf(pod)
    // A pod that its kubelet has ended can stay for weeks. The last run of a job counts for as long as its pod exists.
    if (run !== null) this.#present.set(pod.uid, { run, endedAtMs: run.workload ? endedAtMs() : Infinity })
  }

  remove(uid: string, atMs: number): void {
    const noted = this.#present.get(uid)
    if (noted === undefined) return
    this.#present.delete(uid)
    if ((this.#gone[0]?.atMs ?? atMs) < atMs - 2 * KEPT_MS)
      this.#gone = this.#gone.filter((one) => one.atMs > atMs - KEPT_MS)
    this.#gone.push({ noted, atMs })
  }

  uids(): string[] {
    return [...this.#present.keys()]
  }

  since(sinceMs: number): JobRun[] {
    const all = [...this.#present.values(), ...this.#gone.flatMap(({ noted, atMs }) => (atMs >= sinceMs ? noted : []))]
    return all.flatMap(({ run, endedAtMs }) => (endedAtMs >= sinceMs ? run : []))
  }
}
