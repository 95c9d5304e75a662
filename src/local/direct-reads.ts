// A plan and a status change nothing, so they need no durability. Their steps run here, without a server or a worker.

import { setTimeout as sleep } from 'node:timers/promises'
import { ApplicationFailure } from '@temporalio/common'
import type { ClusterStatus, PlanReport } from '../api/activities.ts'
import { failedOf } from '../api/failures.ts'
import { checkNewRollout, checkTarget, type TargetRequest } from '../client/check-request.ts'
import { KIND_OF_FAILURE, NoderollError } from '../client/noderoll-error.ts'
import type { Target } from '../core/model/spec.ts'
import type { Task } from '../core/model/task.ts'
import type { World } from '../ports/connections.ts'
import type { Executions } from '../ports/executions.ts'
import type { OwnLock } from '../ports/own-lock.ts'
import { withPatience } from '../providers/kubernetes/client/patience.ts'
import type { RolloutRequest } from '../spec/schema.ts'
import { planWith, retryPauseMs, statusWith } from '../worker/direct-steps.ts'
import { worldOfOneTarget } from '../worker/one-target.ts'
import { accessOfCommand, type CommandContext, targetOf } from './own-rights.ts'

/** A step that still fails after this time ends the command. */
const RETRY_MS = 60_000
const QUIET_MS = 5_000

/** Only the server of a rollout knows whether it still runs. */
export class NeedsTemporal extends Error {}

export interface ReadContext extends CommandContext {
  readonly chain: Executions['chain']
  readonly ownLock?: OwnLock | undefined
}

export function planDirectly(request: RolloutRequest, context: ReadContext): Promise<PlanReport> {
  const { target, job } = checkNewRollout(request)
  const asked = { what: `plan of ${target.cluster}`, checks: 'the nodes and their workloads', target, task: job?.task }
  return read(asked, context, (world) => planWith(world, request))
}

export function statusDirectly(request: TargetRequest, page: number, context: ReadContext): Promise<ClusterStatus> {
  const asked = {
    what: `status of ${request.cluster}`,
    checks: 'the nodes and their machines',
    target: targetOf(request),
  }
  return read(asked, context, (world) => statusWith(world, { ...checkTarget(request), page }))
}

interface Asked {
  readonly what: string
  readonly checks: string
  readonly target: Target
  readonly task?: Task | undefined
}

/** Repeats the steps after an error that can pass, as Temporal would. */
async function read<T>(asked: Asked, context: ReadContext, steps: (world: World) => Promise<T>): Promise<T> {
  const { what, checks, target, task } = asked
  const { access, place } = accessOfCommand(context, task)
  const [host = '', port] = context.settings.address.value.split(/:(?=\d+$)/)
  const [no, { chain, ownLock, startsAtOnce }] = [async (): Promise<boolean> => false, context]
  const temporal = { server: '', namespace: '', host, port: Number(port), searchAttributes: false, chain }
  const workers = { workers: async () => [place], hasWorkerElsewhere: no, hasOtherVersion: no }
  const world = { ...worldOfOneTarget({ ...temporal, ...workers }, access, target), ownLock, startsAtOnce }
  const beganMs = performance.now()
  let [why, said] = [`checking ${checks}`, '']
  const sayWait = (): void => {
    if (why !== said) context.note(`waiting for the ${what}: ${why}`)
    said = why
  }
  const timer = setInterval(sayWait, QUIET_MS)
  try {
    for (let attempt = 1; ; attempt++) {
      try {
        return await withPatience(() => steps(world))
      } catch (error) {
        if (error instanceof NeedsTemporal) throw error
        if (!(error instanceof ApplicationFailure) || error.nonRetryable) throw asError(error, what)
        why = error.message.replace(/\.$/, '')
        if (performance.now() - beganMs > RETRY_MS) {
          const message = `could not read the ${what} within ${RETRY_MS / 1000} s: ${why}; fix this problem, then try again`
          throw new NoderollError('unreachable', message)
        }
        await sleep(retryPauseMs(error, attempt))
      }
    }
  } finally {
    clearInterval(timer)
    await world.closeMachines()
  }
}

function asError(cause: unknown, what: string): NoderollError {
  const { type, message, remedies } = failedOf(ApplicationFailure.fromError(cause), what)
  return new NoderollError(KIND_OF_FAILURE[type] ?? 'failed', message, { type, remedies, cause })
}
