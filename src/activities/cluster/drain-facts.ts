import { isOwn } from '../../core/change/events.ts'
import { membersInRoles, rolesIn } from '../../core/cluster/drain-roles.ts'
import { receiversOf } from '../../core/drain/receivers.ts'
import { drain as goal } from '../../core/goals/drain.ts'
import { isEmptied } from '../../core/model/drain-mark.ts'
import { keyOf } from '../../core/model/machine-key.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { DRAIN_POOL, hasNoMachines } from '../../core/model/node-drain.ts'
import { NO_SETTINGS } from '../../core/model/pool.ts'
import type { EffectivePool } from '../../core/pools/settings.ts'
import type { Step } from '../run/define-step.ts'
import type { ClusterFacts, ReadNodes } from './cluster-facts.ts'

/** For the estimate of a plan. */
const NODE_SECONDS = 60

const POOL: EffectivePool = {
  name: DRAIN_POOL,
  type: 'worker',
  select: { kind: 'rest' },
  maxUnavailable: { count: 1 },
  asked: NO_SETTINGS,
  settings: NO_SETTINGS,
  previous: NO_SETTINGS,
}

/** The cluster as a drain sees it. Most steps lack the spec, so they take the selection from the open change. */
export async function readDrainFacts(step: Step, readNodes: ReadNodes): Promise<ClusterFacts> {
  const [{ records, cluster }, { signal }, { spec = {} }] = [step.connections, step.attempt, step]
  const [record, nodes] = await Promise.all([
    records.read(signal),
    readNodes === 'now' ? cluster.nodes(signal) : cluster.recentNodes(signal),
  ])
  const isNewJob = spec.job?.drain !== undefined && !spec.job.hasBegun
  const changes = record.value.changes?.filter((one) => !isNewJob || isOwn(one, step.holder)) ?? []
  const [{ drain = spec.job?.drain ?? {}, due = undefined, touched = [] } = {}] = changes
  const roles = rolesIn(nodes, drain, due)

  const mayBeOutdated = (node: NodeRecord): boolean => touched.includes(keyOf(node.name)) && !isEmptied(node)
  if (readNodes === 'recent' && roles.sources.some(mayBeOutdated)) return readDrainFacts(step, 'now')

  const members = membersInRoles(roles)
  const own = new Set(members.map(({ node }) => node))
  const facts = {
    record: { ...record, value: { ...record.value, nodeSeconds: { [DRAIN_POOL]: NODE_SECONDS } } },
    pools: [{ ...POOL, ...(spec.workerLimit && { maxUnavailable: spec.workerLimit }) }],
    members,
    nodes,
    outsiders: nodes.filter((node) => !own.has(node)),
    machines: members.map(({ machine }) => machine),
    changes,
    nowMs: Date.now(),
    // A drain needs no identity, because it stores nothing that another cluster could misread.
    identity: '',
    signals: new Map(),
    unclaimed: [],
    problems: [],
    leaving: [],
    machineGroups: [],
    hiddenChanges: [],
  }
  return { ...facts, ...goal.assess(facts, spec) }
}

/** Each node that has got a moved pod counts as changed. So the watch, the blame and the move back serve each drain. */
export async function withReceivers(step: Step, facts: ClusterFacts): Promise<ClusterFacts> {
  const { changes, nodes, members } = facts
  if (!hasNoMachines(step.target) || changes.every(({ workloads }) => workloads.length === 0)) return facts
  const pods = await step.connections.cluster.allPods('recent', step.attempt.signal)
  const targets = receiversOf(changes, nodes, members, pods, Date.now())
  const more = {
    ...facts,
    members: [...members, ...membersInRoles({ sources: [], targets })],
    outsiders: facts.outsiders.filter((node) => !targets.includes(node)),
  }
  return { ...more, ...goal.assess(more, step.spec ?? {}) }
}
