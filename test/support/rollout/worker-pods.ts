import { setTimeout as pause } from 'node:timers/promises'
import type { KubeObject } from '../../../simulation/kube-api.ts'
import { waitUntil } from '../wait.ts'
import { podsOf } from './batch-pods.ts'
import type { RolloutBed } from './rollout-bed.ts'
import type { WorkerProcess } from './worker-process.ts'

const CHECK_EVERY_MS = 50

/**
 * Runs noderoll's workers as pods in the same cluster that the rollout changes. Each pod has a real worker process,
 * which is killed when the pod is deleted or its machine stops.
 */
export class WorkerPods {
  /** The nodes on which workers were started, in order. */
  readonly startedOn: string[] = []
  readonly killedOn: string[] = []
  readonly #bed: RolloutBed
  readonly #app: string
  readonly #temporal: string | undefined
  /** The worker processes, by the UID of their pods. */
  readonly #processes = new Map<string, { readonly node: string; readonly process: WorkerProcess }>()
  readonly #stopped = new AbortController()
  readonly #ended: Promise<void>

  private constructor(bed: RolloutBed, app: string, temporal: string | undefined) {
    this.#temporal = temporal
    this.#bed = bed
    this.#app = app
    this.#ended = this.#follow()
  }

  /**
   * Starts the workers, and waits until the first one is ready. The workers always connect to the real Temporal server.
   * They use the address `temporal` only to check whether Temporal runs in the cluster.
   */
  static async start(bed: RolloutBed, app: string, temporal?: string): Promise<WorkerPods> {
    const pods = new WorkerPods(bed, app, temporal)
    await waitUntil(() => pods.startedOn.length > 0, { for: `a worker in a pod of ${app}` })
    return pods
  }

  /** Kills all workers and starts no new ones. */
  async stop(): Promise<void> {
    this.#stopped.abort()
    await this.#ended
    await Promise.all([...this.#processes.values()].map(({ process }) => process.end()))
  }

  async #follow(): Promise<void> {
    while (!this.#stopped.signal.aborted) {
      const running = (await podsOf(this.#bed.kube.api, this.#app)).filter((pod) => this.#runs(pod))
      const uids = new Set(running.map(({ metadata }) => metadata.uid))
      for (const [uid, { node, process }] of this.#processes) {
        if (uids.has(uid)) continue
        process.kill()
        this.#processes.delete(uid)
        this.killedOn.push(node)
      }
      for (const pod of running) await this.#ensure(pod)
      await pause(CHECK_EVERY_MS)
    }
  }

  #runs({ spec, status }: KubeObject): boolean {
    if (spec.nodeName === undefined || status?.phase !== 'Running') return false
    return this.#bed.cluster.cloud.machine(spec.nodeName).power === 'running'
  }

  async #ensure({ metadata, spec }: KubeObject): Promise<void> {
    const { uid = '', name, namespace = 'default' } = metadata
    if (this.#processes.has(uid)) return
    const node = spec.nodeName as string
    const process = await this.#bed.startWorkerProcess(this.#bed.namespace, {
      place: { node, namespace, pod: name },
      ...(this.#temporal === undefined ? {} : { knowsTemporalAs: this.#temporal }),
    })
    this.#processes.set(uid, { node, process })
    this.startedOn.push(node)
  }
}
