import type { HostAnswer } from '../core/model/task.ts'
import type { HostEffect } from '../core/tasks/changed-hosts.ts'
import type { Deadline } from './deadline.ts'

/** The files of a task, as they go to the hosts. */
export interface TaskFolder {
  readonly hash: string
  readonly files: readonly { readonly path: string; readonly content: Uint8Array }[]
}

/** One task on one host. */
export interface TaskCall {
  readonly machineId: string
  readonly name: string
  readonly hash: string
  readonly variables: Readonly<Record<string, string>>
  /** Called only if the host lacks the files with this hash. */
  folder(): Promise<TaskFolder>
}

/** One run of a program. The same `id` never runs twice on a host. */
export interface TaskRun {
  readonly program: 'prepare' | 'apply'
  readonly id: string
}

/** `log` is the file on the host that has the output. */
export type RunState =
  | { readonly kind: 'notStarted' }
  | { readonly kind: 'running'; readonly log: string; readonly unit: string }
  | { readonly kind: 'ended'; readonly log: string; readonly exitCode: number; readonly bootId: string }
  /** The program has no result, because the host has restarted or something has killed it. */
  | { readonly kind: 'interrupted'; readonly log: string; readonly hasRebooted: boolean }

/** Says that the task is finished on a host, whose node was cordoned at `outSince`. */
export interface TaskEnd {
  readonly outSince?: string | undefined
}

/** Runs the programs of tasks on hosts. */
export interface Tasks {
  /** Runs the program `check`, and waits for it. */
  check(call: TaskCall, signal: Deadline): Promise<HostAnswer>
  /**
   * Starts a program, unless this run has started before. The program does not depend on the connection. A missing
   * `prepare` ends with 0. Throws a `PortError` of kind `refused` while another program runs on the host.
   */
  start(call: TaskCall, run: TaskRun, signal: Deadline): Promise<void>
  stateOf(call: TaskCall, run: TaskRun, signal: Deadline): Promise<RunState>
  /**
   * Compares the host with its state before the first `apply` of this change. With `end`, the host keeps this answer
   * until its next `apply`.
   */
  effectOf(call: TaskCall, end: TaskEnd | undefined, signal: Deadline): Promise<HostEffect>
}
