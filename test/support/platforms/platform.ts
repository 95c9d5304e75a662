import type { ExactSize } from '../../../src/core/program/size-name.ts'
import type { Verb } from '../../../src/ports/program.ts'

export interface NamedSize extends ExactSize {
  /** The offering, as a spec names it. */
  readonly name: string
}

export interface TestVm {
  /** The id for `noderoll rehearse --id`. */
  readonly id: string
  /** What the Node of this VM reports. */
  readonly node: { readonly providerId: string; readonly systemUuid?: string }
}

/** A running simulation of a platform with a built-in driver. */
export interface TestPlatform {
  readonly program: string
  readonly target: string
  /** The variables of a user who has logged in. With them, plain `init` finds the platform. */
  readonly env: Readonly<Record<string, string>>
  /** The password or token in `env`. */
  readonly secret: string
  readonly small: NamedSize
  readonly large: NamedSize
  /** Adds a running VM of the small size. */
  addVm(name: string): Promise<TestVm>
  /** Returns `running OFFERING` or `stopped OFFERING` for the name of each VM. */
  states(): Promise<Record<string, string>>
  /** Executes the next request of this verb, and closes its connection without an answer. */
  loseNextReply(verb: Exclude<Verb, 'describe'>): Promise<void>
  countLostReplies(): Promise<number>
  /** From now on, no VM can run with the large size. A plan cannot see that. */
  runOutOfCapacity(): Promise<void>
}

/** Starts a platform without VMs, which ends with the present test. */
export type StartPlatform = () => Promise<TestPlatform>

/** The part that nodes need to run on a platform. */
export type PlatformVms = Pick<TestPlatform, 'small' | 'large' | 'addVm' | 'states'>
