import type { ChangedHost } from '../core/model/changed-host.ts'
import type { Effect, SamePackages } from '../core/tasks/effect.ts'
import type { NodeJob, WithSpec } from './jobs.ts'

export type TaskJob = NodeJob & WithSpec

/** The steps that only a task has, apart from `startTask`. Only the report reads `earlier` and `effect`, from the history. */
export interface TaskActivities {
  /** Runs the program `prepare` on all hosts that are due. */
  prepareTask(
    input: WithSpec,
  ): Promise<{ readonly warnings: readonly string[]; readonly earlier?: readonly SamePackages[] }>
  /**
   * Waits until `apply` has succeeded. `rebootFrom` is the boot id to end, or null if the host needs no reboot. The final
   * cleanup gets `applied`, because the host may not come back.
   */
  awaitTask(
    input: TaskJob,
  ): Promise<{ readonly rebootFrom: string | null; readonly effect?: Effect; readonly applied?: ChangedHost }>
  /** Waits until the kubelet and the API server of a host run the task's version of Kubernetes. */
  awaitVersions(input: TaskJob): Promise<void>
  /** Records that a verified host is done. Returns the reason instead if the task has not reached its aim. */
  confirmTask(input: TaskJob): Promise<{ readonly lacks: string | null; readonly effect?: Effect }>
}
