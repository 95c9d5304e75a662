import { rolesOf } from '../../core/cluster/drain-roles.ts'
import { faultsOfNewNodes } from '../../core/forecast/new-nodes.ts'
import { CAP_OLD_POOL, whyPoolHasGrown } from '../../core/goals/drain.ts'
import { nameOf } from '../../core/model/member.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import type { WorkloadPolicy } from '../../core/model/spec.ts'
import type { Harm, Observed } from '../../core/model/steering-state.ts'
import { brokenNodes } from '../../core/safety/health.ts'
import { hasArrived, isCarried } from '../../core/steering/donor.ts'
import { withNewKernel } from '../../core/tasks/old-kernels.ts'
import { bounded } from '../../core/text/lists.ts'
import { isStaying } from '../../core/workloads/changed-nodes.ts'
import { isServing } from '../../core/workloads/pod-health.ts'
import { type Room, roomOn } from '../../core/workloads/room.ts'
import { harmInSoak } from '../../core/workloads/waiting.ts'
import { byWorkload, isFinished, workloadPolicy } from '../../core/workloads/workload.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { readFacts } from '../cluster/facts.ts'
import type { Step } from '../run/define-step.ts'
import { defineStep } from '../run/define-step.ts'
import { type ChangedFacts, lostOffers, readChanged, surveyChange } from '../workloads/changed-facts.ts'
import { restartWarnings } from '../workloads/restarts.ts'
import { learnFrom } from '../workloads/stored-baseline.ts'
import { READS_AT_ONCE, WorkloadReader } from '../workloads/workload-reader.ts'
import { findDonor } from './find-donor.ts'
import { noteCrashes } from './note-crashes.ts'
import { owedPods } from './owed-pods.ts'
import { protectCanaries } from './protect-canaries.ts'

/** A check reads the pods of this many of the latest changed nodes. */
const MOST_NODES = 20
const MOST_NAMED = 3

/** Checks all changed nodes, all workloads, and the new pods on the latest nodes. */
export const checkSoak = defineStep<'checkSoak'>(
  { does: ({ changed }) => `check the ${changed} nodes of`, refusedAs: 'SoakFailed' },
  async ({ spec, workloads, changes, pool, donorSearch }, step) => {
    const cached = await readChanged(step, spec, changes, 'recent', 'latest')
    // The cache of this worker can be older than the last verification.
    const facts =
      spec.job?.drain || whyBroken(cached, pool).length === 0 ? cached : await readChanged(step, spec, changes, 'now')
    const { changed } = facts
    const reader = new WorkloadReader(step, 'recent')
    const ofPool = withNewKernel(changed.flatMap(({ member }) => (member.pool === pool ? member : [])))
    const latest = ofPool.slice(-MOST_NODES)
    const ofMove = spec.job?.drain && (await readNewNodes(step, workloadPolicy(spec)))
    if (!ofMove) await protectCanaries(step, latest)
    const names = latest.map(nameOf)
    const pods = (await inParallel(names, READS_AT_ONCE, reader.podsOn)).flat()
    const observed = observedOn(ofPool.map(nameOf), pods)
    const broken = ofMove?.broken ?? bounded(whyBroken(facts, pool))
    const roomOf = (node: NodeRecord): Room =>
      roomOn(
        node,
        pods.filter((pod) => pod.nodeName === node.name && !isFinished(pod)),
      )
    const rooms = latest.flatMap(({ node }) => (node === null ? [] : roomOf(node)))
    const afterDonor = (donorSearch?.tried.length ?? 0) > 0
    const isFilled = rooms.some((room) => room.pods().some((pod) => hasArrived(pod, room.node, afterDonor)))
    // A broken node fails the soak anyway, and the advice to start a pod there would not work.
    const owed = broken.length === 0 ? await owedPods(step, spec, reader, facts, pool, rooms) : null
    const needsDonor = donorSearch !== undefined && broken.length === 0 && (!isFilled || !!owed?.workloads.length)
    const donor = needsDonor ? await findDonor(step, spec, pool, donorSearch, rooms, owed?.workloads) : undefined
    const ofNodes = { brokenNodes: broken, hasPods: observed.pods > 0, observed, donor }
    const lost = bounded([
      ...(await lostOffers(reader, spec, facts)),
      ...(ofMove?.harmed ?? []),
      ...(owed && !donor && !owed.isTestedLater ? [owed.harm] : []),
    ])
    if (!facts.areChecked) return { ...ofNodes, harmed: lost }

    // The soak has its own clock for each workload. So it asks what would fail at the time limit.
    const waitedSeconds = workloadPolicy(spec).timeoutSeconds
    const survey = await surveyChange(step, facts, { spec, reader, open: workloads, inProgress: [], waitedSeconds })
    const judged = await survey.withTroubled(workloads.map(({ id }) => id))
    await learnFrom(survey, judged)
    const harms = judged.flatMap(harmInSoak)
    const [restarts] = restartWarnings(survey)
    return { ...ofNodes, restarts, harmed: bounded([...lost, ...harms]) }
  },
)

/** The new nodes of a move come and go with their autoscaler. So a fault of one gets as much time as that of a workload. */
async function readNewNodes(step: Step, workloads: WorkloadPolicy): Promise<{ broken: string[]; harmed: Harm[] }> {
  const facts = await readFacts(step, [], 'recent')
  const pods = await step.connections.cluster.allPods('recent', step.attempt.signal)
  await noteCrashes(step, facts, { ...rolesOf(facts.members), pods, workloads })
  const grown = whyPoolHasGrown(facts)
  return {
    broken: grown ? [`${grown}; ${CAP_OLD_POOL.text}`] : [],
    harmed: faultsOfNewNodes({ ...rolesOf(facts.members), pods }),
  }
}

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
