import type { TargetRequest } from '../../client/check-request.ts'
import { NoderollError } from '../../client/noderoll-error.ts'
import type { GlobalOptions } from '../input/options.ts'
import { readTarget, useDefaultSpecOf } from '../input/spec-file.ts'
import { DEFAULT_SPEC } from '../output/known-spec.ts'
import { connected, connectedToRead, type Session } from './connected.ts'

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
