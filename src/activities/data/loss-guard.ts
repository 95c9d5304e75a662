import { isDetached } from '../../core/drain/detached.ts'
import { hostPathsOf, lostData, nameToAccept, sayData, unacceptedData } from '../../core/drain/pod-data.ts'
import { tiedPods } from '../../core/drain/ties.ts'
import { usesClaims } from '../../core/forecast/deleted-claims.ts'
import type { Losses } from '../../core/model/applications.ts'
import { type PodRecord, podName } from '../../core/model/pods.ts'
import type { DrainPolicy } from '../../core/model/spec.ts'
import { bounded } from '../../core/text/lists.ts'
import { isFinished } from '../../core/workloads/workload.ts'
import { PortError } from '../../ports/errors.ts'
import { type VolumeReader, volumeReader } from '../cluster/read-volumes.ts'
import type { Step } from '../run/define-step.ts'

/** The last check before each eviction, because a pod can arrive at any time. It also knows what the drain has lost. */
export class LossGuard {
  readonly #step: Step
  readonly #policy: DrainPolicy | undefined
  readonly #volumes: VolumeReader
  readonly #data = new Set<string>()
  readonly #pods = new Set<string>()

  /** Without a policy, it refuses nothing: a failing pod must be able to move back. */
  constructor(step: Step, policy: DrainPolicy | undefined) {
    this.#step = step
    this.#policy = policy
    this.#volumes = volumeReader(step)
  }

  /** Throws if the pod would lose data that nobody has given up. Call the result once the pod has been removed. */
  async check(given: PodRecord): Promise<() => void> {
    const policy = this.#policy
    if (policy === undefined || policy.isUnavoidable) return () => undefined
    const [pod = given] = given.volumes || !usesClaims(given) ? [given] : await this.#volumes.addTo([given])
    const { connections, attempt } = this.#step
    const moves =
      hostPathsOf(pod).length > 0 && tiedPods([pod], await connections.cluster.recentNodes(attempt.signal)).length === 0
    const [fate, name] = [{ isEvicted: true, moves }, nameToAccept(pod)]
    const data = unacceptedData(pod, fate, policy)
    if (data.length > 0)
      throw new PortError(
        'refused',
        `pod ${podName(pod)} would lose the data in ${sayData(data)}. To evict it, add --accept-data-loss ${name}`,
      )
    return () => {
      if (lostData(pod, fate).length > 0) this.#data.add(name)
      const isLast = pod.isLastRun === true || (pod.controller === null && !isDetached(pod))
      if (isLast && !isFinished(pod) && !pod.terminating) this.#pods.add(name)
    }
  }

  get found(): Losses {
    return { data: bounded([...this.#data]), pods: bounded([...this.#pods]) }
  }
}
