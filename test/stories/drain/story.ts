// A story of drains and moves, as plain data. All times are seconds.

import type { ClusterStatus, PlanReport } from '../../../src/api/activities.ts'
import type { NoticeResult } from '../../../src/api/notices.ts'
import type { RolloutResult } from '../../../src/api/results.ts'
import type { UncordonResult } from '../../../src/api/uncordon.ts'
import type { Remedy } from '../../../src/core/findings/remedy.ts'
import type { Story, Wrong } from '../story.ts'
import type { Autoscaler } from '../world/autoscalers.ts'
import type { CronJob } from '../world/cron-jobs.ts'
import type { Try } from '../world/lone-pods.ts'
import type { Joining } from '../world/machine.ts'
import type { Patch } from '../world/maintenance.ts'
import type { Announced } from '../world/notices.ts'

type Shared = 'nodes' | 'control' | 'room' | 'zones' | 'apps' | 'forbidden' | 'network' | 'bad' | 'life'
type Options = 'hasNoControl' | 'isExact' | 'apiSeconds' | 'isGroup' | 'mayNotPatchPods'

/** The first nodes are the pool `old`. A bad change is in the pool `new`, or comes with a resize. */
export interface DrainStory extends Pick<Story, Shared | Options | 'lonePods' | 'gpus' | 'machineSeconds'> {
  /** The nodes n-1, n-2 and so on. */
  readonly added?: readonly Joining[] | undefined
  /** They join so long before the first step. Default: 60. */
  readonly addedBefore?: number | undefined
  readonly autoscaler?: Autoscaler | undefined
  readonly cronJobs?: readonly CronJob[] | undefined
  readonly steps: readonly DrainStep[]
}

export interface Asked {
  readonly names?: readonly string[]
  readonly selector?: string
  readonly to?: string
  readonly soak?: string | undefined
  readonly autoscaler?: true | undefined
  readonly acceptPending?: true | undefined
  readonly ignore?: readonly string[]
}

export type DrainStep = (
  | { readonly do: 'drain'; readonly asked: Asked; readonly spec?: object }
  /** A version without `noderoll uncordon` waits for Ready, uncordons with kubectl, and has no end for this step. */
  | { readonly do: 'uncordon'; readonly asked: Asked; readonly spec?: object }
  /** Begins a maintenance with the bad change, if there is one, and does not wait for its reboots. */
  | ({ readonly do: 'patch'; readonly node: string } & Patch)
  /** Runs `noderoll release` without a spec. */
  | { readonly do: 'release' }
  /** Gives the old pool a new size. With `isGroup`, that replaces its machines. */
  | { readonly do: 'resize'; readonly spec?: object }
  /** Azure announces this event 15 minutes ahead, and a worker with the default settings handles it. */
  | { readonly do: 'notice'; readonly node: string; readonly type: Announced['type'] }
  /** Runs no job. Its end shows the cluster after the pause. */
  | { readonly do: 'look' }
  | { readonly do: 'repair' }
  /** Restarts the machine with the bad change, if there is one, and uncordons its node. */
  | { readonly do: 'maintain'; readonly node: string }
  | { readonly do: 'kubectl'; readonly words: readonly string[] }
) & {
  /** The pause before each step but the first. Default: 120. */
  readonly pause?: number
  readonly onlyAfterStop?: true
  /** The user adds the fields of the last stop's first remedy of this kind to the spec. */
  readonly follows?: Remedy['kind']
  /** The next step does not wait for the end of this job. */
  readonly isInBackground?: true
  /** It takes place only if the last job was done. */
  readonly onlyAfterDone?: true
  /** The user also runs `noderoll status` after it. */
  readonly looksAfter?: true
}

export interface DrainWrong extends Omit<Wrong, 'kind'> {
  readonly kind: Wrong['kind'] | 'false_all_clears'
}

/** Each list has the names of nodes. */
export interface NodeStates {
  readonly cordoned: readonly string[]
  /** Against scale-down. */
  readonly protected: readonly string[]
  readonly outOfBalancers: readonly string[]
  /** With any other label, annotation or taint of noderoll. */
  readonly marked: readonly string[]
}

/** The end of a job or a release, from before the judge has touched the cluster. */
export interface DrainEnd extends NodeStates {
  /** The outcome, or the failure type. */
  readonly type: string
  /** The warnings, or the error. */
  readonly said: string
  /** From before the start. Missing if noderoll refuses to plan. */
  readonly plan?: PlanReport | undefined
  readonly result?: RolloutResult | undefined
  /** The result of a notice, or the details of its failure. */
  readonly notice?: Partial<NoticeResult> | undefined
  /** Missing if the uncordon was refused. */
  readonly uncordon?: UncordonResult | undefined
  readonly remedies: readonly Remedy[]
  /** The codes of the doubts of a move that is done. */
  readonly doubts?: readonly string[] | undefined
  readonly statusAfter?: ClusterStatus | undefined
  readonly verdict: string
  readonly wrongs: readonly DrainWrong[]
  /** Each Ready pod that noderoll has taken, with the nodes at that moment. `at` counts from the start of the step. */
  readonly moves: readonly (NodeStates & { readonly app: string; readonly from: string; readonly at: number })[]
  readonly testPods: readonly { readonly on: string; readonly at: number }[]
  readonly deleted: readonly string[]
  /** Each node that has got a cordon during this step. */
  readonly wereCordoned: readonly string[]
  /** Since the start of the story: the `folders` whose files are lost, as `app:/folder`. A hostPath has the node's path. */
  readonly erased: readonly string[]
  /** Since the start of the story, for each app with `folders` or `isRecreated`: the most pods that have run at once. */
  readonly mostAtOnce: Readonly<Record<string, number>>
  /** For those apps: when the first of their pods began to end, from the start of the first step. */
  readonly firstEnds: Readonly<Record<string, number>>
  /** The pods that each of `lonePods` has had. */
  readonly tries: Readonly<Record<string, readonly Try[]>>
  /** By app: the nodes of its Ready pods, their lowest number, and the time without one. */
  readonly places: Readonly<Record<string, readonly string[]>>
  readonly fewest: Readonly<Record<string, number>>
  /** By app: the most pods that it has had at once, apart from terminating ones. */
  readonly most: Readonly<Record<string, number>>
  /** The apps whose detached pod has got its label back before its eviction. */
  readonly handedBack: readonly string[]
  readonly downSeconds: Readonly<Record<string, number>>
  readonly seconds: number
}

export interface PlayedDrains {
  readonly ends: readonly DrainEnd[]
  readonly timeline: readonly string[]
}

export const AT_BAD_NODE = 'stop at a bad node'

export const MOVE = { selector: 'pool=old', to: 'pool=new' } as const

export function newPool(count: number, fields: Partial<Joining> = {}): Joining[] {
  return Array.from({ length: count }, () => ({ pool: 'new', ...fields }))
}

/** The shell loop of the manual. It ends at the first command that stops. `spec` is that of each uncordon. */
export function checkedLoopOver(nodes: readonly string[], spec: object = {}): DrainStep[] {
  return nodes.flatMap((node) => [
    { do: 'drain', asked: { names: [node] }, pause: 3, onlyAfterDone: true },
    { do: 'patch', node, pause: 1, onlyAfterDone: true },
    { do: 'uncordon', asked: { names: [node] }, spec, pause: 1, onlyAfterDone: true },
  ])
}

/** That loop with `kubectl uncordon`. */
export function loopOver(nodes: readonly string[]): DrainStep[] {
  return nodes.flatMap((node) => [
    { do: 'drain', asked: { names: [node] }, pause: 3, onlyAfterDone: true },
    { do: 'maintain', node, pause: 1, onlyAfterDone: true },
  ])
}

export function commandOf({ names = [], selector, to, soak, autoscaler, acceptPending }: Asked): string[] {
  return [
    ...['noderoll', 'drain', ...names],
    ...Object.entries({ '-l': selector, '--to': to, '--soak': soak }).flatMap(([flag, text]) =>
      text ? [flag, text] : [],
    ),
    ...(autoscaler ? ['--autoscaler'] : []),
    ...(acceptPending ? ['--accept-pending'] : []),
  ]
}

export function isMove({ steps }: DrainStory): boolean {
  return steps.some((step) => step.do === 'drain' && step.asked.to !== undefined)
}
