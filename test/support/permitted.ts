import { NO_LOSS, type Permit, permit } from '../../src/core/drain/permit.ts'
import { MOVED } from '../../src/core/drain/what-ends.ts'
import type { PodRecord } from '../../src/core/model/pods.ts'

/** For a test of the requests that end a pod. */
export function permitted(pod: PodRecord) {
  return permit(pod, MOVED, { ...NO_LOSS, mayLoseData: ['*/*'] }) as Permit
}
