import { nameToAccept } from '../../core/drain/loss-names.ts'
import { type LossPolicy, type Permit, permit, sayRefused, unaccepted } from '../../core/drain/permit.ts'
import { tiedPods } from '../../core/drain/ties.ts'
import { dataIn, type Ending, hostPathsOf, MOVED, whatEnds } from '../../core/drain/what-ends.ts'
import { usesClaims } from '../../core/forecast/deleted-claims.ts'
import { withRulesOf } from '../../core/forecast/hidden-rules.ts'
import type { Losses } from '../../core/model/applications.ts'
import { type PodRecord, podName } from '../../core/model/pods.ts'
import type { AcceptedLoss } from '../../core/model/spec.ts'
import { bounded } from '../../core/text/lists.ts'
import { PortError } from '../../ports/errors.ts'
import { type VolumeReader, volumeReader } from '../cluster/read-volumes.ts'
import type { Step } from '../run/define-step.ts'
import { mustKeepClaims } from './deleted-claims.ts'
import { readOwner } from './read-owner.ts'

/** Reads what `permit` must know right before a pod ends, because a pod can arrive at any time. It also counts the losses. */
export class PodGate {
  readonly warnings = new Set<string>()
  readonly #step: Step
  readonly #policy: LossPolicy
  readonly #ofVolumes: AcceptedLoss | undefined
  readonly #volumes: VolumeReader
  readonly #data = new Set<string>()
  readonly #pods = new Set<string>()

  constructor(step: Step, policy: LossPolicy, ofVolumes?: AcceptedLoss) {
    this.#step = step
    this.#policy = policy
    this.#ofVolumes = ofVolumes
    this.#volumes = volumeReader(step)
  }

  /** Throws if the pod would lose something that nobody has given up. Call `ended` once it has begun to end. */
  async open(given: PodRecord, overlaps = false): Promise<{ readonly pod: Permit; ended(): void }> {
    const [read, ending] = await this.#read(given)
    const [how, name] = [{ ...ending, overlaps }, nameToAccept(read)]
    const pod = permit(read, how, this.#policy)
    if (pod === null)
      throw new PortError(
        'refused',
        `pod ${podName(read)} ${sayRefused(read, unaccepted(read, how, this.#policy), this.#policy)}`,
      )
    for (const warning of await mustKeepClaims(this.#step, pod, this.#ofVolumes)) this.warnings.add(warning)
    this.#step.attempt.mayStillAct()
    const ended = (): void => {
      const kinds = whatEnds(pod, how).map(({ kind }) => kind)
      if (kinds.includes('data')) this.#data.add(name)
      if (kinds.includes('run') || kinds.includes('pod')) this.#pods.add(name)
    }
    return { pod, ended }
  }

  async keepsForData(given: PodRecord): Promise<boolean> {
    return dataIn(unaccepted(...(await this.#read(given)), this.#policy)).length > 0
  }

  get losses(): Losses {
    return { data: bounded([...this.#data]), pods: bounded([...this.#pods]) }
  }

  async #read(given: PodRecord): Promise<[PodRecord, Ending]> {
    const [{ cluster }, { signal }] = [this.#step.connections, this.#step.attempt]
    const [pod = given] = given.volumes || !usesClaims(given) ? [given] : await this.#volumes.addTo([given])
    const moves = hostPathsOf(pod).length > 0 && tiedPods([pod], await cluster.recentNodes(signal)).length === 0
    const owner = dataIn(whatEnds(pod, MOVED)).length > 0 ? await readOwner(cluster, pod, signal) : undefined
    return [withRulesOf(pod, owner), { isEvicted: true, moves }]
  }
}
