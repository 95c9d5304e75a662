import type { Released } from '../../../src/api/activities.ts'
import { actingAnnotation, attemptAnnotation, failureAnnotation, MARK_KEYS } from '../../../src/core/marks/marks.ts'
import { EXCLUDE_FROM_LOAD_BALANCERS as EXCLUDE } from '../../../src/core/model/node.ts'
import { untilEvent } from './batch-nodes.ts'
import type { Node, RolloutBed, RolloutEnd } from './rollout-bed.ts'
import { writesSince } from './story-world.ts'

/** Starts a Temporal worker and a cluster, and stores the settings of the pool `worker` in noderoll's ConfigMap. */
export async function storedWorkers(bed: RolloutBed, workers: number): Promise<void> {
  await bed.startCluster({ workers })
  await bed.startWorker()
  await bed.roll({ rollout: false, pools: { worker: {} } })
}

/** Runs `releaseCluster` with time skipping, because this workflow waits after a takeover of the cluster lock. */
export async function endOfRelease(bed: RolloutBed, takeOver?: string): Promise<RolloutEnd> {
  const request = { ...bed.target(), ...(takeOver === undefined ? {} : { takeOver }) }
  return bed.endOf(await bed.startType('releaseCluster', request, undefined, bed.skipping))
}

export async function release(bed: RolloutBed, takeOver?: string): Promise<Released> {
  const end = await endOfRelease(bed, takeOver)
  if (end.kind !== 'completed') throw new Error(`releaseCluster ${end.kind}: ${end.message}`)
  const released = end.result as unknown as Released
  for (const name of released.givenBack) await untilEvent(bed, name, 'NoderollGivenBack')
  return released
}

/** Runs `releaseCluster` again and returns the write requests of this second run. */
export async function releaseAgain(bed: RolloutBed, takeOver?: string): Promise<string[]> {
  const start = await bed.kube.audit.mark()
  await release(bed, takeOver)
  return writesSince(bed, start)
}

export const DISRUPT = 'karpenter.sh/do-not-disrupt'

/** The id of a rollout that no longer exists, as noderoll writes it in the Lease and in annotations. */
export const GONE = 'another-server/prod/cluster-rollout/prod/of-long-ago'

/** Returns the annotations that a rollout has left on a node. */
export function marksLeft(
  node: Node,
  of: { boot: 'same' | 'old'; ours?: boolean; acting?: boolean; failure?: boolean },
) {
  const at = '2026-01-01T00:00:00.000Z'
  const bootId = of.boot === 'same' ? node.status.nodeInfo.bootID : 'of-before-the-stop'
  const { uid } = node.metadata
  const added = { labels: { [EXCLUDE]: null }, annotations: { [DISRUPT]: 'false' } }
  return {
    [MARK_KEYS.attempt]: attemptAnnotation({ rollout: GONE, run: 'r', token: 't', at, bootId, uid, added }),
    ...((of.ours ?? true) ? { [MARK_KEYS.bootId]: bootId } : {}),
    ...(of.acting ? { [MARK_KEYS.acting]: actingAnnotation({ act: 'stop', at, rollout: GONE, token: 't' }) } : {}),
    ...(of.failure
      ? {
          [MARK_KEYS.failure]: failureAnnotation({
            step: 'start',
            reason: 'no power',
            machine: 'stopped',
            at,
            rollout: GONE,
          }),
        }
      : {}),
  }
}
