import type { ClusterDns, PodCheck, TestPodSettings, TestPodState } from '../../core/model/test-pod.ts'
import { probesOf } from '../../core/offer/pod-checks.ts'
import type { TestPodPlace, TestPods } from '../../ports/test-pods.ts'
import { mayStillWrite, type Step } from '../run/define-step.ts'
import { poll } from '../run/poll.ts'

/** The test pod of one node. Its name is fixed, so another step or worker finds it again. */
export class TestPod {
  readonly #step: Step
  readonly #pods: TestPods
  readonly #image: string
  readonly place: TestPodPlace

  static async on(step: Step, settings: TestPodSettings, node: string, subject: string = node): Promise<TestPod> {
    const namespace =
      settings.namespace ?? (await step.connections.cluster.testPods.usualNamespace(step.attempt.signal))
    return new TestPod(step, settings.image, { namespace, node, subject })
  }

  private constructor(step: Step, image: string, place: TestPodPlace) {
    this.#step = step
    this.#pods = step.connections.cluster.testPods
    this.#image = image
    this.place = place
  }

  async start(
    checks: readonly PodCheck[],
    { dns, mustPull }: { dns?: ClusterDns; mustPull?: boolean } = {},
  ): Promise<TestPodState> {
    const probes = probesOf(checks, this.place.node, dns ?? (await readDns(this.#step)), this.#image)
    await mayStillWrite(this.#step)
    return this.#pods.start(this.place, { image: this.#image, probes, mustPull }, this.#step.attempt.signal)
  }

  state(): Promise<TestPodState> {
    return this.#pods.state(this.place, this.#step.attempt.signal)
  }

  /** Follows the pod from the state `first`, for at most `seconds`. */
  async end(first: TestPodState, seconds: number): Promise<TestPodState> {
    if (first.kind !== 'waiting') return first
    const why = `the test pod on ${this.place.node} has not ended`
    return poll(
      this.#step.attempt,
      seconds,
      () => this.state(),
      ({ kind }) => kind === 'waiting' && why,
    )
  }

  remove(): Promise<void> {
    return this.#pods.remove(this.place)
  }
}

export function readDns({ connections, attempt }: Step): Promise<ClusterDns> {
  return connections.cluster.testPods.dns(attempt.signal)
}
