import { type Member, nameOf } from '../model/member.ts'
import type { Problem } from '../model/problem.ts'

/** The pod of one of noderoll's worker processes. */
export interface PodPlace {
  readonly node: string
  readonly namespace: string
  readonly pod: string
}

export interface SelfHosting {
  /** Pods of noderoll's workers that run in the cluster that noderoll rolls. */
  readonly inside: readonly PodPlace[]
  /** True if other workers can continue the rollout from outside of the cluster. */
  readonly hasOutside: boolean
  /** Host of the Temporal server if it runs in the cluster that noderoll rolls, otherwise null. */
  readonly temporalInside: string | null
}

/** Returns the nodes that run noderoll's workers. noderoll rolls them last in their pools. */
export function ownNodes({ inside }: SelfHosting): string[] {
  return [...new Set(inside.map(({ node }) => node))].sort()
}

/** Returns why a rollout of these nodes could stop Temporal or all noderoll workers. */
export function selfHostingProblems(hosting: SelfHosting, rolled: readonly Member[]): Problem[] {
  if (rolled.length === 0) return []
  const problems: Problem[] = []
  if (hosting.temporalInside !== null) {
    problems.push({
      where: 'selfHosted',
      what: `Temporal (${hosting.temporalInside}) runs in the cluster that this rollout changes`,
      fix: 'use a Temporal server outside of the cluster, or set selfHosted: true to let the rollout pause while Temporal restarts',
    })
  }
  const [node, ...others] = ownNodes(hosting)
  if (node !== undefined && others.length === 0 && !hosting.hasOutside && rolled.some((one) => nameOf(one) === node)) {
    problems.push({
      where: 'selfHosted',
      what: `all noderoll workers (${hosting.inside.length}) run on node ${node}, which this rollout drains`,
      fix: 'run another worker on another node, or set selfHosted: true to let the rollout pause until a worker runs again',
    })
  }
  return problems
}
