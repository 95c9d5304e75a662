import { Changes } from '../changes.ts'

/** All calls that the simulated cloud supports. `other` is an unknown or invalid request. */
const CALL_NAMES = [
  'list',
  'get',
  'offerings',
  'affinityGroups',
  'cluster',
  'stop',
  'start',
  'setOffering',
  'growRootDisk',
  'setAffinityGroups',
  'operation',
  'etcdMembers',
  'etcdHealth',
  'etcdStatus',
  'readyz',
  'moveLeader',
  'other',
] as const

export type CallName = (typeof CALL_NAMES)[number]

/** One logged request. The cloud updates `status`, `effective` and `answer` while it processes the request. */
export interface LoggedRequest {
  readonly number: number
  /** Arrival time in milliseconds since 1970. */
  readonly at: number
  readonly method: string
  readonly path: string
  readonly call: CallName
  /** Name of the machine that the request refers to. `machineId` is the id of this machine. */
  readonly machine: string | null
  readonly machineId: string | null
  readonly offering: string | null
  readonly body: unknown
  /** Name of the client, from the `x-client` header. */
  readonly client: string | null
  /** HTTP status of the response. Null if no response was sent. */
  status: number | null
  /** `lost`: the simulated cloud closed the connection without a response. `none`: it never responds. */
  answer: 'pending' | 'sent' | 'lost' | 'none'
  /** True after the change is complete, for example after the machine has stopped. False if nothing changes. */
  effective: boolean
}

const READS_KEPT = 2_000
const CHANGES_KEPT = 10_000

/**
 * Keeps the newest requests. Reads and changes have separate limits, so that frequent polling does not remove changes
 * from the log.
 */
export class RequestLog {
  readonly changes = new Changes<LoggedRequest>()
  #reads: LoggedRequest[] = []
  #changing: LoggedRequest[] = []
  #count = 0

  arrived(request: Omit<LoggedRequest, 'number' | 'at' | 'status' | 'answer' | 'effective'>): LoggedRequest {
    this.#count += 1
    const entry: LoggedRequest = {
      number: this.#count,
      at: Date.now(),
      ...request,
      status: null,
      answer: 'pending',
      effective: false,
    }
    const [list, kept] = request.method === 'GET' ? [this.#reads, READS_KEPT] : [this.#changing, CHANGES_KEPT]
    list.push(entry)
    if (list.length > kept) list.shift()
    this.changes.emit(entry)
    return entry
  }

  answered(entry: LoggedRequest, answer: 'sent' | 'lost' | 'none', status: number | null): void {
    entry.answer = answer
    entry.status = status
    this.changes.emit(entry)
  }

  tookEffect(entry: LoggedRequest): void {
    entry.effective = true
    this.changes.emit(entry)
  }

  /** Returns all logged requests in the order of arrival. */
  all(): LoggedRequest[] {
    return [...this.#reads, ...this.#changing].sort((a, b) => a.number - b.number)
  }

  /** Returns the requests that can change a machine, in the order of arrival. Omits transfers of the etcd leader. */
  acts(): LoggedRequest[] {
    return this.#changing.filter(({ call }) => call !== 'moveLeader')
  }

  clear(): void {
    this.#reads = []
    this.#changing = []
  }
}
