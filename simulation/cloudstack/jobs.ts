import { randomUUID } from 'node:crypto'
import type { CloudOperation } from '../cloud/cloud-state.ts'

export interface ApiError {
  readonly code: number
  readonly text: string
}

interface Job {
  readonly id: string
  readonly command: string
  readonly vm: string
  /** The change that the job makes, or the error that the job returns. Null if the job succeeds but changes nothing. */
  readonly outcome: CloudOperation | ApiError | null
  /** True if the management server restarted while the job was running. The job fails, but its change continues. */
  isCancelled: boolean
}

/** The asynchronous jobs of the simulated CloudStack. */
export class Jobs {
  readonly #jobs = new Map<string, Job>()

  begin(command: string, vm: string, outcome: Job['outcome']): string {
    const id = randomUUID()
    this.#jobs.set(id, { id, command, vm, outcome, isCancelled: false })
    return id
  }

  /** Returns the id of the job that runs on a VM, or null. */
  runningOn(vm: string): string | null {
    return [...this.#jobs.values()].find((job) => job.vm === vm && statusOf(job) === 0)?.id ?? null
  }

  cancelAll(): void {
    for (const job of this.#jobs.values()) if (statusOf(job) === 0) job.isCancelled = true
  }

  /** Builds the response of `queryAsyncJobResult`, or returns null for an unknown job. */
  answer(id: string, result: (vm: string) => object): object | null {
    const job = this.#jobs.get(id)
    if (job === undefined) return null
    const jobstatus = statusOf(job)
    const common = { jobid: id, cmd: job.command, jobstatus, jobprocstatus: 0, jobinstanceid: job.vm }
    if (jobstatus === 0) return { ...common, jobresultcode: 0 }
    if (jobstatus === 1) return { ...common, jobresultcode: 0, jobresulttype: 'object', jobresult: result(job.vm) }
    if (job.isCancelled) {
      const jobresult = 'job cancelled because of management server restart or shutdown'
      return { ...common, jobresultcode: 530, jobresulttype: 'text', jobresult }
    }
    const { code, text } = errorOf(job)
    return { ...common, jobresultcode: 530, jobresulttype: 'object', jobresult: { errorcode: code, errortext: text } }
  }
}

function statusOf({ outcome, isCancelled }: Job): 0 | 1 | 2 {
  if (isCancelled) return 2
  if (outcome === null) return 1
  if ('code' in outcome) return 2
  return outcome.state === 'running' ? 0 : outcome.state === 'done' ? 1 : 2
}

function errorOf({ outcome }: Job): ApiError {
  if (outcome !== null && 'code' in outcome) return outcome
  return { code: outcome?.state === 'capacity' ? 533 : 530, text: outcome?.why ?? 'Internal error executing command' }
}
