import type { HealthTiming } from '../core/strategies/services/health.ts'
import type { Deadline } from './deadline.ts'

/** A service on a host, such as `kubelet`. */
export interface HostService {
  readonly name: string
  /** Identifies noderoll's last restart of the service. Empty if there is none. */
  readonly lastStart: string
  /** Differences between the running service and the prepared files. Empty if the service is up to date. */
  readonly behind: readonly string[]
  /** True if noderoll updated the service, but has not verified it yet. */
  readonly isOnTrial: boolean
  /** True if noderoll has neither confirmed nor reverted the last update. */
  readonly isUnconfirmed: boolean
  /** The token of the last job that updated, confirmed or reverted the service. */
  readonly lastJob: string | null
  readonly isRunning: boolean
  /** True if a restart of the service disturbs the pods of the node. */
  readonly needsDrain: boolean
  /** True if the new version may restart all containers of the node. */
  readonly restartsPods: boolean
  /** `precheck` is false if the command can fail with the old files. */
  readonly health: HealthTiming & { readonly command: string | null; readonly precheck?: false | undefined }
}

export type CheckedService = Pick<HostService, 'name' | 'health'>

/** Runs the copy to one host. It can limit the time of the copy, and repeat it. */
export type HostCopy = (host: string, copy: (signal: Deadline) => Promise<void>) => Promise<void>

/** Updates the services of hosts. The provider lists one machine for each role of a host. */
export interface Services {
  /** Copies the new files to all hosts, before the first restart. Reports the remaining work with `tell`. */
  prepare(signal: Deadline, tell: (why: readonly string[]) => Promise<void>, forHost?: HostCopy): Promise<void>
  /** Returns the services of this machine, in the order in which noderoll updates them. */
  servicesOf(id: string, signal: Deadline): Promise<readonly HostService[]>
  /** Returns all services that a rollout has prepared on this machine. Does not need the release. */
  prepared(id: string, signal: Deadline): Promise<readonly HostService[]>
  /** Installs the prepared files and restarts the service. Does nothing if noderoll restarted it after `lastStart`. */
  update(id: string, service: HostService, token: string, signal: Deadline): Promise<void>
  /** Checks the service once. Each start of the service changes `run`. `why` is null if the service is healthy. */
  check(
    id: string,
    service: CheckedService,
    signal: Deadline,
  ): Promise<{ readonly run: string; readonly why: string | null }>
  /** Records that the updated service is healthy. Does nothing if the service has restarted since `run` began. */
  accept(id: string, name: string, run: string, signal: Deadline): Promise<void>
  /** Makes the files of all accepted services the last working state. The next update replaces their old files. */
  confirm(id: string, token: string, signal: Deadline): Promise<void>
  /**
   * Restores the old files of these services and restarts them, once for each `token`. Starts all services that ran
   * before the update, and returns their names.
   */
  revert(id: string, names: readonly string[], token: string, signal: Deadline): Promise<readonly string[]>
  /** Records that the machine works again after `revert`. */
  finishRevert(id: string, token: string, signal: Deadline): Promise<void>
}
