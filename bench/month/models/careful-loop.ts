// A model of the script in bench/bad-changes/careful-loop.ts, which can also take several nodes of one zone.

import { PODS } from '../../../simulation/kubernetes/kinds/pod.ts'
import { isTerminating, isTrue } from '../../../simulation/kubernetes/objects/api-object.ts'
import type { World } from '../../../test/stories/world/world.ts'
import { nodeLimitSeconds } from '../../bad-changes/tool.ts'
import type { ClusterNode } from '../cluster.ts'
import type { End } from '../end.ts'
import { batchesByZone } from './batches.ts'
import { changeMachine, type DrainTimes, drain, holdsWithin, KUBECTL_RETRY_SECONDS, setCordon } from './node-steps.ts'

export interface CarefulLoop {
  readonly kind: 'careful loop'
  readonly batchSize: number
  /** Moves each single replica with `kubectl rollout restart`, and leaves it out of the drain. */
  readonly restartsSingles?: boolean
}

/** The limits are those of noderoll's defaults. */
const WORKLOAD_SECONDS = 600
const DRAIN: DrainTimes = { limitSeconds: nodeLimitSeconds(WORKLOAD_SECONDS), retrySeconds: KUBECTL_RETRY_SECONDS }

export async function rollAsCarefulLoop(world: World, nodes: readonly ClusterNode[], loop: CarefulLoop): Promise<End> {
  for (const batch of batchesByZone(nodes, loop.batchSize)) {
    await setCordon(world, batch, true)
    const changes = batch.map(async (node): Promise<boolean> => {
      const restarted = loop.restartsSingles ? restartSingles(world, node) : []
      if (!(await drain(world, node, DRAIN, restarted))) return false
      await changeMachine(world, node)
      await setCordon(world, [node], false)
      return true
    })
    if ((await Promise.all(changes)).includes(false)) return { kind: 'stopped', why: 'a drain timed out' }
    if (!(await holdsWithin(WORKLOAD_SECONDS, () => areAllPodsReady(world))))
      return { kind: 'stopped', why: 'the workloads did not recover' }
  }
  return { kind: 'done' }
}

/**
 * kubectl only annotates the pod template (pkg/polymorphichelpers/objectrestarter.go). With the default strategy, the
 * Deployment then deletes its old pod once the new one is Ready. Returns the names of the old pods.
 */
function restartSingles(world: World, node: ClusterNode): string[] {
  const singles = world.kubelets.on(world.machine(node.name)).filter(({ app }) => app?.replicas === 1)
  for (const { app } of singles) app?.restart()
  return singles.map(({ name }) => name)
}

/** `kubectl rollout status` checks one workload after the other, and so misses more crashes than this. */
function areAllPodsReady({ store }: World): boolean {
  return store.list(PODS).every((pod) => isTerminating(pod) || isTrue(pod.status.conditions, 'Ready'))
}
