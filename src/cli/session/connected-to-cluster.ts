import type { TargetRequest } from '../../client/check-request.js'
import { NoderollError } from '../../client/noderoll-error.js'
import type { GlobalOptions } from '../input/options.js'
import { readTarget, useDefaultSpecOf } from '../input/spec-file.js'
import { DEFAULT_SPEC } from '../output/known-spec.js'
import { connected, connectedToRead, type Session } from './connected.js'

/**
 * For a command that needs only what the cluster stores, so it also works before the first `run`. A name means the
 * connection of the cluster's latest rollout, or else the default spec if that has this name.
 */
export async function connectedToCluster<T>(
  asked: string | TargetRequest,
  options: GlobalOptions,
  act: (session: Session, target: TargetRequest) => Promise<T>,
): Promise<T> {
  if (typeof asked !== 'string') return connectedToRead(options, (session) => act(session, asked))
  const hasSpec = await useDefaultSpecOf(asked, options.knownSpec)
  return (hasSpec ? connectedToRead : connected)(options, async (session) => {
    const target = await session.noderoll.lastTarget(asked).catch((error: unknown) => {
      if (!hasSpec || !(error instanceof NoderollError) || error.kind !== 'notFound') throw error
      return readTarget(DEFAULT_SPEC, options.knownSpec)
    })
    return act(session, target)
  })
}
