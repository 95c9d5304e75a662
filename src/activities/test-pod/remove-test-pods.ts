import { portErrorKind } from '../../ports/errors.ts'
import type { Step } from '../run/define-step.ts'

/** Deletes the test pods that a cancel or a lost worker has left. Returns a warning if that is refused. */
export async function removeTestPods({ connections, attempt }: Step): Promise<string[]> {
  try {
    for (const pod of await connections.cluster.testPods.left(attempt.signal)) await pod.remove()
    return []
  } catch (error) {
    if (portErrorKind(error) !== 'refused') throw error
    return [`${(error as Error).message}. To delete the test pods, run: kubectl delete pods -A -l noderoll.io/test-pod`]
  }
}
