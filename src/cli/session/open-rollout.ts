import type { ClusterStatus } from '../../api/activities.ts'
import { firstRequest, WORKFLOW } from '../../client/running-rollouts.ts'
import { callTemporal } from '../../client/temporal-error.ts'
import { sayCommand } from '../../core/findings/reader.ts'
import { parseHolder } from '../../core/model/holder.ts'
import type { Progress } from '../../core/model/progress.ts'
import { isInterrupted } from '../../local/interrupted.ts'
import { isOwnQueue } from '../../local/own-queue.ts'
import { continueCommand } from '../output/continue-command.ts'
import type { Session } from './connected.ts'

const DEADLINE_MS = 10_000

/** A workflow that has not ended, but has no worker. */
export interface Interruption {
  /** The command that continues it. */
  readonly command: string
  /** The change in one line. Null if the rollout has not described it. */
  readonly change: string | null
}

/** What the holder of the lock does now. Empty if this is unknown. */
export interface HolderNow {
  readonly progress?: Progress
  readonly interruption?: Interruption
}

/** Returns null if the workflow has a worker, or has ended. */
export function interruptionOf({ client }: Session, workflowId: string): Promise<Interruption | null> {
  const read = async (): Promise<Interruption | null> => {
    const { closeTime, taskQueue, memo } = await client.workflow.getHandle(workflowId).describe()
    if (closeTime !== undefined || !(await isInterrupted(client, taskQueue))) return null
    const change = typeof memo?.change === 'string' ? memo.change : null
    if (!isOwnQueue(taskQueue)) return { command: 'noderoll worker', change }
    const drain = (await import('../../local/local-client.ts')).drainCommandIn(memo)
    if (drain) return { command: sayCommand(drain), change }
    const { parseRollout } = await import('../../spec/parse.ts')
    const spec = parseRollout(await firstRequest(client, workflowId))
    return {
      command: continueCommand(memo?.specPath, spec.ok ? spec.value.job?.task : undefined, process.cwd()),
      change,
    }
  }
  const asked = { what: `workflow ${workflowId}`, workflowId }
  return callTemporal(asked, () => client.withDeadline(Date.now() + DEADLINE_MS, read))
}

/** Never throws, because the status is also useful without the progress. */
export async function holderNow(session: Session, status: ClusterStatus): Promise<HolderNow> {
  const { cluster, holderState = 'running' } = status
  const holder = parseHolder(status.holder ?? '')
  if (holder === null || holderState !== 'running') return {}
  const { workflowId, firstRunId } = holder
  try {
    const first = session.client.workflow.getHandle(workflowId)
    const { type, closeTime } = await session.client.withDeadline(Date.now() + DEADLINE_MS, () => first.describe())
    if (type !== WORKFLOW.rollout || closeTime !== undefined) return {}
    const interruption = await interruptionOf(session, workflowId)
    if (interruption !== null) return { interruption }
    return { progress: await session.noderoll.rollout(cluster, workflowId, firstRunId).progress() }
  } catch (error) {
    session.output.note(`noderoll: the progress is unknown: ${(error as Error).message}`)
    return {}
  }
}
