import type { SoakReport } from '../../core/admission/soak.js'
import { replicaSetOf } from '../../core/drain/detached.js'
import { nameOf } from '../../core/model/member.js'
import type { NodeRecord } from '../../core/model/node.js'
import type { PodRecord } from '../../core/pods.js'
import { bounded } from '../../core/progress.js'
import { hasArrived, isCarried } from '../../core/steering/donor.js'
import type { Observed } from '../../core/steering/state.js'
import { withFirstBaselines } from '../../core/workloads/baselines.js'
import { brokenNodes, isStaying, sinceByName } from '../../core/workloads/changed-nodes.js'
import type { Disturbed } from '../../core/workloads/ledger.js'
import { type Room, roomOn } from '../../core/workloads/room.js'
import { type Circumstances, judgeWorkload } from '../../core/workloads/verdict.js'
import {
  byWorkload,
  isDaemonSet,
  isFinished,
  isServing,
  lostPods,
  sayUnready,
  workloadPolicy,
} from '../../core/workloads/workload.js'
import { inParallel } from '../../ports/in-parallel.js'
import { defineStep, type Step } from '../run/define-step.js'
import { type ChangedFacts, lostOffers, readChanged } from '../workloads/changed-facts.js'
import { READS_AT_ONCE, type WorkloadOnNode, WorkloadReader } from '../workloads/workload-reader.js'
import { findDonor } from './find-donor.js'

/** A check reads the pods of this many of the latest changed nodes. */
const MOST_NODES = 20
const MOST_SIBLINGS = 500
const MOST_NAMED = 3

type Harm = SoakReport['harmed']

/** Checks all changed nodes, the workloads that the rollout has disturbed, and the new pods on the latest nodes. */
export const checkSoak = defineStep<'checkSoak'>(
  { does: 'check the changed nodes of', refusedAs: 'SoakFailed' },
  async ({ spec, workloads, changes, pool, donorSearch }, step) => {
    const cached = await readChanged(step, spec, changes, 'recent')
    // The cache of this worker can be older than the last verification.
    const facts = whyBroken(cached, pool).length === 0 ? cached : await readChanged(step, spec, changes, 'now')
    const { changed, waiting, unchanged } = facts
    const reader = new WorkloadReader(step, spec)
    const ofPool = changed.flatMap(({ member }) => (member.pool === pool ? member : []))
    const latest = ofPool.slice(-MOST_NODES)
    const names = latest.map(nameOf)
    const pods = (await inParallel(names, READS_AT_ONCE, reader.podsOn)).flat()
    const observed = observedOn(ofPool.map(nameOf), pods)
    const broken = bounded(whyBroken(facts, pool))
    const roomOf = (node: NodeRecord): Room =>
      roomOn(
        node,
        pods.filter((pod) => pod.nodeName === node.name && !isFinished(pod)),
      )
    const rooms = latest.flatMap(({ node }) => (node === null ? [] : roomOf(node)))
    const afterDonor = (donorSearch?.tried.length ?? 0) > 0
    const isFilled = rooms.some((room) => room.pods.some((pod) => hasArrived(pod, room.node, afterDonor)))
    const needsDonor = donorSearch !== undefined && broken.length === 0 && !isFilled
    const donor = needsDonor ? await findDonor(step, spec, pool, donorSearch, rooms) : undefined
    const ofNodes = { brokenNodes: broken, hasPods: observed.pods > 0, observed, donor }
    const disturbed = withFirstBaselines(facts.baselines, workloads)
    const lost = bounded(await lostOffers(reader, spec, facts))
    if (workloadPolicy(spec).recovery === 'ignore' && disturbed.length === 0) return { ...ofNodes, harmed: lost }

    const inProgress = new Set(spec.settles ? waiting.map(nameOf) : [])
    const around: Circumstances = { nowMs: reader.nowMs, changed: sinceByName(changed), inProgress, unchanged }
    const suspects = names.filter((name) => pods.some((pod) => pod.nodeName === name && isFailing(pod)))
    const present = (await inParallel(suspects, 1, (name) => reader.workloadsOn(name))).flat()
    const harmed = [
      ...lost,
      ...(await inParallel(present, READS_AT_ONCE, (one) => harmOnNode(one, reader, step, around))),
      ...(await inParallel(disturbed, READS_AT_ONCE, (one) => harmOfDisturbed(one, reader, around))),
    ].flat()
    return { ...ofNodes, harmed: bounded([...new Map(harmed.map((one) => [one.id, one])).values()]) }
  },
)

function observedOn(nodes: readonly string[], pods: readonly PodRecord[]): Observed {
  const running = pods.filter((pod) => isCarried(pod) && isServing(pod))
  const workloads = [...byWorkload(running).keys()]
  return {
    nodes: nodes.slice(0, MOST_NAMED),
    nodeCount: nodes.length,
    pods: running.length,
    workloads: workloads.slice(0, MOST_NAMED),
    workloadCount: workloads.length,
  }
}

/** A soak that has no node to watch proves nothing. */
function whyBroken({ changed }: ChangedFacts, pool: string): string[] {
  const members = changed.map(({ member }) => member)
  if (members.some((member) => member.pool === pool && isStaying(member))) return brokenNodes(members)
  return [
    'its changed nodes are gone, or another tool is taking them down. Find that tool; the next rollout repeats the stage',
  ]
}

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
  const templateOf = (pod: PodRecord): string =>
    `${replicaSetOf(pod) ?? pod.controller?.name} ${pod.labels['controller-revision-hash']}`
  let runsElsewhere = false
  const see = (pod: PodRecord): void => {
    runsElsewhere ||= isServing(pod) && !changed.has(pod.nodeName ?? '') && templateOf(pod) === templateOf(failing)
  }
  const search = { namespace: failing.namespace, selector: workload.selector, mostPods: MOST_SIBLINGS }
  await connections.cluster.searchPods(search, see, attempt.signal)
  return runsElsewhere ? [{ id, why: `${id} runs on old nodes, but ${sayUnready(failing)}` }] : []
}
