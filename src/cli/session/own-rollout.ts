import type { TargetRequest } from '../../client/check-request.ts'
import { NoderollError } from '../../client/noderoll-error.ts'
import type { RolloutHandle } from '../../client/rollout-handle.ts'
import type { Session } from './connected.ts'

/** Finds the rollout of a cluster. Throws if a spec or a kubeconfig means another cluster with the same name. */
export async function ownRollout(
  session: Session,
  asked: string | TargetRequest,
  workflowId?: string,
): Promise<RolloutHandle> {
  const cluster = typeof asked === 'string' ? asked : asked.cluster
  const rollout = await session.noderoll.findRollout(cluster, workflowId)
  if (typeof asked === 'string' || workflowId !== undefined) return rollout
  const [{ firstRequest }, { serverOf }] = await Promise.all([
    import('../../client/running-rollouts.ts'),
    import('../../local/cluster-of-drain.ts'),
  ])
  // The command itself reports a rollout that does not exist.
  const request = await firstRequest(session.client, rollout.workflowId).catch(() => null)
  const [own, its] = [asked, request].map((one) => serverOf(Object(one).kubernetes))
  if (!own || !its || own === its) return rollout
  const why = `the last rollout of ${cluster} is for the cluster at ${its}, not for the one at ${own}`
  throw new NoderollError(
    'notFound',
    `${why}; give each cluster its own name. To reach that rollout, add --workflow-id ${rollout.workflowId}`,
  )
}
