import type { SoakReport } from '../../core/admission/soak.js'
import { nameOf } from '../../core/model.js'
import type { PodRecord } from '../../core/pods.js'
import { bounded } from '../../core/progress.js'
import { brokenNodes, changedNodes, sinceByName } from '../../core/workloads/changed-nodes.js'
import type { Disturbed } from '../../core/workloads/ledger.js'
import { type Circumstances, judgeWorkload } from '../../core/workloads/verdict.js'
import {
  isDaemonSet,
  isServing,
  lostPods,
  sayUnready,
  workloadOf,
  workloadPolicy,
} from '../../core/workloads/workload.js'
import { inParallel } from '../../ports/in-parallel.js'
import { readFacts } from '../cluster/facts.js'
import { defineStep, type Step } from '../run/define-step.js'
import { READS_AT_ONCE, type WorkloadOnNode, WorkloadReader } from '../workloads/workload-reader.js'

/** A check reads the pods of this many of the latest changed nodes. */
const MOST_NODES = 20
const MOST_SIBLINGS = 500

type Harm = SoakReport['harmed']

/** Checks all changed nodes, the workloads that the rollout has disturbed, and the new pods on the latest nodes. */
export const checkSoak = defineStep<'checkSoak'>(
  { does: 'check the changed nodes of', refusedAs: 'SoakFailed' },
  async ({ spec, workloads, changes, pool }, step) => {
    const cached = changedNodes(await readFacts(step, spec.pools, 'recent'), changes)
    // The cache of this worker can be older than the last verification.
    const isWhole = brokenNodes(cached).length === 0
    const changed = isWhole ? cached : changedNodes(await readFacts(step, spec.pools, 'now'), changes)
    const reader = new WorkloadReader(step, spec)
    const names = changed.flatMap(({ member }) => (member.pool === pool ? nameOf(member) : [])).slice(-MOST_NODES)
    const pods = (await inParallel(names, READS_AT_ONCE, reader.podsOn)).flat()
    const hasPods = pods.some((pod) => isServing(pod) && !pod.mirror && !isDaemonSet(workloadOf(pod) ?? ''))
    const ofNodes = { brokenNodes: bounded(brokenNodes(changed)), hasPods }
    if (workloadPolicy(spec).recovery === 'ignore') return { ...ofNodes, harmed: [] }

    const around: Circumstances = { nowMs: reader.nowMs, changed: sinceByName(changed), inProgress: new Set() }
    const suspects = names.filter((name) => pods.some((pod) => pod.nodeName === name && isFailing(pod)))
    const present = (await inParallel(suspects, 1, (name) => reader.workloadsOn(name))).flat()
    const harmed = [
      ...(await inParallel(present, READS_AT_ONCE, (one) => harmOnNode(one, reader, step, around))),
      ...(await inParallel(workloads, READS_AT_ONCE, (one) => harmOfDisturbed(one, reader, around))),
    ].flat()
    return { ...ofNodes, harmed: bounded([...new Map(harmed.map((one) => [one.id, one])).values()]) }
  },
)

function isFailing(pod: PodRecord): boolean {
  return !pod.ready && !pod.terminating
}

async function harmOfDisturbed(before: Disturbed, reader: WorkloadReader, around: Circumstances): Promise<Harm> {
  const workload = await reader.workload(before.id)
  if (workload === null || lostPods(before, workload) === 0) return []
  const { now, unready } = await reader.withPods(before.id, workload)
  const verdict = judgeWorkload(before, now, unready, around)
  return verdict.kind === 'harmed' ? [{ id: before.id, why: verdict.why }] : []
}

/** A new pod that fails on a changed node counts only if a pod from the same template is Ready on an old node. */
async function harmOnNode(
  { now: { id }, pods }: WorkloadOnNode,
  reader: WorkloadReader,
  { connections, attempt }: Step,
  { changed }: Circumstances,
): Promise<Harm> {
  const failing = pods.find(isFailing)
  const workload = await reader.workload(id)
  if (failing === undefined || workload === null || isDaemonSet(id)) return []
  const templateOf = (pod: PodRecord): string => `${pod.controller?.name} ${pod.labels['controller-revision-hash']}`
  let runsElsewhere = false
  const see = (pod: PodRecord): void => {
    runsElsewhere ||= isServing(pod) && !changed.has(pod.nodeName ?? '') && templateOf(pod) === templateOf(failing)
  }
  const search = { namespace: failing.namespace, selector: workload.selector, mostPods: MOST_SIBLINGS }
  await connections.cluster.searchPods(search, see, attempt.signal)
  return runsElsewhere ? [{ id, why: `${id} runs on old nodes, but ${sayUnready(failing)}` }] : []
}
