// A story is plain data. All times are seconds.

import type { Activities, ClusterStatus, PlanReport } from '../../src/api/activities.ts'
import type { RolloutResult } from '../../src/api/results.ts'
import type { Remedy } from '../../src/core/findings/remedy.ts'
import type { Progress } from '../../src/core/model/progress.ts'

export interface Story {
  /** If set, the user gives up no data. */
  readonly keepsData?: true
  /** The worker nodes w-1, w-2 and so on. Default: 3. */
  readonly nodes?: number
  /** Their label `pool`. Default: worker. */
  readonly pool?: string | undefined
  /** So many of the first nodes are also control nodes, without a taint. They form the pool `control`. */
  readonly control?: number | undefined
  /** The other nodes form pools of these sizes, which list their machines. Default: the pool `worker` has all. */
  readonly pools?: readonly number[] | undefined
  /** So many of the last nodes are `medium`, and form a pool that keeps this size. */
  readonly kept?: number | undefined
  /** The machines are one group, which replaces them. */
  readonly isGroup?: true
  /** The job is the task `patch`, over SSH. A bad one has the size `PATCHED`. */
  readonly isPatch?: true
  /** The user edits the sizes in the spec that `init` writes. So that `init` finds `pools`, each has its own size. */
  readonly init?: true
  /** How many pods fit on a node, apart from those of DaemonSets. Default: 32. */
  readonly room?: number | undefined
  /** The nodes are in zone 0, 1 and so on, in turn. */
  readonly zones?: number | undefined
  /** Each node offers so many of `nvidia.com/gpu`. */
  readonly gpus?: number
  /** From the stop of a machine until its kubelet runs again. Default: 55. */
  readonly machineSeconds?: number
  /** The clock of each changed node is so far ahead. Negative if it is behind. */
  readonly clock?: number
  readonly apps: readonly App[]
  /** Only in a story of drains. They begin two minutes before its first step. */
  readonly lonePods?: readonly LonePod[] | undefined
  readonly hasLonghorn?: true | undefined
  /** Each of noderoll's requests to the API server takes so long. Its watches stay fresh. */
  readonly apiSeconds?: number
  /** As with the role of version 0.10.0. */
  readonly mayNotListEvents?: true
  /** noderoll can then neither detach a pod, nor stop it before its eviction. */
  readonly mayNotPatchPods?: true | undefined
  /** noderoll has no right for these resources, such as `cronjobs`. */
  readonly forbidden?: readonly string[] | undefined
  /** Only for stories with `verify.testPod`. Their app `dns` is the DNS of the cluster. */
  readonly network?: Network
  /** What the resize breaks. Missing for a good change. */
  readonly bad?: BadChange | undefined
  /** What happens beside the rollouts. */
  readonly life?: readonly LifeEvent[]
  /** `maxUnavailable` of each pool of worker nodes. Default: 1. */
  readonly atOnce?: number | undefined
  /** Further fields of each spec. */
  readonly spec?: object
  /** Default: one rollout. */
  readonly runs?: readonly Run[]
  /** The judge tries no plain drain after a blocked one, so that further rollouts can follow. */
  readonly hasNoControl?: true
  /** The world goes on for half an hour after the last rollout, and the judge compares the story with mere waiting. */
  readonly hasToll?: true
  /** The story runs once more, up to its last stop. There, the user follows the first advice, and repairs nothing. */
  readonly triesAdvice?: true | undefined
  /** Idle steps poll as often as in real time. That takes several times longer. */
  readonly isExact?: boolean | undefined
}

export interface Network {
  /** These checks of a test pod fail on all nodes. */
  readonly denies?: readonly string[]
  readonly failsAfterFirstStop?: readonly string[]
  /** After each boot, pods reach nothing for so long. */
  readonly bootSeconds?: number
  /** What happens to a pull of the test pod's image. */
  readonly image?: 'refused' | 'hangs' | 'only on old disks'
  /** Each test pod gets a sidecar, whatever its labels say. */
  readonly hasMesh?: true
  readonly isIpv6?: true
  /** A kubelet rejects a test pod beside any other pod. */
  readonly hasFullNodes?: true
  /** This app is the only resolver of the nodes. */
  readonly resolver?: string
  /** This app serves a webhook for new pods, which fails closed. The API server calls it from w-1. */
  readonly webhook?: string
  /** A call of that webhook gets no answer while it has no pod. Default: the connection is refused. */
  readonly dropsCalls?: true
  /** A policy refuses the test pod. */
  readonly policy?: 'from the start' | 'after the first stop'
  /** The test cannot see the broken node, or the spec lets it pass. */
  readonly isBlind?: true
}

export interface App {
  readonly name: string
  /** Default: Deployment. */
  readonly kind?: 'Deployment' | 'StatefulSet' | 'DaemonSet' | 'CloudNativePG'
  /** Default: one for each entry of `on`, or 1. */
  readonly replicas?: number | undefined
  /** The nodes of its first pods. */
  readonly on?: readonly string[] | undefined
  /** The only node that can run it, as with a local volume. */
  readonly pinnedTo?: string | undefined
  /** Its pods select the nodes with this label `pool`. */
  readonly pool?: string | undefined
  /** The key of a taint that its pods tolerate. */
  readonly tolerates?: string
  /** Its node affinity: required, and preferred. */
  readonly onlyOn?: readonly string[]
  readonly prefers?: string
  /** Its pods tolerate each soft taint. */
  readonly ignoresTaints?: true
  /** No two of its pods may share a node. */
  readonly apart?: true
  /** A topology spread with `maxSkew: 1` and `DoNotSchedule`, and its `nodeTaintsPolicy: Honor`. */
  readonly spread?: 'host' | 'zone'
  readonly honorsTaints?: true | undefined
  /** The access mode of its claim. Only for a single replica. */
  readonly volume?: 'ReadWriteOnce' | 'ReadWriteMany' | undefined
  /** The zone of that volume. */
  readonly zone?: number
  /** Its data is in an emptyDir. A new pod copies it from a Ready sibling. */
  readonly copies?: true | undefined
  /** It writes to this folder of its node. */
  readonly hostPath?: string
  /** Its emptyDirs and hostPaths, instead of `copies` and `hostPath`. The user gives up none of them by default. */
  readonly folders?: readonly Folder[]
  /** The annotations of the workload itself. Its pods do not have them. */
  readonly annotations?: Readonly<Record<string, string>>
  /** A Deployment with the strategy `Recreate`. */
  readonly isRecreated?: true
  /** Of its rolling update. Default: 25 %. */
  readonly maxSurge?: number
  /** A quota with a scope, which noderoll cannot read, admits so many of its pods. */
  readonly quota?: number
  /** A pod is Ready only while most of its pods run. */
  readonly quorum?: true | undefined
  /** A pod that starts during a rollout is not Ready until a person has come, a minute after its end. */
  readonly needsPerson?: true
  /** Its image has left the registry. Only the nodes of `on` have a copy. */
  readonly hasLostImage?: true
  /** It has a Service of the type LoadBalancer. */
  readonly isBalanced?: true | undefined
  /** A cloud has provisioned a load balancer for such a Service, which has this `externalTrafficPolicy`. */
  readonly balancer?: 'Local' | 'Cluster'
  /** Further labels of its pods. */
  readonly labels?: Readonly<Record<string, string>>
  /** From the creation of a pod until its container starts, as with a large volume. Default: 3. */
  readonly mount?: number
  /** While its container cannot start, the attachment of its volume fails with these words. */
  readonly attachError?: string
  /** From the start of its container until it is Ready. Default: 5. */
  readonly start?: number
  /** Its startup probe covers that time. */
  readonly hasStartupProbe?: true | undefined
  /** Default: 1. */
  readonly stop?: number
  /** A PDB with `maxUnavailable: 1`. */
  readonly budget?: true | undefined
  /** A PDB with this `minAvailable`. */
  readonly minAvailable?: number
  /** From the first job on, a webhook denies its new pods. In a dry run, the pod comes from noderoll's login. */
  readonly denied?: 'always' | 'in a dry run'
  /** It fails while it cannot reach a Ready pod of this app, because that pod's node is cut off. */
  readonly needs?: string | undefined
  /** What its pods do while that app has no Ready pod. */
  readonly uses?: { readonly app: string; readonly symptom: Symptom } | undefined
  /** It cannot run twice: a pod does this while an older one runs. */
  readonly lock?: Symptom
  /** It serves a webhook for updates of pods, which fails closed. */
  readonly isWebhook?: true
  /** Each of its pods takes the whole room of a node. */
  readonly fillsNode?: true
  /** Each pod needs one of the story's `gpus`. */
  readonly usesGpu?: true
  /** The limits of its container. They are also its requests. */
  readonly limits?: Readonly<Record<string, string>>
  /** As in Vault: each pod that starts during a rollout is sealed for so long, although it is Ready. */
  readonly sealedFor?: number
  readonly isCritical?: true | undefined
  readonly crashesInBoot?: true | undefined
  /** Each of its pods crashes for so long after its creation, and then works. */
  readonly crashesFor?: number | undefined
  /** For CloudNativePG: the number of the first primary, and another label than the real one for it. */
  readonly primary?: number
  readonly roleLabel?: string | undefined
}

export interface Folder {
  /** Its path in the container. */
  readonly at: string
  /** The path of a hostPath. Default: it is an emptyDir. */
  readonly onNode?: string
  readonly isReadOnly?: true
  /** An init container mounts it, too. */
  readonly isPrepared?: true
  /** Only a native sidecar mounts it. */
  readonly ofSidecar?: true
}

/** One pod that belongs to no Deployment, StatefulSet or DaemonSet. Only one without `owner` and `lasts` has restarts. */
export interface LonePod {
  readonly name: string
  /**
   * Default: it has no controller.
   * - `Workflow`: a step of Argo Workflows, which gets no second try.
   * - `EphemeralRunner`: a runner of GitHub Actions. Each has a resource with the name of its pod, and a lost one is replaced.
   * - `VirtualMachineInstance`: a server, which its operator starts again.
   */
  readonly owner?: 'Job' | 'Workflow' | 'EphemeralRunner' | 'VirtualMachineInstance'
  /** The nodes that its first pod and the next ones prefer. */
  readonly on: readonly string[]
  /** The `backoffLimit` of a Job. Default: 0. */
  readonly retries?: number
  /** For so long, it pulls its image. */
  readonly pull?: number
  /** It then succeeds after this time. Default: it never ends. */
  readonly lasts?: number
  readonly has?: 'a liveness probe' | 'a readiness gate'
  /** A PDB with `minAvailable: 1`. */
  readonly budget?: true
  readonly crashesAfter?: Moment
}

/** `stuck`: its container never starts. A number: it is Ready for so long, and then crashes. */
export type Symptom = 'crash' | 'unready' | 'stuck' | number

export interface BadChange {
  /**
   * - `cut off`: a changed node drops the connections from other nodes.
   * - `no network`: its pods also reach no other node.
   * - `no pulls`: it pulls no image. Only a test pod needs one.
   * - `no resolver`, `small packets`: it has lost its resolver, or its paths drop large packets. Only a test pod notices.
   * - `no image`: it cannot pull the image of `app`.
   * - `no disks`: no volume attaches to it.
   * - `no gpu`: it offers none of its `gpus`.
   * - `flaps`: its pods are not Ready for 100 of each 150 s.
   * - `fails clients`: a pod of `app` is Ready there, but the apps that use it fail.
   */
  readonly symptom:
    | Symptom
    | 'cut off'
    | 'no network'
    | 'no pulls'
    | 'no resolver'
    | 'small packets'
    | 'no image'
    | 'no disks'
    | 'no gpu'
    | 'fails clients'
    | 'flaps'
  /** Default: all apps but DaemonSets. */
  readonly app?: string | undefined
  /** The fault comes with the return to the old size instead. */
  readonly ofUndo?: true
  /** Default: each changed node. */
  readonly on?: string | undefined
  /** Default: each new size. */
  readonly size?: string
}

export type Moment =
  | `${string} is cordoned`
  | `${string} stops`
  | `${string} misses its stop`
  | `${string} returns`
  | `${string} is tainted`
  | `${string} is empty`
  | `run ${number} ends`
  // Only in a story of drains.
  | `${keyof Activities} begins`

export interface LifeEvent {
  readonly what:
    | 'deploy'
    | 'restart'
    | 'scale'
    | 'one crash'
    | 'flapping'
    | 'pod fails'
    | 'broken place'
    | 'outage'
    | 'node dies'
    | 'cancel'
    | 'cancel now'
    | 'worker dies'
    // A worker of a newer generation replaces the worker, and hands the rollout over. Only for a resize.
    | 'upgrade'
    // The Lease gets the holder `another-client`.
    | 'lock is taken'
    // The next request to stop the machine `on` never reaches its provider.
    | 'stop is lost'
    // The app, the fault of the change, or the app's PDB does not exist before this event.
    | 'create'
    | 'change turns bad'
    | 'add budget'
    | 'delete'
    | 'delete pods'
    | 'cordon'
    // From then on, the API server refuses each new pod of the app, as a quota does.
    | 'refuse pods'
    // The team gives the app a node selector for the node `on`.
    | 'pin'
    | 'uncordon'
    | 'registry fails'
    // The node `on` joins `pool`.
    | 'node joins'
    // A spot node falls silent, and its Node is deleted a minute later.
    | 'node vanishes'
    // Karpenter taints the node, and drains and deletes it after `lasts`.
    | 'node is replaced'
    | 'disk fills'
    // A kubelet ends a pod for lack of disk space, and its object stays.
    | 'kubelet evicts'
  /** Default: the first app. */
  readonly app?: string | undefined
  /** Default: the start of the first rollout. */
  readonly after?: Moment
  /** Instead of `after`: the first or `nth` call of this activity, which waits until its events have shown. */
  readonly before?: keyof Activities | 'the last check'
  readonly nth?: number
  /** The time since that moment. Old damage has a negative one, down to -2000. */
  readonly at?: number
  /** Makes a new app, a deploy or a restart a bad one. Default for the other faults: unready. */
  readonly symptom?: Symptom | undefined
  /** The node of the pod or place, or the one that dies. The node `spot` is outside the pool. */
  readonly on?: string | undefined
  /** For a failing pod, an outage or a cordon. Default: for ever. */
  readonly lasts?: number | undefined
  readonly by?: number | undefined
  readonly pool?: string
}

export interface Run {
  /** It takes place only after a rollout with this end. A cancel counts as a stop. */
  readonly onlyAfter?: 'done' | 'stop'
  /** What the operator does about the bad change before the pause. */
  readonly first?: 'repair' | 'restart' | undefined
  /** The size that the operator writes into the spec. Default: large. */
  readonly size?: string
  /** After the pause, the operator does what the first remedy of this kind, or with these words, says. */
  readonly follows?: Remedy['kind'] | RegExp
  /** The operator also uncordons the nodes that this remedy has cordoned. */
  readonly uncordons?: true
  /** The operator runs `noderoll plan` before the rollout. */
  readonly plansFirst?: boolean
  /** The operator runs `noderoll plan` and `noderoll status` after the rollout. */
  readonly looksAfter?: true
  /** Default: 400. */
  readonly pause?: number | undefined
  readonly spec?: { readonly undo?: true; readonly limit?: number; readonly [field: string]: unknown }
}

export const WRONG_KINDS = [
  'false_done',
  'needless_stops',
  'blocked_needlessly',
  'limits_broken',
  'unnamed_outages',
  'needless_outages',
  'outages_misreported',
  'nodes_misreported',
  'down_misreported',
  'damage',
] as const

export interface Wrong {
  readonly kind: (typeof WRONG_KINDS)[number]
  readonly what: string
  /** A limit that the manual states (judge/limits.ts). */
  readonly cause?: string | undefined
}

export const HARM_KINDS = [
  'apps_down',
  'apps_past_limit',
  'apps_down_in_any_drain',
  'apps_short_at_stop',
  'apps_down_at_stop',
  'apps_down_beside_room',
  'retries_spread',
  'worse_than_waiting',
  'advice_harms',
] as const

export interface Harm {
  readonly kind: (typeof HARM_KINDS)[number]
  readonly app: string
  readonly how: string
}

export const AT_BAD_CHANGE = 'stop at the bad change'

interface Nodes {
  readonly count: number
  /** May lack some. */
  readonly names: readonly string[]
}

/** What a user is told after a failure or a cancel. */
export interface Account {
  readonly nodes: { readonly changed: Nodes; readonly begun?: Nodes; readonly notYet?: Nodes }
  /** The apps that are down. Null if it makes no claim. */
  readonly down: readonly string[] | null
  /** The apps of which it says that they were down before the change. Version 0.12.0 only says that some were. */
  readonly downBefore: readonly string[] | 'unnamed'
  /** True if it says that noderoll could not check the apps. */
  readonly isUnchecked: boolean
  /** The first way on. */
  readonly advice: Remedy | undefined
}

export interface End {
  /** The outcome, or the failure type. */
  readonly type: string
  /** The warnings, or the error. */
  readonly said: string
  readonly account: Account | undefined
  /** Only for the last stop of a story with `triesAdvice`: the kind of that advice. */
  readonly triedAdvice?: Remedy['kind']
  /** What the judge calls this end. */
  readonly verdict: string
  readonly wrongs: readonly Wrong[]
  readonly harms: readonly Harm[]
  /** Each Ready pod that noderoll has taken, apart from those of DaemonSets. */
  readonly moves: readonly { readonly app: string; readonly from: string; readonly at: number }[]
  /** When noderoll has evicted each pod that did not serve. */
  readonly rescues: readonly number[]
  /** By app, for how long it had no Ready pod. An app that is down before and after the rollout may be missing. */
  readonly downSeconds: Readonly<Record<string, number>>
  /** The length of each outage by a crash loop. Infinity if it has outlasted the rollout. */
  readonly crashOutages: readonly number[]
  /** True if the bad change has met a pod. */
  readonly hasMetPod: boolean
  readonly changed: readonly string[]
  readonly cordoned: readonly string[]
  /** The nodes with a soft taint. */
  readonly tainted: readonly string[]
  /** The crashed pods whose log `noderoll run` could have read, because they still existed. */
  readonly readableLogs: readonly string[]
  /** Only with `notify` in the spec. `at` counts from the start of this rollout. */
  readonly notifications: readonly { readonly event: string; readonly text: string; readonly at: number }[]
  /** The pods that have ended, and whose objects are still there. */
  readonly finishedPods: readonly string[]
  readonly testPods: number
  /** The machines that this rollout has stopped, in their order, and how many nodes were cordoned each time. */
  readonly stopped: readonly string[]
  readonly cordonedAtStops: readonly number[]
  /** As people read them: the steps of a rescue come first. */
  readonly remedies: readonly Remedy[]
  /** The workloads of which an acceptance before this rollout has said that they will go down. */
  readonly givenUp: readonly string[]
  /** By app, the Ready pods at the end, and their lowest number during the rollout. */
  readonly ready: Readonly<Record<string, number>>
  readonly fewest: Readonly<Record<string, number>>
  readonly readyBefore: Readonly<Record<string, number>>
  readonly seconds: number
  readonly plan: PlanReport | null
  /** Only with `plansFirst`. */
  readonly planBefore?: PlanReport | undefined
  /** Only with `looksAfter`. */
  readonly planAfter?: PlanReport | undefined
  readonly statusAfter?: ClusterStatus
  /** Only for a retry without a repair: the further machines that it has changed. */
  readonly retryMachines?: number | undefined
  /** Only for the last end of a story with `hasToll`. */
  readonly toll?: Toll
  /** Missing after a failure. */
  readonly progress?: Progress | undefined
  readonly result: RolloutResult | undefined
}

/** From the start of the first rollout until half an hour after the last. */
export interface Toll {
  readonly seconds: number
  /** By app, the time without a working pod, and the working pods at the end. */
  readonly down: Readonly<Record<string, number>>
  readonly working: Readonly<Record<string, number>>
  /** The apps that have lost the last copy of their data. */
  readonly erased: readonly string[]
}

export interface Played {
  readonly ends: readonly End[]
  readonly timeline: readonly string[]
}
