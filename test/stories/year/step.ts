// A year of one cluster, as plain data.
import type { Spec } from '../init.ts'
import type { App, BadChange } from '../story.ts'

export interface Year {
  /** Of w-1, w-2 and so on. */
  readonly sizes: readonly string[]
  /** So many of the first nodes are also control nodes. */
  readonly control?: number | undefined
  readonly apps?: readonly App[]
  /** What a machine of one size does to an app. */
  readonly bad?: (BadChange & { readonly size: string }) | undefined
  readonly steps: readonly Step[]
}

export type Step =
  /** Writes both specs anew, and turns on the pools of the control nodes. */
  | { readonly do: 'init' }
  /** Replaces a size in the spec from `init`, and runs it. */
  | { readonly do: 'resize'; readonly from: string; readonly to: string; readonly fields?: object }
  /** Writes this size of the root disk into each pool of that spec, and runs it. */
  | { readonly do: 'grow disks'; readonly to: number; readonly fields?: object }
  /** Runs a spec from `init` as it is. `patch` and `reboot hosts` use the one for SSH. */
  | { readonly do: 'run' | 'undo' | 'reboot' | 'patch' | 'reboot hosts'; readonly fields?: object }
  /** Runs a spec that a person has written. */
  | { readonly do: 'spec'; readonly fields: object }
  | { readonly do: 'add' | 'resize by hand'; readonly node: string; readonly size: string }
  | { readonly do: 'remove' | 'kill'; readonly node: string }
  /** A version without `noderoll drain` leaves the drain to kubectl. */
  | { readonly do: 'drain' | 'uncordon'; readonly node: string }
  | { readonly do: 'rename'; readonly node: string; readonly to: string }
  /** Removes the fault of `bad`. */
  | { readonly do: 'repair' }
  /** Like `spec`, but the owner cancels the rollout when this node stops. */
  | { readonly do: 'cancel'; readonly node: string; readonly fields: object }
  /** Edits the JSON in these keys of the ConfigMap, as an older version would have left it. */
  | { readonly do: 'forget'; readonly field: string }

export interface MachineState {
  readonly id: string
  readonly size: string
  readonly disk: number
  readonly isControl: boolean
  readonly isPatched: boolean
}

/** The world after a step. */
export interface After {
  /** The outcome or the failure type of a rollout. Empty for other steps. */
  readonly type: string
  readonly said: string
  readonly spec?: Spec | undefined
  readonly machines: Readonly<Record<string, MachineState>>
  /** All sizes, and all root disks, in the order of the names. */
  readonly sizes: string
  readonly disks: string
  readonly stopped: readonly string[]
  readonly cordoned: readonly string[]
  /** The nodes that run an application. */
  readonly used: readonly string[]
  /** For each approval that the owner has given: how many worker nodes the step had changed by then. */
  readonly approvals: readonly number[]
  /** The longest time for which one app had no Ready pod. */
  readonly downSeconds: number
  readonly seconds: number
  readonly timeline: readonly string[]
}
