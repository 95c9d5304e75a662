import { selectsPod } from '../../core/drain/disruption-budgets.ts'
import { mayTakeEffect } from '../../core/drain/giving-way.ts'
import type { Standing } from '../../core/drain/standing.ts'
import { hasNoMachines } from '../../core/model/node-drain.ts'
import { type PodRecord, podName } from '../../core/model/pods.ts'
import type { DrainPolicy } from '../../core/model/spec.ts'
import { workloadOf } from '../../core/workloads/workload.ts'
import { isTemporary, PortError } from '../../ports/errors.ts'
import type { Step } from '../run/define-step.ts'
import type { StartingPods } from './starting-pods.ts'
import { isOfWebhook } from './successors.ts'
import type { RemovalAnswer } from './writers.ts'

/** Pause before the first retry of a refused eviction. The pause doubles with each retry, up to `LONGEST_RETRY_MS`. */
const FIRST_RETRY_MS = 250
const LONGEST_RETRY_MS = 5_000
/** Longest pause after the API server throttles a request, even if its `Retry-After` header contains a longer time. */
const LONGEST_PAUSE_SECONDS = 30
/** If an accepted eviction has not started a pod's termination after this time, noderoll evicts the pod again. */
const NO_EFFECT_MS = 60_000

interface Answered {
  readonly standing: Standing
  readonly atMs: number
  /** Earliest time of the next eviction request for this pod. Infinity means that noderoll does not retry. */
  readonly againAtMs: number
  readonly pauseMs: number
}

export type Evictions = ReturnType<typeof evictions>

/**
 * Evicts the pods of one node in the background, at most `drain.parallelEvictions` at the same time. Calls `onAnswer`
 * after every eviction request, even if it failed.
 */
export function evictions(
  { connections: { cluster }, attempt, target }: Step,
  policy: DrainPolicy,
  send: (pod: PodRecord) => Promise<RemovalAnswer>,
  onAnswer: () => void,
  starting?: StartingPods,
) {
  const answers = new Map<string, Answered>()
  const running = new Map<string, Promise<void>>()
  let wanted: readonly PodRecord[] = []
  let allowedUntilMs = 0
  let timer: NodeJS.Timeout | undefined
  let fatal: unknown = null
  let accepted = 0
  /** Maximum number of parallel requests. It is halved when the API server throttles requests, then increases slowly. */
  let width = policy.parallelEvictions
  let slowedAtMs = Number.NEGATIVE_INFINITY
  let pausedUntilMs = 0
  let isBound = false
  // A budget allows the next eviction a moment after a pod of its workload has become Ready.
  const watch = cluster.watchAllPods((id) => {
    // Beside the restart of a machine, those seconds do not count.
    if (!hasNoMachines(target)) return
    const held = wanted.filter((pod) => answers.get(pod.uid)?.standing.kind === 'held' && workloadOf(pod) === id)
    for (const pod of held) {
      const last = answers.get(pod.uid)
      if (last && last.pauseMs > FIRST_RETRY_MS) note(pod, last.standing, FIRST_RETRY_MS, FIRST_RETRY_MS)
    }
    if (held.length > 0) pump()
  })
  return {
    /**
     * Evicts the pods in the given order. Sends no new requests after `untilMs`. Throws if an earlier request failed
     * with an error that affects all pods. Pass only pods that still exist according to the watch: the eviction of a
     * deleted pod fails, but can still use up the disruption budget.
     */
    want: (pods: readonly PodRecord[], untilMs: number): void => {
      if (fatal !== null) throw fatal
      wanted = pods
      allowedUntilMs = untilMs
      pump()
    },
    /** Stops the retries for this pod until the next `want`. Returns false if a request may still take effect. */
    withdraw: ({ uid }: PodRecord): boolean => {
      const last = answers.get(uid)
      if (running.has(uid) || (last && mayTakeEffect(last.standing, (performance.now() - last.atMs) / 1000)))
        return false
      wanted = wanted.filter((pod) => pod.uid !== uid)
      // Its next turn begins with a request.
      if (last !== undefined) answers.set(uid, { ...last, againAtMs: 0 })
      return true
    },
    /** True if due pods wait only because too many others are starting. */
    isBound: (): boolean => isBound,
    standingOf: ({ uid }: Pick<PodRecord, 'uid'>): Standing => answers.get(uid)?.standing ?? { kind: 'due' },
    /** Starts no more evictions, and waits until the running requests have ended. Returns the number of evicted pods. */
    end: async (): Promise<number> => {
      wanted = []
      watch.close()
      clearTimeout(timer)
      await Promise.all(running.values())
      return accepted
    },
  }

  function pump(): void {
    clearTimeout(timer)
    const now = performance.now()
    if (now > allowedUntilMs || fatal !== null) return
    const dueAtMs = ({ uid }: PodRecord) => answers.get(uid)?.againAtMs ?? 0
    const idle = wanted.filter(({ uid }) => !running.has(uid))
    const due = idle.filter((pod) => dueAtMs(pod) <= now)
    const room = now < pausedUntilMs ? 0 : Math.max(0, Math.floor(width) - running.size)
    const slots = starting?.room ?? room
    isBound = slots < Math.min(room, due.length)
    for (const pod of due.slice(0, Math.min(room, slots))) running.set(pod.uid, evict(pod))
    const next = Math.min(...idle.map(dueAtMs).filter((at) => at > now))
    const again = due.length > room ? Math.max(pausedUntilMs, now) : next
    // A timer is necessary only to continue after a pause or to retry an eviction. When a running request ends, `evict`
    // calls `pump` itself.
    if (Number.isFinite(again) && again > now) timer = setTimeout(pump, again - now + 1)
  }

  async function evict(pod: PodRecord): Promise<void> {
    const [sentAtMs, giveBack] = [performance.now(), starting?.take()]
    try {
      attempt.mayStillAct()
      await heard(pod, await send(pod), sentAtMs)
    } catch (error) {
      failed(pod, error, sentAtMs)
    } finally {
      running.delete(pod.uid)
      if (answers.get(pod.uid)?.standing.kind !== 'asked') giveBack?.()
    }
    pump()
    onAnswer()
  }

  async function heard(pod: PodRecord, answer: RemovalAnswer, sentAtMs: number): Promise<void> {
    if (answer.kind === 'accepted') accepted++
    if (answer.kind === 'accepted' || answer.kind === 'blocked')
      width = Math.min(policy.parallelEvictions, width + 1 / width)
    switch (answer.kind) {
      case 'accepted':
      case 'gone':
        return note(pod, { kind: 'asked' }, NO_EFFECT_MS)
      case 'stopping':
        return note(pod, { kind: 'asked' }, FIRST_RETRY_MS)
      case 'blocked':
        return retry(pod, { kind: 'held', budget: answer.budget, why: answer.why })
      case 'manyBudgets':
        return retry(pod, { kind: 'overruled', why: await nameBudgets(pod) })
      case 'later':
        return note(pod, answer, answer.afterSeconds * 1000)
      case 'slowDown':
        slowDown(answer.afterSeconds, sentAtMs)
        return note(pod, { kind: 'later', why: answer.why }, 0)
      default:
        return answer satisfies never
    }
  }

  /** Kubernetes never evicts a pod that has several disruption budgets. Returns a message that names these budgets. */
  async function nameBudgets(pod: PodRecord): Promise<string> {
    const budgets = await cluster.budgets(pod.namespace, attempt.signal)
    const over = budgets.filter((budget) => selectsPod(budget, pod))
    return `protected by more than one budget (${over.map(podName).join(', ')}), which blocks every eviction`
  }

  /** Retries the eviction after a temporary error. Ends the drain after an error that affects all pods. */
  function failed(pod: PodRecord, error: unknown, sentAtMs: number): void {
    if (!(error instanceof PortError) || (error.kind === 'refused' && error.notAllowed)) {
      fatal ??= error
      return
    }
    const { kind, message: why, retryAfterSeconds } = error
    if (kind === 'throttled') slowDown(retryAfterSeconds ?? 1, sentAtMs)
    if (isTemporary(error)) retry(pod, { kind: 'later', why, ...(isOfWebhook(error) && { isWebhookDown: true }) })
    else note(pod, { kind: 'failed', why }, Number.POSITIVE_INFINITY)
  }

  /** Schedules a retry. The pause doubles with each refusal. */
  function retry(pod: PodRecord, standing: Standing): void {
    const before = answers.get(pod.uid)?.pauseMs ?? 0
    const pauseMs = Math.max(FIRST_RETRY_MS, Math.min(before * 2, LONGEST_RETRY_MS))
    note(pod, standing, pauseMs, pauseMs)
  }

  function note({ uid }: PodRecord, standing: Standing, againInMs: number, pauseMs = 0): void {
    answers.set(uid, { standing, atMs: performance.now(), againAtMs: performance.now() + againInMs, pauseMs })
  }

  /** Pauses new requests and halves `width`. If several parallel requests are throttled, halves `width` only once. */
  function slowDown(askedSeconds: number, sentAtMs: number): void {
    const now = performance.now()
    pausedUntilMs = Math.max(pausedUntilMs, now + Math.min(askedSeconds, LONGEST_PAUSE_SECONDS) * 1000)
    if (sentAtMs <= slowedAtMs) return
    slowedAtMs = now
    width = Math.max(1, width / 2)
  }
}
