import { type PoolCapacity, poolCapacities } from '../../core/capacity/pool-capacity.js'
import type { Resize } from '../../core/capacity/resize.js'
import { shortageFindings, undoShortageWarnings } from '../../core/capacity/shortage.js'
import type { RolloutFacts, Work } from '../../core/choice/work.js'
import { daemonSetOf } from '../../core/drain/filters.js'
import { asReturned, asWorking, tiedPods } from '../../core/drain/ties.js'
import { type Finding, impact } from '../../core/findings/finding.js'
import { takesDown } from '../../core/model/batch.js'
import type { Member } from '../../core/model/member.js'
import type { NodeRecord } from '../../core/model/node.js'
import { type PodRecord, podName } from '../../core/model/pods.js'
import type { RolloutSpec } from '../../core/model/spec.js'
import { isToDelete } from '../../core/strategies/rules.js'
import { exposedWorkloads, isToMove } from '../../core/workloads/down-workloads.js'
import { movedPods, planImpact } from '../../core/workloads/impact.js'
import type { PlannedDrain } from '../../core/workloads/impact-facts.js'
import { BALANCERS_UNCHECKED, mayCutOffBalancers, settleAdvice } from '../../core/workloads/load-balancers.js'
import {
  APPS_KINDS,
  byWorkload,
  isFinished,
  partsOf,
  uncheckedKind,
  workloadOf,
  workloadPolicy,
} from '../../core/workloads/workload.js'
import { inParallel } from '../../ports/in-parallel.js'
import type { ReadBudgets } from '../batch/budgets.js'
import { readResizes } from '../capacity/read-resizes.js'
import { moveObstacles } from '../drain/move-obstacles.js'
import { volumeReader } from '../drain/read-volumes.js'
import { readExternalServices } from '../drain/route-reader.js'
import type { Step } from '../run/define-step.js'
import { READS_AT_ONCE } from './workload-reader.js'

/** Limits the time and the memory that a plan needs. */
const MOST_PODS = 20_000

export interface Impact {
  readonly findings: readonly Finding[]
  readonly capacity?: readonly PoolCapacity[]
  /** The checks that only this plan has left out. */
  readonly unchecked: readonly Finding[]
  /** The pods on the nodes that the plan changes. */
  readonly disturbed: readonly PodRecord[]
  /** The UIDs of the pods that `drain.startFirst: auto` will move. */
  readonly moved: ReadonlySet<string>
  /** The pods that are not Ready, except those on a node that the rollout first returns to service. */
  readonly unready: readonly PodRecord[]
  /** Returns the UIDs of the disturbed pods that neither another node nor a spare can run. */
  findTied(): ReadonlySet<string>
}

/** Finds out what the planned changes do to the workloads. */
export async function readImpact(
  step: Step,
  spec: RolloutSpec,
  facts: Pick<RolloutFacts, 'pools' | 'members'> & { readonly nodes: readonly NodeRecord[] },
  works: readonly Work[],
  readBudgets: ReadBudgets,
): Promise<Impact> {
  const members = works.filter(takesDown).map(({ member }) => member)
  if (members.length === 0)
    return { findings: [], unchecked: [], disturbed: [], moved: new Set(), unready: [], findTied: () => new Set() }
  const { pods: listed, notes } = await readPods(step)
  const volumes = volumeReader(step)
  const pods = await volumes.addTo(listed)
  const names = new Set(members.map(({ node }) => node?.name))
  const disturbed = pods.filter(({ nodeName }) => names.has(nodeName ?? ''))
  const [resizes, daemonSets, warnings] = await Promise.all([
    readResizes(step, [...new Set(works.filter(({ how }) => how !== 'return').map(({ member }) => member))]),
    existingDaemonSets(step, disturbed),
    missingPermissions(step, spec, disturbed),
  ])
  const drains = plannedDrains(facts.pools, members, resizes)
  const exposed = exposedWorkloads({ pods, drains })
  const budgets = exposed.length > 0 || disturbed.some(({ runsToEnd }) => runsToEnd) ? await readBudgets() : []
  const { nodes } = facts
  const policies = { policy: spec.drain, workloads: workloadPolicy(spec) }
  const read = { nodes, pods, drains, daemonSets, budgets, ...policies, silentSeconds: 0 }
  const obstacles = await moveObstacles(
    step,
    exposed.filter((one) => isToMove(one, read)),
  )
  const drained = nodes.filter(({ name }) => drains.has(name))
  const services = mayCutOffBalancers(drained, spec.drain) ? await readExternalServices(step) : []
  const returning = new Set(works.filter((work) => !takesDown(work)).map(({ member }) => member.node?.name))
  const withoutSpare = disturbed.filter(({ nodeName }) => drains.get(nodeName ?? '')?.hasSpare === false)
  const placed = pods.filter(({ nodeName }) => nodeName !== null)
  const worked = new Set(works.map(({ member }) => member.node?.name))
  const afterwards = nodes.map((node) => (worked.has(node.name) ? asWorking(node) : asReturned(node)))
  const room = { nodes: afterwards, pods: placed, policy: policies.workloads }
  const shortages = spec.job?.undo ? undoShortageWarnings(room, resizes) : shortageFindings(room, resizes)
  return {
    ...(resizes.length > 0 && { capacity: poolCapacities(facts.members, pods, resizes) }),
    findings: [
      ...shortages,
      ...planImpact({ ...read, obstacles }),
      ...settleAdvice(services ?? []),
      ...notes,
      ...warnings,
    ],
    unchecked: [...(services === null ? [BALANCERS_UNCHECKED] : []), ...volumes.unchecked],
    disturbed,
    unready: pods.filter(
      (pod) => !pod.ready && !pod.terminating && !isFinished(pod) && !returning.has(pod.nodeName ?? ''),
    ),
    findTied: () => new Set(tiedPods(withoutSpare, nodes.map(asReturned)).map(({ uid }) => uid)),
    moved: movedPods({ ...read, obstacles }),
  }
}

async function readPods({ connections, attempt }: Step): Promise<{ pods: PodRecord[]; notes: Finding[] }> {
  const pods: PodRecord[] = []
  const search = { namespace: null, selector: null, mostPods: MOST_PODS }
  const isWhole = await connections.cluster.searchPods(search, (pod) => pods.push(pod), attempt.signal)
  const last = pods.at(-1)
  if (isWhole || last === undefined) return { pods, notes: [] }
  // The last workload may have more pods.
  const cut = workloadOf(last)
  return {
    pods: pods.filter((pod) => cut === null || workloadOf(pod) !== cut),
    notes: [
      impact(
        'podsUnread',
        'cluster',
        `unknown for the pods after ${podName(last)}: a plan reads only the first ${MOST_PODS} pods of a cluster`,
      ),
    ],
  }
}

function plannedDrains(
  pools: RolloutFacts['pools'],
  members: readonly Member[],
  resizes: readonly Resize[],
): Map<string, PlannedDrain> {
  const drains = new Map<string, PlannedDrain>()
  const sizes = new Map(resizes.map(({ node, to, fallbacks }) => [node.name, [to, ...fallbacks]]))
  for (const { node, machine, need, pool: name } of members) {
    if (node === null || !need.drains) continue
    const pool = pools.find((one) => one.name === name)
    const newSizes = new Map(sizes.get(node.name)?.map((size) => [size.offering, size]))
    const surge = pool?.limits?.maxSurge
    const hasSpare = isToDelete({ ...need, how: 'roll' }) && !(surge && 'count' in surge && surge.count === 0)
    drains.set(node.name, { hasSpare, size: machine, newSizes })
  }
  return drains
}

async function existingDaemonSets({ connections, attempt }: Step, pods: readonly PodRecord[]): Promise<Set<string>> {
  const owners = [...new Set(pods.flatMap((pod) => daemonSetOf(pod) ?? []))]
  const exists = await inParallel(owners, READS_AT_ONCE, (owner) => {
    const [namespace = '', name = ''] = owner.split('/')
    return connections.cluster.daemonSetExists(namespace, name, attempt.signal)
  })
  return new Set(owners.filter((_, index) => exists[index]))
}

/** Reads one workload of each kind. */
async function missingPermissions(step: Step, spec: RolloutSpec, pods: readonly PodRecord[]): Promise<Finding[]> {
  if (workloadPolicy(spec).recovery === 'ignore') return []
  const ids = [...byWorkload(pods).keys()]
  const samples = APPS_KINDS.flatMap((kind) => ids.find((id) => partsOf(id).kind === kind) ?? [])
  const found = await Promise.all(samples.map((id) => step.connections.cluster.workload(id, step.attempt.signal)))
  return samples.filter((_, index) => found[index] === 'forbidden').map(uncheckedKind)
}
