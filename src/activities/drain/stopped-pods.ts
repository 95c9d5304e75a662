import { NO_LOSS, permit } from '../../core/drain/permit.ts'
import { MOVED } from '../../core/drain/what-ends.ts'
import { type PodRecord, podName } from '../../core/model/pods.ts'
import { PortError } from '../../ports/errors.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import type { Step } from '../run/define-step.ts'
import { pause } from '../run/wait.ts'
import { READS_AT_ONCE } from '../workloads/workload-reader.ts'

/** Longer than the default grace period. A cancel must not wait for a pod that may take an hour. */
const PATIENCE_MS = 45_000
const CHECK_AGAIN_MS = 1_000

const HEALS = 'Kubernetes replaces it by itself. Remove it only once it is listed as Failed'

/** Evicts the pods that an unfinished drain has stopped, once they have ended. Returns a warning for each that stays. */
export async function removeStoppedPods(step: Step, nodes: readonly string[]): Promise<string[]> {
  const {
    connections: { cluster },
    attempt,
  } = step
  const untilMs = performance.now() + PATIENCE_MS
  const found = await inParallel(nodes, READS_AT_ONCE, (node) =>
    removeFrom(node).catch((error: unknown) => {
      // Such a pod does no harm, so it must not fail the cleanup.
      if (!(error instanceof PortError)) throw error
      return []
    }),
  )
  const deletion = ({ name, namespace }: PodRecord): string => `kubectl delete pod ${name} -n ${namespace}`
  return found.flat().map((pod) => `pod ${podName(pod)} is still stopping. ${HEALS}: ${deletion(pod)}`)

  async function removeFrom(node: string): Promise<PodRecord[]> {
    for (;;) {
      const pods = await cluster.podsOn(node, attempt.signal)
      for (const pod of pods.flatMap((one) => (one.stop === 'stopped' && permit(one, MOVED, NO_LOSS)) || [])) {
        attempt.mayStillAct()
        await cluster.evict(pod, null, attempt.signal)
      }
      const stopping = pods.filter(({ stop }) => stop === 'stopping')
      if (stopping.length === 0 || performance.now() > untilMs) return stopping
      await attempt.waitsFor(stopping.map((pod) => `pod ${podName(pod)} is still stopping`))
      await pause(CHECK_AGAIN_MS, attempt.signal)
      attempt.signal.throwIfAborted()
    }
  }
}
