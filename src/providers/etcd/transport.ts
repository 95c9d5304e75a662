import type { z } from 'zod'
import type { Deadline } from '../../ports/deadline.ts'
import { PortError } from '../../ports/errors.ts'
import type { Address } from './addresses.ts'

/** A POST request if it has a body. */
export interface Request {
  readonly path: string
  readonly body?: unknown
  /** Only for a request that needs more time than a read. */
  readonly deadlineMs?: number
}

export interface Response {
  /** The URL of the request, as errors show it. */
  readonly url: string
  readonly status: number
  readonly text: string
}

/** The way to one etcd member. */
export interface Server extends Address {
  /** Other names and addresses of its host. They identify a member that does not respond. */
  readonly aliases?: readonly string[]
  /** Returns one promise for each request. It rejects with a `PortError` if there is no response. */
  ask(requests: readonly Request[], signal: Deadline): readonly Promise<Response>[]
}

/** How noderoll reaches the client URLs of etcd. */
export interface Transport {
  servers(signal: Deadline): Promise<readonly Server[]>
  /**
   * True if each server is a host that may or may not run a member. The host then also tells why its member does not
   * respond. False if each server is an expected member.
   */
  readonly asksHosts: boolean
  /** Explains why no server has responded. */
  whyNone(errors: readonly Error[]): Error | undefined
}

/** Returns the JSON content of a response with status 200. */
export function jsonIn<T>(answer: z.ZodType<T>, { url, status, text }: Response): T {
  if (status === 400 && text.includes('CommonName'))
    throw new PortError(
      'unreachable',
      `${url} refuses a client certificate with a common name, because user authentication is on; set etcd.provider to etcd-metrics`,
      { hasAdvice: true },
    )
  if (status !== 200) throw new PortError('unreachable', `${url} returned ${status} instead of 200`)
  try {
    return answer.parse(JSON.parse(text))
  } catch {
    throw new PortError('unreachable', `${url} returned a response that is not from etcd`)
  }
}
