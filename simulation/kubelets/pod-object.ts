import type { SimulatedMachine } from '../cloud/cloud-state.ts'
import type { KubeObject } from '../kube-api.ts'
import type { ContainerReport } from './container.ts'

export interface PodObject extends KubeObject {
  readonly spec: {
    readonly nodeName?: string
    readonly containers: readonly {
      readonly name: string
      readonly image?: string
      readonly args?: readonly string[]
    }[]
    readonly restartPolicy?: string
    readonly activeDeadlineSeconds?: number
    readonly terminationGracePeriodSeconds?: number
  }
  readonly status?: {
    readonly phase?: string
    readonly podIP?: string
    readonly startTime?: string
    readonly containerStatuses?: readonly { readonly state?: ContainerReport['state'] }[]
    readonly conditions?: readonly { readonly type: string; readonly status: string }[]
  }
}

/** Tests use these annotations to change the behavior of a pod. */
const POD_SCRIPT = {
  /** The pod runs but never becomes Ready. */
  neverReady: 'simulation.noderoll.io/never-ready',
  /** While the pod has this annotation, it continues to run after a delete request. */
  ignoresTermination: 'simulation.noderoll.io/ignores-termination',
} as const

export function hasScript(pod: PodObject, key: keyof typeof POD_SCRIPT): boolean {
  const value = pod.metadata.annotations?.[POD_SCRIPT[key]]
  return value !== undefined && value !== 'false'
}

/**
 * The annotation that names an app which the pod's readiness probe calls. The probe fails if that app has no Ready pod,
 * or if one of them is out of reach: a Service sends requests to each Ready pod.
 */
export const POD_NEEDS = 'simulation.noderoll.io/needs'

/** The annotations for how long the containers of a pod need to start and to stop, and how long they live. */
export const POD_TIMES = {
  startMs: 'simulation.noderoll.io/start-ms',
  stopMs: 'simulation.noderoll.io/stop-ms',
  crashAfterMs: 'simulation.noderoll.io/crash-after-ms',
} as const

export function appOf(pod: PodObject): string {
  return pod.metadata.labels?.app ?? ''
}

export function startMsOf(pod: PodObject): number {
  return Number(pod.metadata.annotations?.[POD_TIMES.startMs] ?? 0)
}

/** Without its own time, a simulated pod stops only at the end of its grace period. */
export function graceMsOf({ metadata, spec }: PodObject): number {
  const graceMs = (metadata.deletionGracePeriodSeconds ?? spec.terminationGracePeriodSeconds ?? 30) * 1000
  return Math.min(graceMs, Number(metadata.annotations?.[POD_TIMES.stopMs] ?? graceMs))
}

/** Source: Kubernetes, `pastActiveDeadline` in pkg/kubelet/active_deadline.go. */
export function msUntilDeadline({ spec, status }: PodObject): number {
  if (spec.activeDeadlineSeconds === undefined || status?.startTime === undefined) return Infinity
  return Date.parse(status.startTime) + spec.activeDeadlineSeconds * 1000 - Date.now()
}

/** The phase changes only after the containers have ended. Source: Kubernetes, `mergePodStatus` in pkg/kubelet/status. */
export function pastDeadlinePatch({ metadata, status }: PodObject, now: string): unknown {
  const conditions = status?.conditions?.map((one) =>
    one.type.endsWith('Ready') ? { ...one, status: 'False', reason: 'PodFailed', lastTransitionTime: now } : one,
  )
  const containerStatuses = status?.containerStatuses?.map((one) => {
    const terminated = { exitCode: 0, reason: 'Completed', startedAt: one.state?.running?.startedAt, finishedAt: now }
    return { ...one, ready: false, started: false, state: { terminated } }
  })
  return {
    metadata: { uid: metadata.uid },
    status: { phase: 'Failed', reason: 'DeadlineExceeded', conditions, containerStatuses },
  }
}

export function isReady(pod: PodObject): boolean {
  return pod.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') ?? false
}

export function isFinished(pod: PodObject): boolean {
  return pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed'
}

export interface Readiness {
  readonly ready: boolean
  readonly since: string
}

/** Builds a merge patch for the status of a pod whose containers have started. A crash loop keeps the phase Running. */
export function runningPatch(
  pod: PodObject,
  machine: SimulatedMachine,
  podIP: string,
  report: ContainerReport,
  { ready, since }: Readiness,
): unknown {
  const startTime = pod.status?.startTime ?? since
  const status = ready ? 'True' : 'False'
  return {
    metadata: { uid: pod.metadata.uid },
    status: {
      phase: report.state.terminated && pod.spec.restartPolicy === 'Never' ? 'Failed' : 'Running',
      hostIP: machine.ip,
      podIP,
      podIPs: [{ ip: podIP }],
      startTime,
      conditions: ['PodScheduled', 'Initialized', 'ContainersReady', 'Ready'].map((type) => ({
        type,
        status: type.endsWith('Ready') ? status : 'True',
        lastTransitionTime: type.endsWith('Ready') ? since : startTime,
      })),
      containerStatuses: pod.spec.containers.map(({ name, image = 'none' }) => ({
        name,
        image,
        imageID: '',
        ready,
        started: report.state.running !== undefined,
        ...report,
      })),
    },
  }
}

/**
 * Builds a merge patch for a pod without a sandbox. Returns null if the pod already has this status. As with a real
 * kubelet, the status does not contain the cause.
 */
export function creatingPatch(pod: PodObject, restartCount: number, now: string): unknown {
  if (pod.status?.containerStatuses?.[0]?.state?.waiting?.reason === 'ContainerCreating') return null
  const { containers } = pod.spec
  const message = `containers with unready status: [${containers.map(({ name }) => name).join(' ')}]`
  const conditions = [
    { type: 'PodReadyToStartContainers', status: 'False' },
    ...['PodScheduled', 'Initialized'].map((type) => ({ type, status: 'True' })),
    ...['ContainersReady', 'Ready'].map((type) => ({ type, status: 'False', reason: 'ContainersNotReady', message })),
  ]
  const waiting = { ready: false, started: false, restartCount, state: { waiting: { reason: 'ContainerCreating' } } }
  return {
    metadata: { uid: pod.metadata.uid },
    status: {
      startTime: pod.status?.startTime ?? now,
      conditions: conditions.map((condition) => ({ ...condition, lastTransitionTime: now })),
      containerStatuses: containers.map(({ name, image = 'none' }) => ({ name, image, imageID: '', ...waiting })),
    },
  }
}

/** Builds a merge patch for a pod whose node is off. Returns null if the pod is already NotReady. */
export function notReadyPatch(pod: PodObject, now: string): unknown {
  if (!isReady(pod)) return null
  const conditions = (pod.status?.conditions ?? []).map((condition) =>
    condition.type === 'Ready' ? { ...condition, status: 'False', lastTransitionTime: now } : condition,
  )
  return { metadata: { uid: pod.metadata.uid }, status: { conditions } }
}
