import type { Variables } from '../core/program/built-in-drivers.ts'
import type { ProgramAnswer, ProgramRequest, Verb } from '../ports/program.ts'

export interface DriverSettings {
  /** For a driver with a default target: exactly that address. */
  readonly targets: readonly string[]
  /** The variables of this driver, and those that all drivers get. */
  readonly env: Variables
}

export type DriverRequest = Omit<ProgramRequest, 'version' | 'targets'>

/** A driver that runs inside the worker, so that it can keep a session. It follows the contract of all drivers. */
export interface HttpDriver {
  /** Calls can overlap. Throws a `DriverError`, and sends no request after `signal` has aborted. */
  answer(verb: Verb, request: DriverRequest, signal: AbortSignal): Promise<ProgramAnswer>
  /** Ends the session, if the platform has one. */
  close?(signal: AbortSignal): Promise<void>
}

/** The export `openDriver` of each `driver.ts`. It sends nothing, and throws a `DriverError` for wrong settings. */
export type OpenDriver = (settings: DriverSettings) => HttpDriver
