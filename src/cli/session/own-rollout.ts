import type { TargetRequest } from '../../client/check-request.ts'
import { NoderollError } from '../../client/noderoll-error.ts'
import type { RolloutHandle } from '../../client/rollout-handle.ts'
import { NODES_PROVIDER } from '../../core/model/node-drain.ts'
import type { Session } from './connected.ts'

/** Returns the name under which Temporal has the rollouts of a cluster. */
export async function storedName({ client }: Session, asked: string | TargetRequest): Promise<string> {
  if (typeof asked === 'string') return asked
  if (asked.machines.provider !== NODES_PROVIDER) return asked.cluster
  const [{ lastRequest }, { nameWithoutId, serverOf }] = await Promise.all([
    import('../../client/last-rollout.ts'),
    import('../../local/cluster-of-drain.ts'),
  ])
  const older = nameWithoutId(asked)
  if (older === null) return asked.cluster
  // The command itself reports a server that does not answer.
  const requests = Promise.all([asked.cluster, older].map((name) => lastRequest(client, name)))
  const [own, ofOlder] = await requests.catch(() => [])
  const isOlder = !own && ofOlder && serverOf(Object(ofOlder).kubernetes) === serverOf(asked.kubernetes)
  return isOlder ? older : asked.cluster
}

/** Finds the rollout of a cluster. Throws if a spec or a kubeconfig means another cluster with the same name. */
export async function ownRollout(
  session: Session,
  asked: string | TargetRequest,
  workflowId?: string,
): Promise<RolloutHandle> {
  const cluster = await storedName(session, asked)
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
