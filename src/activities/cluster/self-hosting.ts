import type { SelfHosting } from '../../core/safety/self-hosting.ts'
import { isFullServiceName } from '../../core/safety/service-names.ts'
import type { Step } from '../run/define-step.ts'
import type { ClusterFacts } from './facts.ts'

/** Finds out which noderoll workers run inside the target cluster, and whether Temporal runs there too. */
export async function readSelfHosting(step: Step, { nodes }: Pick<ClusterFacts, 'nodes'>): Promise<SelfHosting> {
  const { executions } = step.world
  const workers = await executions.workers()
  const names = new Set(nodes.map((node) => node.name))
  const places = workers.flatMap((place) => (place !== null && names.has(place.node) ? [place] : []))
  // A worker may run on a node with the same name in another cluster. So check that its pod exists in this cluster.
  const found = await Promise.all(
    places.map(async ({ node, namespace, pod }) => {
      const pods = await step.connections.cluster.podsOn(node, step.attempt.signal)
      return pods.some((one) => one.namespace === namespace && one.name === pod)
    }),
  )
  // Temporal may still list a worker whose pod has been deleted. Such a worker cannot continue the rollout.
  const inside = places.filter((_, at) => found[at])
  return {
    inside,
    hasOutside: workers.length > places.length,
    temporalInside: inside.length > 0 && isFullServiceName(executions.host) ? executions.host : null,
  }
}
