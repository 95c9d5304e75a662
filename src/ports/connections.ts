import type { Reference } from '../core/access/access.ts'
import type { Problem } from '../core/model/problem.ts'
import type { Target } from '../core/model/spec.ts'
import type { Task } from '../core/model/task.ts'
import type { Cluster } from './cluster.ts'
import type { Endpoints } from './endpoints.ts'
import type { ControlPlane } from './etcd.ts'
import type { Executions } from './executions.ts'
import type { Machines } from './machines.ts'
import type { Objects } from './objects.ts'
import type { OwnLock } from './own-lock.ts'
import type { Records } from './records.ts'
import type { TaskFolder } from './tasks.ts'

/** Connections to the systems that noderoll uses for one cluster. */
export interface Connections {
  readonly cluster: Cluster
  readonly records: Records
  readonly objects: Objects
  readonly machines: Machines
  /** Null if the spec has no `etcd` section, for example because the cloud provider manages the control plane. */
  readonly controlPlane: ControlPlane | null
}

/** The external systems that a worker can connect to. */
export interface World {
  /**
   * Returns the cached connections of a cluster, or opens new connections. Throws a `PortError` of kind `refused` if
   * `checkTarget` finds a problem.
   */
  connect(target: Target): Promise<Connections>
  /** Checks the provider settings, and whether this worker may use them. Returns the problems. Sends no request. */
  checkTarget(target: Target): Problem[]
  /** Checks whether this worker may read these resources for gates. */
  checkGateResources(references: readonly Reference[]): Problem[]
  /** Checks whether this worker may run this task. */
  checkTask(task: Task): Problem[]
  /** Throws a `PortError` of kind `refused` if the files are no task. Call `checkTask` first. */
  readTask(task: Task): Promise<TaskFolder>
  readonly executions: Executions
  readonly endpoints: Endpoints
  /** Only in the worker of `noderoll run`. */
  readonly ownLock?: OwnLock | undefined
  /** True once the worker has been told to shut down. */
  readonly isStopping?: () => boolean
  /** True if the worker runs inside a user's command, such as `plan` or `run`. */
  readonly isInCommand?: true
  /** True if that command starts its job right after the plan, without a question. */
  readonly startsAtOnce?: boolean | undefined
  /** The boot id of the computer to which this worker is tied. */
  readonly bootId?: string | null
}
