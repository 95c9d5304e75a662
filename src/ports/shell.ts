import type { Deadline } from './deadline.ts'

/** The root shell of one host. */
export interface Shell {
  readonly name: string
  readonly address: string
  /** Runs a POSIX shell script that is safe to repeat, and returns its output. Every error is a `PortError`. */
  read(script: string, args: readonly string[], signal: Deadline): Promise<string>
}

export interface Login {
  readonly user?: string | undefined
  /** The jump host, as `user@host:port`. */
  readonly jump?: string | undefined
}

/** Returns the shells of hosts, each given as `name` or `name=address:port`. Connects to none of them yet. */
export type Shells = (hosts: readonly string[]) => Promise<readonly Shell[]>

export type OpenShells = (login: Login) => Shells
