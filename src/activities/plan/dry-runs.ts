import { EVICT, type Permission } from '../../core/access/permissions.ts'
import type { Denial } from '../../core/forecast/impact-facts.ts'
import type { PodTemplate } from '../../core/model/pod-template.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import { isServing } from '../../core/workloads/pod-health.ts'
import { byWorkload, isOfOperator } from '../../core/workloads/workload.ts'
import { PortError } from '../../ports/errors.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import type { Reading } from '../run/reading.ts'
import { once, READS_AT_ONCE } from '../workloads/workload-reader.ts'

const CREATE_PODS: Permission = { verb: 'create', group: '', resource: 'pods' }
/** Each dry run calls the webhooks of the cluster. */
const MOST_WORKLOADS = 500

export interface DryRuns {
  readonly denials: ReadonlyMap<WorkloadId, Denial>
  readonly tried: number
  /** The workloads without an answer: for lack of the right, beyond the limits, or after an error. */
  readonly untried: number
}

/** Asks admission about the next pod of each workload. noderoll cannot know what an operator would send. */
export async function trySuccessors(
  step: Reading,
  evicted: readonly PodRecord[],
  seconds: number,
): Promise<DryRuns & { readonly successors: readonly PodRecord[] }> {
  const workloads = [...byWorkload(evicted.filter(isServing))].filter(([id]) => !isOfOperator(id))
  const [startMs, passed] = [performance.now(), new Set<PodRecord | undefined>()]
  const verdicts = await tryEach(step, workloads, CREATE_PODS, seconds, async (pod) => {
    const verdict = await step.connections.cluster.trySuccessor(pod, step.attempt.signal)
    if (verdict === 'admitted') passed.add(pod)
    return verdict
  })
  const due = workloads.filter(([, [pod]]) => passed.has(pod))
  const admitted = await admitEach(step, due, seconds - (performance.now() - startMs) / 1000)
  return { ...verdicts, successors: [...admitted.values()] }
}

/** Asks admission about each template whose pods do not show what it adds. */
export async function admitTemplates(
  step: Reading,
  templates: readonly PodTemplate[],
  seconds: number,
): Promise<PodTemplate[]> {
  const due = templates.filter(({ admission }) => admission !== 'shown')
  const workloads = due.map(({ id, pod }): [WorkloadId, PodRecord[]] => [id, [pod]])
  const admitted = await admitEach(step, workloads, seconds)
  return templates.map((one) => {
    const pod = admitted.get(one.pod)
    return pod ? { ...one, pod, admission: 'dryRun' } : one
  })
}

async function admitEach(
  step: Reading,
  workloads: [WorkloadId, PodRecord[]][],
  seconds: number,
): Promise<Map<PodRecord, PodRecord>> {
  const admitted = new Map<PodRecord, PodRecord>()
  await tryEach(step, workloads, CREATE_PODS, seconds, async (pod) => {
    const next = await step.connections.cluster.admittedPod(pod, step.attempt.signal)
    if (next) admitted.set(pod, next)
    return 'admitted'
  })
  return admitted
}

/** Finds the webhooks that refuse an eviction. The forecast explains the budgets. */
export function tryEvictions(step: Reading, evicted: readonly PodRecord[], seconds: number): Promise<DryRuns> {
  return tryEach(step, [...byWorkload(evicted.filter(isServing))], EVICT, seconds, async (pod) => {
    const answer = await step.connections.cluster.tryEviction(pod, step.attempt.signal).catch((error: unknown) => {
      if (!(error instanceof PortError)) throw error
      return { kind: 'failed', why: error.answer ?? error.message }
    })
    if ('why' in answer && /webhook "|denied request/.test(answer.why)) return { why: answer.why, isCertain: false }
    return ['failed', 'slowDown'].includes(answer.kind) ? 'unknown' : 'admitted'
  })
}

/** Tries one pod of each workload, where the login has the right already. Those with data go first. */
async function tryEach(
  { connections, attempt }: Reading,
  workloads: [WorkloadId, PodRecord[]][],
  permission: Permission,
  seconds: number,
  send: (pod: PodRecord) => Promise<Denial | 'admitted' | 'unknown'>,
): Promise<DryRuns> {
  const isAllowed = once((namespace) => connections.cluster.isAllowed({ ...permission, namespace }, attempt.signal))
  const hasData = ([, [pod]]: [WorkloadId, PodRecord[]]): number => Number(Boolean(pod?.claims.length))
  const [denials, untilMs] = [new Map<WorkloadId, Denial>(), performance.now() + seconds * 1000]
  let sent = 0
  const answerFor = async (pod: PodRecord | undefined): ReturnType<typeof send> => {
    if (pod === undefined || sent >= MOST_WORKLOADS || performance.now() > untilMs) return 'unknown'
    return (await isAllowed(pod.namespace)) !== false && sent++ < MOST_WORKLOADS ? await send(pod) : 'unknown'
  }
  workloads.sort((a, b) => hasData(b) - hasData(a))
  const answers = await inParallel(workloads, READS_AT_ONCE, async ([id, [pod]]) => {
    const answer = await answerFor(pod).catch((error: unknown) => {
      if (!(error instanceof PortError)) throw error
      return 'unknown' as const
    })
    if (typeof answer === 'object') denials.set(id, answer)
    return answer
  })
  const untried = answers.filter((one) => one === 'unknown').length
  return { denials, tried: answers.length - untried, untried }
}
