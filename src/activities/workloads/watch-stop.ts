import type { Broken } from '../../api/workloads.ts'
import { isDetached, replicaSetOf } from '../../core/drain/detached.ts'
import { servedWorkload } from '../../core/drain/left-down.ts'
import { type AwaitedMove, forSingletons } from '../../core/drain/singletons.ts'
import { safestFirst } from '../../core/findings/remedy.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import { failingSuccessors } from '../../core/rescue/noted-pods.ts'
import { bounded } from '../../core/text/lists.ts'
import { outagePatience, withShorterStart } from '../../core/workloads/pod-health.ts'
import { harmInSoak } from '../../core/workloads/waiting.ts'
import { lackingPods, type Standing, sayStanding } from '../../core/workloads/watch.ts'
import { workloadPolicy } from '../../core/workloads/workload.ts'
import { tellCrashes } from '../../ports/crashes.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import type { Step } from '../run/define-step.ts'
import { brokenWorkloads, failingWorkloads } from './broken-recovery.ts'
import type { ChangedFacts } from './changed-facts.ts'
import { type Survey, surveyOf } from './survey.ts'
import { unfitNodes } from './unfit-nodes.ts'
import { READS_AT_ONCE } from './workload-reader.ts'

/** Explains why the watch stops a job. It notes the failing successors, because the end of their drain removes them. */
export async function stopFor(hopeless: readonly Standing[], seen: Survey, facts: ChangedFacts): Promise<Broken> {
  const { step, spec, pods, around } = seen
  // A pod that has not started within the patience no longer counts as starting.
  const survey = surveyOf({ ...seen, around: withShorterStart(around, outagePatience(around)) })
  const failing = (await survey.withTroubled(hopeless.map(({ judged }) => judged.id))).filter(
    ({ id, verdict }) => verdict === 'harmed' || hopeless.some(({ judged }) => judged.id === id),
  )
  const successors = failingSuccessors(failing, pods)
  await tellCrashes(successors, step.target.kubernetes)

  const harmed = hopeless.map((one) => ({ ...one.judged, why: sayStanding(one) }))
  const isEarly = hopeless.some(({ hurtSeconds }) => hurtSeconds < around.timeoutSeconds)
  const { timeoutSeconds } = workloadPolicy(spec)
  const broken = isEarly
    ? failingWorkloads(harmed, timeoutSeconds)
    : brokenWorkloads(harmed, timeoutSeconds, { kind: 'atEnd' })
  const moves = await inParallel(pods.where(isDetached), READS_AT_ONCE, (pod) => awaitedMove(pod, hopeless, step))
  return {
    ...broken,
    remedies: safestFirst([...(broken.remedies ?? []), ...forSingletons(moves.flat(), false)]),
    failing: bounded(failing.map(({ id }) => id)),
    unfit: await unfitNodes(failing, facts.changed, survey),
    successors,
    harms: bounded(failing.flatMap(harmInSoak)),
  }
}

async function awaitedMove(old: PodRecord, hopeless: readonly Standing[], step: Step): Promise<AwaitedMove[]> {
  const own = hopeless.find(({ judged }) => judged.id === servedWorkload(old))
  const [successor] = own ? lackingPods(own.judged) : []
  if (successor === undefined) return []
  const deployment = await step.connections.cluster.deploymentOf(
    old.namespace,
    replicaSetOf(old) ?? '',
    step.attempt.signal,
  )
  return deployment === null ? [] : [{ deployment, successor }]
}
