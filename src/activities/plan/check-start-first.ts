import { drainedNodes } from '../../core/choice/plan.ts'
import { replicaSetOf } from '../../core/drain/detached.ts'
import { daemonSetOf } from '../../core/drain/filters.ts'
import { ownerOf } from '../../core/drain/returning.ts'
import { sayEvictedFirst, whySecondWriter } from '../../core/drain/start-first.ts'
import { effect } from '../../core/findings/effects.ts'
import { type Finding, refusal, warning } from '../../core/findings/finding.ts'
import { withSummary } from '../../core/findings/summaries.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import { podName } from '../../core/model/pods.ts'
import type { RolloutSpec } from '../../core/model/spec.ts'
import { sayNames } from '../../core/text/lists.ts'
import { isServing } from '../../core/workloads/pod-health.ts'
import { isFinished } from '../../core/workloads/workload.ts'
import { isForbidden } from '../../ports/errors.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { BIND_THE_ROLE, deploymentOf, isOfWebhook, whyEvictedFirst } from '../drain/successors.ts'
import type { Step } from '../run/define-step.ts'
import type { CheckInput, PlanInput } from './check-input.ts'

const REQUESTS_AT_ONCE = 10

/** Tries the permissions for `drain.startFirst` in each namespace with a selected pod. Changes nothing. */
export async function startFirstRefusals({ step, spec: { rollout, drain, job } }: CheckInput): Promise<Finding[]> {
  if (!rollout) return []
  const pods = (await podsBySelector(step, drain)).flat().filter((pod) => replicaSetOf(pod) !== null)
  try {
    for (const pod of new Map(pods.map((one) => [one.namespace, one])).values()) {
      await deploymentOf(step, pod)
      await step.connections.cluster.patchPod(pod, 'dryRun', step.attempt.signal)
    }
    return []
  } catch (error) {
    // The change may have broken that webhook. The drain of an undo works without it.
    if (job?.undo && isOfWebhook(error)) return []
    return [forbidden(refusal, error)]
  }
}

/** Names the selectors without pods, and the workloads on the drained nodes whose successors cannot safely start first. */
export async function startFirstWarnings({ step, spec: { drain }, plan }: PlanInput): Promise<Finding[]> {
  const selected = await podsBySelector(step, drain)
  const unused = selected.flatMap((pods, index) =>
    pods.length > 0
      ? []
      : [
          warning(
            'selectorWithoutPods',
            `drain.startFirst[${index}]`,
            `drain.startFirst[${index}] selects no pod`,
            'check its namespace and labels',
          ),
        ],
  )
  const nodes = new Set<string | null>(drainedNodes(plan.groups))
  const evicted = selected
    .flat()
    .filter((pod) => nodes.has(pod.nodeName) && mayServe(pod) && !pod.mirror && daemonSetOf(pod) === null)
  const samples = [...new Map(evicted.map((pod) => [ownerOf(pod) ?? pod.uid, pod])).values()]
  const check = async (pod: PodRecord) => {
    const deployment = await deploymentOf(step, pod)
    const why = await whyEvictedFirst(step, pod, deployment, 'selector')
    if (why !== null)
      return withSummary(
        warning('evictedFirst', podName(pod), sayEvictedFirst(pod, why)),
        'drain.startFirst does not apply to some selected pods',
      )
    const risk = whySecondWriter(pod, deployment?.replicas ?? 1)
    if (risk === null) return null
    return withSummary(
      effect(
        'warning',
        'sharedVolume',
        podName(pod),
        `drain.startFirst selects pod ${podName(pod)}, so ${risk}`,
        'Select it only if its program allows that. A database does not, and can lose its data',
      ),
      'two pods can write to one volume at once, because drain.startFirst selects the pod',
    )
  }
  const warnings = await inParallel(samples, REQUESTS_AT_ONCE, check).catch((error) => [forbidden(warning, error)])
  return [...unused, ...warnings.flatMap((one) => one ?? [])]
}

/** A writer that is not Ready can heal before its drain, or through it. */
function mayServe(pod: PodRecord): boolean {
  return isServing(pod) || (pod.writesTo !== undefined && !isFinished(pod))
}

/** `auto` has no selectors, and refuses no rollout. The impact of a plan names the workloads that it cannot move. */
function podsBySelector(
  { connections, attempt }: Step,
  { startFirst = [] }: RolloutSpec['drain'],
): Promise<PodRecord[][]> {
  return inParallel(startFirst === 'auto' ? [] : startFirst, REQUESTS_AT_ONCE, (selector) =>
    connections.cluster.selectedPods(selector, attempt.signal),
  )
}

/** Returns the finding for a missing permission. Throws all other errors. */
function forbidden(asLevel: typeof refusal, error: unknown): Finding {
  if (!isForbidden(error)) throw error
  return asLevel('missingPermission', 'drain.startFirst', error.message, BIND_THE_ROLE)
}

/** After a typo in `drain.runOnce`, the workload would run twice. */
export async function runOnceRefusals({ step, spec }: CheckInput): Promise<Finding[]> {
  const names = spec.drain.runOnce ?? []
  const found = await Promise.all(
    names.map((name) => step.connections.cluster.workload(`Deployment ${name}`, step.attempt.signal)),
  )
  const unknown = sayNames(names.filter((_, at) => found[at] === 'gone'))
  const why = `drain.runOnce names ${unknown}, but there is no such Deployment`
  return unknown === '' ? [] : [refusal('unknownWorkload', 'drain.runOnce', why, 'correct that name')]
}
