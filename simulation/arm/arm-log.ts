import type { ArmCallName } from './arm-calls.ts'

/** A logged request and its response. The simulator adds the response while it processes the request. */
export interface ArmRequest {
  readonly number: number
  /** Arrival time in milliseconds since 1970. */
  readonly at: number
  readonly method: string
  /** Path and query of the request URL. */
  readonly url: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: unknown
  readonly call: ArmCallName
  /**
   * Name of the VM that the request refers to, directly or through a disk or an operation. A request for one instance
   * of a scale set has the name of the instance, such as `workers_3`. Other requests for a scale set have its name.
   */
  readonly vm: string | null
  /** VM size in the request, or the current size of the VM if the request contains no size. */
  readonly size: string | null
  status: number | null
  answerHeaders: Readonly<Record<string, string>>
  answerBody: unknown
  /** `lost`: the simulator closed the connection without a response. */
  answer: 'pending' | 'sent' | 'lost'
  /** True after the request has changed something. */
  effective: boolean
}

type Arrived = Omit<ArmRequest, 'number' | 'at' | 'status' | 'answerHeaders' | 'answerBody' | 'answer' | 'effective'>

const KEPT = 20_000

/** Keeps the newest requests and their responses. */
export class ArmLog {
  #requests: ArmRequest[] = []
  #count = 0

  arrived(request: Arrived): ArmRequest {
    this.#count += 1
    const entry: ArmRequest = {
      number: this.#count,
      at: Date.now(),
      ...request,
      status: null,
      answerHeaders: {},
      answerBody: undefined,
      answer: 'pending',
      effective: false,
    }
    this.#requests.push(entry)
    if (this.#requests.length > KEPT) this.#requests.shift()
    return entry
  }

  tookEffect(number: number): void {
    const entry = this.#requests.findLast((one) => one.number === number)
    if (entry !== undefined) entry.effective = true
  }

  all(): readonly ArmRequest[] {
    return this.#requests
  }

  /**
   * Returns the requests that have changed something, for example `deallocate w-1`. If `effective` is false, also
   * returns write requests that have changed nothing.
   */
  acts(effective = true): string[] {
    return this.#requests
      .filter((request) => request.method !== 'GET' && (!effective || request.effective))
      .map((request) => `${request.call} ${request.vm}`)
  }

  clear(): void {
    this.#requests = []
  }
}
