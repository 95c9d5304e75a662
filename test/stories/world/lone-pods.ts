// The pods of Jobs, of operators and of people, and what their owners do when one is lost.

import { JOBS } from '../../../simulation/kubernetes/kinds/job.ts'
import { PODS, type Pod } from '../../../simulation/kubernetes/kinds/pod.ts'
import { BUDGETS, PODS as POD_PATH } from '../../support/operators/operator.ts'
import type { LonePod } from '../story.ts'
import { asWorld, later, seconds } from '../virtual/clock.ts'
import type { RunningPod } from './kubelets.ts'
import { LABEL, READINESS_GATE } from './lone-pod-marks.ts'
import { START_SECONDS, type World } from './world.ts'

/** - `killed`: its machine went down under it. */
export type Fate = 'runs' | 'finished' | 'evicted' | 'killed'

/** One of the pods that a `LonePod` has had. */
export interface Try {
  readonly pod: string
  readonly fate: Fate
  /** When it has ended, from the start of the first job. */
  readonly at?: number
}

/** Source: Kubernetes, `DefaultJobPodFailureBackOff` in pkg/controller/job/job_controller.go. */
const RETRY_MS = 10_000
/** Kubernetes makes the ends of names from these characters. */
const SUFFIXES = ['x7k2p', 'bq9wz', 'm4tfc', 'zd8hn', 'r5vgl', 'j6nsb']
const OWNERS = {
  Job: 'batch/v1',
  Workflow: 'argoproj.io/v1alpha1',
  EphemeralRunner: 'actions.github.com/v1alpha1',
  VirtualMachineInstance: 'kubevirt.io/v1',
} as const

export class LonePodOwner {
  readonly given: LonePod
  readonly tries: Try[] = []
  readonly #world: World
  #jobUid: string | undefined

  constructor(world: World, given: LonePod) {
    this.#world = world
    this.given = given
    world.store.subscribe(({ resource, object }) => {
      const isEnding = resource === PODS && object.metadata.deletionTimestamp
      if (isEnding && object.metadata.name === this.tries.at(-1)?.pod)
        this.#end(world.machine((object as Pod).spec.nodeName).isUp ? 'evicted' : 'killed')
    })
    world.moments.subscribe((moment) => {
      const pod = this.#pod
      if (pod === undefined || pod.isTerminating) return
      if (moment === `${pod.machine.name} stops`) this.#lose(pod)
      if (moment === given.crashesAfter) Object.assign(pod, { own: { symptom: 'crash', isPassing: false } }).sync()
    })
  }

  async create(): Promise<void> {
    const [{ api }, { name, owner, retries = 0, budget }] = [this.#world, this.given]
    if (owner === 'Job') {
      const job = { metadata: { name }, spec: { backoffLimit: retries, template: { spec: this.#podSpec } } }
      this.#jobUid = (await api.call('POST', '/apis/batch/v1/namespaces/default/jobs', job)).body.metadata.uid
    }
    const selector = { matchLabels: { [LABEL]: name } }
    if (budget) await api.call('POST', BUDGETS, { metadata: { name }, spec: { selector, minAvailable: 1 } })
    await this.#begin()
  }

  /** A kubelet starts the container again after a boot, unless the pod has no restarts. */
  #lose(pod: RunningPod): void {
    if (this.#podSpec.restartPolicy === 'Always') return
    this.#end('killed')
    pod.finish('Failed')
  }

  async #begin(): Promise<void> {
    const { name, owner, on, pull = 0, lasts } = this.given
    const at = this.tries.length
    const pod = owner === undefined ? name : `${name}-${SUFFIXES[at % SUFFIXES.length]}`
    const ownerName = owner === 'EphemeralRunner' ? pod : name
    const reference = owner && { apiVersion: OWNERS[owner], kind: owner, name: ownerName, controller: true }
    const metadata = {
      name: pod,
      labels: { [LABEL]: name, ...(owner === 'Job' && { 'job-name': name, 'batch.kubernetes.io/job-name': name }) },
      ownerReferences: reference && [{ ...reference, uid: this.#jobUid ?? `uid-of-${ownerName}` }],
    }
    this.tries.push({ pod, fate: 'runs' })
    const node = on[at] && { key: 'kubernetes.io/hostname', operator: 'In', values: [on[at]] }
    const preferred = node && [{ weight: 100, preference: { matchExpressions: [node] } }]
    const affinity = preferred && { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: preferred } }
    await this.#world.api.call('POST', POD_PATH, { metadata, spec: { ...this.#podSpec, affinity } })
    if (lasts !== undefined) later(() => this.tries.length === at + 1 && this.#finish(), (pull + lasts) * 1000)
  }

  #finish(): void {
    const pod = this.#pod
    if (!pod?.isRunning || pod.isTerminating) return
    this.#end('finished')
    pod.finish('Succeeded')
  }

  /** Source: Kubernetes, `isPodFailed` in pkg/controller/job/job_controller.go. Each deleted pod is a failure. */
  #end(fate: Fate): void {
    const [last, { owner, retries = 0, name }, { store }] = [this.tries.at(-1), this.given, this.#world]
    if (last?.fate !== 'runs') return
    this.tries.splice(-1, 1, { pod: last.pod, fate, at: seconds() - START_SECONDS })
    this.#world.trace(`    ${last.pod}: ${fate}`)
    const failed = this.tries.filter((one) => one.fate !== 'finished').length
    const job = store.find(JOBS, 'default', name)
    if (job)
      queueMicrotask(() => store.put(JOBS, { ...job, status: { failed, succeeded: this.tries.length - failed } }))
    const isReplaced = owner === 'Job' ? failed <= retries : owner !== undefined && owner !== 'Workflow'
    if (fate !== 'finished' && isReplaced) asWorld(() => later(() => this.#begin(), RETRY_MS))
  }

  get #pod(): RunningPod | undefined {
    return this.#world.kubelets.pods.find(({ name }) => name === this.tries.at(-1)?.pod)
  }

  get #podSpec() {
    const { name, owner, lasts, has } = this.given
    return {
      restartPolicy: owner === undefined && lasts === undefined ? 'Always' : 'Never',
      containers: [
        { name, image: name, ...(has === 'a liveness probe' && { livenessProbe: { tcpSocket: { port: 80 } } }) },
      ],
      ...(has === 'a readiness gate' && { readinessGates: [{ conditionType: READINESS_GATE }] }),
    }
  }
}
