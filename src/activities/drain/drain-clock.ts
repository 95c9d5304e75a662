import type { Pace } from '../../core/drain/pace.ts'
import { awaitsMachine, type Figures, newRecords, siblingsOf, standInsFor } from '../../core/drain/progress.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import { timingOf } from '../../core/workloads/pod-health.ts'
import type { Step } from '../run/define-step.ts'

const COUNT_AGAIN_MS = 1_000

interface TimedDrain {
  readonly limitSeconds: number
  readonly pace?: Pace | undefined
}

/** The pods that the step has found on its node. */
type FirstPods = Readonly<Record<'gone' | 'remaining', readonly PodRecord[]>>

/** The time limit of a drain begins again with each progress. A step lasts two such limits at most. */
export class DrainClock {
  readonly #step: Step
  readonly #input: TimedDrain
  readonly #isFinal: boolean
  #records: Figures | undefined
  /** The UIDs of the siblings that other drains must move. */
  #queued: readonly string[] = []
  #advancedAtMs: number
  #countedAtMs = Number.NEGATIVE_INFINITY

  constructor(step: Step, input: TimedDrain, isFinal: boolean) {
    this.#step = step
    this.#input = input
    this.#isFinal = isFinal
    this.#advancedAtMs = step.attempt.before.advancedAtMs ?? 0
  }

  /** When the drain gives up, from the start of this step. */
  get endSeconds(): number {
    return this.#advancedAtMs / 1000 + this.#input.limitSeconds
  }

  /** True after a late progress. A new step then has the whole time limit, and this one loses no diagnosis. */
  get needsNewStep(): boolean {
    return this.#advancedAtMs > this.#input.limitSeconds * 1000
  }

  /** `ofOthers`: how many moves all drains have begun, while this one waits for them. */
  async note(own: FirstPods, ofOthers: number): Promise<void> {
    const [{ connections, attempt }, { pace }] = [this.#step, this.#input]
    const nowMs = attempt.sinceScheduledMs()
    if (this.#isFinal || (nowMs - this.#countedAtMs < COUNT_AGAIN_MS && nowMs < this.endSeconds * 1000)) return
    this.#countedAtMs = nowMs
    let figures: Figures = new Map(Object.entries({ gone: own.gone.length, ofOthers }))
    let awaitsOthers = false
    if (pace !== undefined) {
      const nodes = await connections.cluster.recentNodes(attempt.signal)
      const cordoned = new Set(nodes.flatMap(({ name, unschedulable }) => (unschedulable ? name : [])))
      const pods = await connections.cluster.allPods('recent', attempt.signal)
      figures = new Map([...figures, ...standInsFor(own.remaining, pods, cordoned, timingOf(pace.policy))])
      const siblings = siblingsOf(own.remaining, pods)
      const queued = siblings.flatMap(({ uid, nodeName }) => (cordoned.has(nodeName ?? '') ? uid : []))
      const hasMoved = this.#queued.some((uid) => !siblings.some((pod) => pod.uid === uid))
      awaitsOthers = hasMoved || awaitsMachine(own.remaining[0]?.nodeName ?? '', siblings, nodes)
      this.#queued = queued
    }
    this.#records ??= figures
    const records = newRecords(this.#records, figures)
    if (records === null && !awaitsOthers) return
    this.#records = records ?? this.#records
    this.#advancedAtMs = nowMs
    attempt.note({ advancedAtMs: nowMs })
  }
}
