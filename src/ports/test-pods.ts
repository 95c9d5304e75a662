import type { ClusterDns, Probe, TestPodState } from '../core/model/test-pod.ts'
import type { Deadline } from './deadline.ts'

/** Identifies one test pod, also for another worker. */
export interface TestPodPlace {
  readonly namespace: string
  readonly node: string
  /** The node whose test this is. A pod on another node serves as a comparison. */
  readonly subject: string
}

export interface TestPodWork {
  readonly image: string
  readonly probes: readonly Probe[]
  readonly mustPull?: boolean | undefined
}

/** No other list of pods contains a test pod. So it blocks no drain, and proves nothing about workloads. */
export interface TestPods {
  /** Returns the namespace for a spec that names none. */
  usualNamespace(signal: Deadline): Promise<string>
  dns(signal: Deadline): Promise<ClusterDns>
  /** Replaces an earlier pod in this place. */
  start(place: TestPodPlace, work: TestPodWork, signal: Deadline): Promise<TestPodState>
  /** Sends the pod as a dry run, so the API server stores nothing. */
  tryOut(place: TestPodPlace, work: TestPodWork, signal: Deadline): Promise<TestPodState>
  state(place: TestPodPlace, signal: Deadline): Promise<TestPodState>
  /** Never throws, because the final cleanup tries again. */
  remove(place: TestPodPlace): Promise<void>
  /** Returns the test pods of all namespaces. */
  left(signal: Deadline): Promise<{ remove(): Promise<unknown> }[]>
}
