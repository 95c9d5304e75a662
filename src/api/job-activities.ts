import type { Job } from '../core/spec.js'
import type { NodeJob, WithSpec } from './jobs.js'

export interface Stored {
  /** True if the rollout must run `prepareHosts` next. */
  readonly prepares: boolean
  /** What the request leaves undone. */
  readonly warnings?: readonly string[]
  /** Replaces `job` of the spec for the rest of the rollout. */
  readonly job?: Job
}

/** The activities for undo, reboot and a selection of nodes. The type parameters avoid a circular import. */
export interface JobActivities<ChangeJob, Stopped> {
  /** `storeSettings` for a spec with a job. It has its own name, because older workers would ignore the job. */
  storeJob(input: WithSpec): Promise<Stored>
  /** Reboots a drained host, and waits until it runs again. */
  rebootHost(input: ChangeJob): Promise<Stopped>
  /** Throws if the operating system still asks for a reboot. */
  checkRebootSignal(input: NodeJob): Promise<void>
  /** Records the reboot of a machine that has no Node, and so no boot id. */
  recordReboot(input: NodeJob): Promise<void>
}
