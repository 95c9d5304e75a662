import { membership, type PoolSelection } from '../../core/cluster/membership.js'
import { unclaimedWarnings } from '../../core/cluster/unclaimed-machines.js'
import { sayFinding } from '../../core/findings/finding.js'
import type { Machine, MachineType } from '../../core/model/machine.js'
import type { NodeRecord } from '../../core/model/node.js'
import type { ClusterRecord } from '../../core/model/record.js'
import { guessPools, guessWorkerPools, isWorkerNode, nodesElsewhere } from '../../core/pools/guess-pools.js'
import { poolsInForce } from '../../core/pools/settings.js'
import { sayNames } from '../../core/text/lists.js'
import { sayProblems } from '../../spec/say-problems.js'

const MOST_WARNINGS = 5

export interface SurveyedPool extends PoolSelection {
  /** Empty if the provider did not respond. */
  readonly machines: readonly Machine[]
  /** True for a pool that the user must turn on, because it needs more settings. */
  readonly isSuggestion: boolean
}

interface SurveyedPools {
  readonly pools: readonly SurveyedPool[]
  /** The worker nodes that the pools contain. */
  readonly workers: readonly NodeRecord[]
  readonly warnings: readonly string[]
}

/** Keeps the pools of earlier rollouts, and guesses those of the other types. */
export function surveyPools(
  record: ClusterRecord,
  nodes: readonly NodeRecord[],
  machines: readonly Machine[],
): SurveyedPools {
  const stored = poolsInForce([], record)
  const isNew = ({ type }: { readonly type: MachineType }): boolean => !stored.some((pool) => pool.type === type)
  const ofWorkers = guessWorkerPools(nodes, machines)
  const ofControl = guessPools('control', nodes, machines)
  const chosen = [...stored, ...(ofWorkers.length > 0 ? ofWorkers : ofControl).filter(isNew)]
  const suggested = [...ofControl, ...guessPools('etcd', nodes, machines)].filter(
    (pool) => isNew(pool) && !chosen.includes(pool),
  )
  const surveyed = (pools: readonly PoolSelection[], isSuggestion: boolean): SurveyedPool[] => {
    const { members } = membership(pools, nodes, machines)
    return pools.map((pool) => ({
      ...pool,
      machines: members.filter((member) => member.pool === pool.name).map(({ machine }) => machine),
      isSuggestion,
    }))
  }
  const { problems, unclaimed, outsiders } = membership(chosen, nodes, machines)
  const pools = [...surveyed(chosen, false), ...surveyed(suggested, true).filter((pool) => pool.machines.length > 0)]
  return {
    pools,
    workers: nodes.filter((node) => isWorkerNode(node) && !outsiders.includes(node)),
    warnings: [
      ...problems.slice(0, MOST_WARNINGS).map((problem) => sayProblems([problem])),
      ...unclaimedWarnings(unclaimed).map(sayFinding),
      ...leftOut(pools, outsiders, nodesElsewhere(nodes, machines)),
    ],
  }
}

function* leftOut(
  pools: readonly PoolSelection[],
  outsiders: readonly NodeRecord[],
  elsewhere: readonly NodeRecord[],
): Iterable<string> {
  // Beside scale sets, the control nodes are usually single VMs. That is no news.
  const hasControl = pools.some(({ type }) => type === 'control')
  const foreign = outsiders.filter((node) => elsewhere.includes(node) && (isWorkerNode(node) || hasControl))
  if (foreign.length > 0) {
    const names = sayNames(foreign.map(({ name, providerId }) => (providerId ? `${name} (${providerId})` : name)))
    yield `the spec leaves out the nodes without a machine at this provider: ${names}. If it should list one of them, check the project and the rights of your login`
  }
  const later = outsiders.filter((node) => isWorkerNode(node) && !elsewhere.includes(node))
  if (later.length > 0)
    yield `the pools of earlier rollouts leave out ${sayNames(later.map(({ name }) => name))}. To include a node, change the field select of a pool, or add a pool`
}
