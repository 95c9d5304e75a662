import type { NamedNodes } from '../account/account.ts'
import type { SamePackages } from '../tasks/effect.ts'
import type { ReportedNode, RolloutReport } from './report.ts'

/** The answer of the final cleanup, and its time. */
export interface Cleanup {
  readonly at: string
  readonly givenBack?: readonly string[]
  readonly namedNodes?: readonly NamedNodes[]
}

/** Adds the nodes for which a rollout has no steps, so that its report names each node of the cluster. */
export function wholeCluster(
  stories: readonly ReportedNode[],
  groups: readonly SamePackages[],
  cleanup: Cleanup | undefined,
): Pick<RolloutReport, 'nodes' | 'earlier' | 'otherNodes'> {
  const nodes = stories.map((node) => (cleanup?.givenBack?.includes(node.name) ? returnedAt(node, cleanup.at) : node))
  const earlier = groups.flatMap(({ hosts, ...packages }) => hosts.map((host) => ({ ...host, ...packages })))
  const changed = nodes.filter(({ outcome }) => outcome !== 'not changed' && outcome !== 'quarantined')
  const listed = new Set([...changed, ...earlier].map(({ name }) => name))
  const otherNodes = cleanup?.namedNodes
    ?.map((one) => ({ ...one, names: one.names.filter((name) => !listed.has(name)) }))
    .filter(({ names }) => names.length > 0)
  return { nodes, ...(earlier.length > 0 && { earlier }), ...(otherNodes && { otherNodes }) }
}

function returnedAt(node: ReportedNode, at: string): ReportedNode {
  const outOfService = node.outOfService?.map(({ start, end }) => ({ start, end: end ?? at }))
  return { ...node, ...(outOfService && { outOfService }) }
}
