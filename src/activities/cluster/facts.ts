import type { PoolReport } from '../../api/activities.js'
import { withKnownBootstrap } from '../../core/bootstrap.js'
import { withAcceptedOffering } from '../../core/group-model.js'
import { whyUnhealthy } from '../../core/health.js'
import { askedPools, type JobFacts, withJob, withoutRemovedPools } from '../../core/jobs/job.js'
import { type Membership, membership } from '../../core/membership.js'
import type { EtcdView, Machine, NodeRecord, PoolSpec } from '../../core/model.js'
import { countPools } from '../../core/next-batch.js'
import { withOutdatedSpares } from '../../core/outdated-spares.js'
import { addedMachines, type ClusterRecord } from '../../core/record.js'
import { type EffectivePool, effectivePools, poolsInForce, withRolePools } from '../../core/settings.js'
import type { Job } from '../../core/spec.js'
import type { Versioned } from '../../ports/records.js'
import type { Step } from '../run/define-step.js'
import { readRebootSignals } from './reboot-signals.js'

/** The state of the whole cluster: nodes, machines, pools and the data that noderoll stored. */
export interface ClusterFacts extends Membership, Pick<JobFacts, 'signals'> {
  readonly record: Versioned<ClusterRecord>
  readonly identity: string
  readonly nodes: readonly NodeRecord[]
  readonly machines: readonly Machine[]
  readonly pools: readonly EffectivePool[]
}

/**
 * `now` reads from the API server. `recent` reads from a cache that is at most a minute old: do not use it for quorum
 * checks. Before you change a node, read it again.
 */
export type ReadNodes = 'now' | 'recent'

/** A provider can delay its list because of a rate limit. After this delay, the nodes are too old for a decision. */
const STALE_NODES_MS = 3_000

export async function readFacts(
  step: Step,
  specPools: readonly PoolSpec[],
  readNodes: ReadNodes,
): Promise<ClusterFacts> {
  const { records, cluster, machines: provider } = step.connections
  const { signal } = step.attempt
  const nodesNow = () => (readNodes === 'now' ? cluster.nodes(signal) : cluster.recentNodes(signal))
  const [record, identity, first, listed] = await Promise.all([
    records.read(signal),
    cluster.identity(signal),
    nodesNow().then((nodes) => ({ nodes, at: performance.now() })),
    provider.list(signal),
  ])
  const nodes = performance.now() - first.at > STALE_NODES_MS ? await nodesNow() : first.nodes
  const machines = listed.map((machine) => withKnownBootstrap(machine, record.value.bootstrap))
  const { spec = {} } = step
  const signals = await readRebootSignals(step, machines)
  const facts = { ...factsOf(specPools, spec.job ?? {}, { record, identity, nodes, machines }), signals }
  const ofJob = { ...facts, ...withJob(facts, spec) }
  return { ...ofJob, members: withOutdatedSpares(ofJob.members, record.value, spec.only) }
}

function factsOf(
  specPools: readonly PoolSpec[],
  job: Job,
  { record, identity, nodes, machines }: Pick<ClusterFacts, 'record' | 'identity' | 'nodes' | 'machines'>,
): Omit<ClusterFacts, 'signals'> {
  const stored = withoutRemovedPools(record.value, job)
  const asked = withRolePools(askedPools(specPools, job, stored), machines)
  const found = membership(poolsInForce(asked, stored), nodes, machines, addedMachines(record.value.groups, machines))
  const pools = effectivePools(asked, stored, found.members)
  const members = found.members.map((member) => {
    const offerings = pools.find(({ name }) => name === member.pool)?.settings.offerings ?? null
    return { ...member, machine: withAcceptedOffering(member.machine, offerings) }
  })
  return { ...found, members, record, identity, nodes, machines, pools }
}

/** Returns the machine count and the stored settings of each pool (CKS-06). */
export function reportPools(facts: ClusterFacts): PoolReport[] {
  const { pools } = facts.record.value
  return countPools(facts).map((counts) => ({ ...counts, settings: pools[counts.pool]?.settings ?? null }))
}

/** Returns the reasons why the cluster is not healthy (CKS-21). */
export async function whyNotHealthy({ connections, attempt }: Step, facts: ClusterFacts): Promise<string[]> {
  const { members, problems } = facts
  const holdsEtcd = members.some((member) => member.type !== 'worker')
  const etcd = holdsEtcd ? ((await connections.controlPlane?.members(attempt.signal)) ?? NO_ETCD_SECTION) : null
  return [...whyUnhealthy(facts, etcd), ...problems.map((problem) => `${problem.where} ${problem.what}`)]
}

const NO_ETCD_SECTION: EtcdView = { kind: 'unknown', why: 'the spec has no section "etcd"' }
