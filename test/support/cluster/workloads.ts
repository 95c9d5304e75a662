import { IMAGE } from '../../../scripts/programs/cluster-programs.mjs'

export const PORT = 8080

/** A web server. It keeps serving for 5 s after SIGTERM (app.go). */
export interface Workload {
  readonly name: string
  /** `everyNode` makes it a critical DaemonSet. */
  readonly replicas: number | 'everyNode'
  readonly startSeconds: number
  /** If set, the workload has a disruption budget. */
  readonly minAvailable?: number
  /** The PersistentVolumeClaim that its pods mount. */
  readonly claim?: string
  /** The address of a Service without which its pods are not Ready. */
  readonly needs?: string
  /** What a pod does if its node serves nothing on `PORT`: it crashes after Ready, or stays Ready and fails requests. */
  readonly withoutHostService?: 'crashes' | 'fails'
  /** From Ready to that crash. Default: 2. */
  readonly crashSeconds?: number
  /** Fields that replace those in the spec of its pods. */
  readonly pod?: object
  /** Fields that replace those of its container. */
  readonly container?: object
}

export const WEB: Workload = { name: 'web', replicas: 3, startSeconds: 2, minAvailable: 2 }
export const SINGLE: Workload = { name: 'single', replicas: 1, startSeconds: 5 }
export const AGENT: Workload = { name: 'agent', replicas: 'everyNode', startSeconds: 0 }

export function objectsOf(workload: Workload): object[] {
  const { name, replicas, startSeconds, minAvailable, claim, needs, withoutHostService } = workload
  const labels = { app: name }
  const selector = { matchLabels: labels }
  const object = (apiVersion: string, kind: string, spec: object) => ({
    apiVersion,
    kind,
    metadata: { name, labels },
    spec,
  })
  const container = {
    name: 'app',
    image: IMAGE,
    imagePullPolicy: 'Never',
    args: ['serve', `${startSeconds}s`],
    readinessProbe: {
      httpGet: { host: needs, port: PORT, path: needs ? '/' : '/ready' },
      periodSeconds: 1,
      timeoutSeconds: 5,
    },
    ...(needs && { startupProbe: { httpGet: { port: PORT }, periodSeconds: 1, failureThreshold: 120 } }),
    ...(claim && { volumeMounts: [{ name: claim, mountPath: '/data' }] }),
    env: withoutHostService && [
      { name: 'WITHOUT_HOST_SERVICE', value: withoutHostService },
      { name: 'CRASH_AFTER', value: `${workload.crashSeconds ?? 2}s` },
      { name: 'HOST_IP', valueFrom: { fieldRef: { fieldPath: 'status.hostIP' } } },
    ],
    ...workload.container,
  }
  const volumes = claim && [{ name: claim, persistentVolumeClaim: { claimName: claim } }]
  const pods = (spec: object) => ({
    selector,
    template: {
      metadata: { labels },
      spec: { dnsPolicy: 'Default', containers: [container], volumes, ...spec, ...workload.pod },
    },
  })
  const tolerations = [{ key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' }]
  if (replicas === 'everyNode')
    return [object('apps/v1', 'DaemonSet', pods({ priorityClassName: 'system-node-critical', tolerations }))]
  const spread = {
    maxSkew: 1,
    topologyKey: 'kubernetes.io/hostname',
    whenUnsatisfiable: 'ScheduleAnyway',
    labelSelector: selector,
  }
  return [
    object('apps/v1', 'Deployment', { replicas, ...pods({ topologySpreadConstraints: [spread] }) }),
    object('v1', 'Service', { selector: labels, ports: [{ port: PORT }] }),
    ...(minAvailable === undefined ? [] : [object('policy/v1', 'PodDisruptionBudget', { minAvailable, selector })]),
  ]
}
