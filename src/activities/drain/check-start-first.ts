import { replicaSetOf } from '../../core/drain/detached.js'
import { daemonSetOf } from '../../core/drain/filters.js'
import { ownerOf } from '../../core/drain/returning.js'
import { sayEvictedFirst } from '../../core/drain/start-first.js'
import type { PodRecord } from '../../core/pods.js'
import type { RolloutSpec } from '../../core/spec.js'
import { isServing } from '../../core/workloads/workload.js'
import { PortError } from '../../ports/errors.js'
import { inParallel } from '../../ports/in-parallel.js'
import type { Step } from '../run/define-step.js'
import { deploymentOf, namingTheRole, whyEvictedFirst } from './successors.js'

const REQUESTS_AT_ONCE = 10

/** Tries the permissions for `drain.startFirst` in each namespace with a selected pod. Changes nothing. */
export async function startFirstRefusals(step: Step, { rollout, drain }: RolloutSpec): Promise<string[]> {
  if (!rollout) return []
  const pods = (await podsBySelector(step, drain)).flat().filter((pod) => replicaSetOf(pod) !== null)
  try {
    for (const pod of new Map(pods.map((one) => [one.namespace, one])).values()) {
      await deploymentOf(step, pod)
      await step.connections.cluster.patchPod(pod, 'dryRun', step.attempt.signal)
    }
    return []
  } catch (error) {
    return [sayForbidden(error)]
  }
}

/** Names the selectors without pods, and the workloads on the `drained` nodes whose successors cannot start first. */
export async function startFirstWarnings(
  step: Step,
  { drain }: RolloutSpec,
  drained: readonly string[],
): Promise<string[]> {
  const selected = await podsBySelector(step, drain)
  const unused = selected.flatMap((pods, index) =>
    pods.length > 0 ? [] : [`drain.startFirst[${index}] selects no pod; check its namespace and labels`],
  )
  const nodes = new Set<string | null>(drained)
  const evicted = selected
    .flat()
    .filter((pod) => nodes.has(pod.nodeName) && isServing(pod) && !pod.mirror && daemonSetOf(pod) === null)
  const samples = [...new Map(evicted.map((pod) => [ownerOf(pod) ?? pod.uid, pod])).values()]
  const check = async (pod: PodRecord) => {
    const why = await whyEvictedFirst(step, pod, await deploymentOf(step, pod))
    return why && sayEvictedFirst(pod, why)
  }
  const warnings = await inParallel(samples, REQUESTS_AT_ONCE, check).catch((error) => [sayForbidden(error)])
  return [...unused, ...warnings.flatMap((warning) => warning ?? [])]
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

/** Returns the message for a missing permission. Throws all other errors. */
function sayForbidden(error: unknown): string {
  const named = namingTheRole(error)
  if (named instanceof PortError && named.notAllowed) return named.message
  throw error
}
