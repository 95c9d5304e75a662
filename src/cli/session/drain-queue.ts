import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { PlanReport } from '../../api/activities.ts'
import { checkRollout } from '../../client/check-request.ts'
import { NoderollError } from '../../client/noderoll-error.ts'
import { type Lock, sayOwner } from '../../core/cluster/lock.ts'
import { parseHolder } from '../../core/model/holder.ts'
import { sayTimeSpan } from '../../core/time/time-span.ts'
import { isInterrupted } from '../../local/interrupted.ts'
import { withFileLock } from '../../local/processes.ts'
import { createPrivateFolder, stateFolder } from '../../local/state-folder.ts'
import type { RolloutRequest } from '../../spec/schema.ts'
import type { GlobalOptions } from '../input/options.ts'
import { createOutput, type Output } from '../output/output.ts'
import type { LocalSession } from './local-session.ts'

const POLL_MS = 1_000
/** For each holder. Drains that begin together have similar options, so a soak or a long `--timeout` extends it. */
const WAIT_SECONDS = 3_600

/** A drain waits for the job that has its cluster, as in a loop of Ansible. Each other job is refused at once. */
export class DrainQueue {
  readonly isOn: boolean
  readonly #cluster: string
  readonly #seconds: number
  readonly #output: Output
  #awaited = { id: '', sinceMs: 0 }

  constructor(request: RolloutRequest, options: GlobalOptions) {
    const { job, drain } = checkRollout(request)
    this.isOn = job?.drain !== undefined
    this.#cluster = request.cluster
    this.#seconds = Math.max(WAIT_SECONDS, drain.timeoutSeconds) + (job?.drain?.soakSeconds ?? 0)
    this.#output = createOutput(options.output, options.knownSpec)
  }

  /** The commands of one computer share a task queue, so they must not even prepare at the same time. */
  inTurn<T>(command: () => Promise<T>): Promise<T> {
    if (!this.isOn) return command()
    const folder = join(stateFolder(process.env), 'drains')
    createPrivateFolder(folder)
    return withFileLock(join(folder, `${encodeURIComponent(this.#cluster)}.lock`), command, (pid) =>
      this.#waitFor(pid, `another noderoll drain on this computer (process ${pid})`),
    )
  }

  /** It does not wait for a holder that is interrupted or silent, because that one does not end by itself. */
  async untilFree(read: () => Promise<Lock | null>, session: LocalSession): Promise<'free' | 'freed' | 'held'> {
    for (let hasWaited = false; ; hasWaited = true) {
      const lock = this.isOn ? await read() : null
      if (lock?.holder === null) return hasWaited ? 'freed' : 'free'
      if (lock === null || !(await isAlive(lock, session))) return 'held'
      const [{ signOfLife }, holder] = [lock, lock.holder ?? '']
      this.#waitFor(holder, signOfLife ? sayOwner(signOfLife) : `the workflow ${parseHolder(holder)?.workflowId}`)
      await sleep(POLL_MS * (0.5 + Math.random()))
    }
  }

  /** Another job can take the lock just before the plan. A drain then waits for that job too, and plans again. */
  async planInTurn(
    plan: () => Promise<PlanReport>,
    read: () => Promise<Lock | null>,
    session: LocalSession,
  ): Promise<PlanReport> {
    const report = await plan()
    const isStale = isLocked(report) && (await this.untilFree(read, session)) !== 'held'
    return isStale ? this.planInTurn(plan, read, session) : report
  }

  #waitFor(id: string, holder: string): void {
    const time = sayTimeSpan(this.#seconds)
    if (id !== this.#awaited.id) {
      this.#awaited = { id, sinceMs: performance.now() }
      this.#output.note(`noderoll: ${this.#cluster} is locked by ${holder}. Waiting up to ${time} for it to end`)
    }
    if (performance.now() - this.#awaited.sinceMs <= this.#seconds * 1000) return
    const fix = 'Repeat the command later, or with a longer --timeout. Nothing was changed'
    throw new NoderollError('busy', `after ${time}, ${this.#cluster} is still locked by ${holder}. ${fix}`)
  }
}

export function isLocked({ findings }: PlanReport): boolean {
  return findings.some(({ code }) => code.startsWith('locked'))
}

/** A wrong clock only ends the wait early, or late. The Lease itself is never taken by a clock. */
async function isAlive({ holder, signOfLife }: Lock, { client }: LocalSession): Promise<boolean> {
  const named = parseHolder(holder ?? '')
  if (named === null) return false
  const describe = (runId?: string) => client.workflow.getHandle(named.workflowId, runId).describe()
  const newest = await describe(named.firstRunId).then(
    () => describe(),
    () => null,
  )
  if (newest !== null) return newest.closeTime === undefined && !(await isInterrupted(client, newest.taskQueue))
  return signOfLife === undefined || Date.now() - Date.parse(signOfLife.at) < signOfLife.silentAfterSeconds * 1000
}
