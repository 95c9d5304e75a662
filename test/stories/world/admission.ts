import { isTestPod } from '../../../simulation/kubelets/test-pod.ts'
import { ApiError } from '../../../simulation/kubernetes/objects/api-error.ts'
import type { ApiObject } from '../../../simulation/kubernetes/objects/api-object.ts'
import type { World } from './world.ts'

export const DENIED = 'admission webhook "policy.example.com" denied the request: unknown registry'
const CALL = 'Post "https://policy.default.svc:443/validate?timeout=8s"'

/** Throws if the policy or the webhook of the story refuses a new pod. */
export function admitPod(world: World, pod: ApiObject): void {
  const { policy, webhook, dropsCalls } = world.story.network ?? {}
  const hasPolicy = policy === 'from the start' || (policy !== undefined && world.stops.length > 0)
  if (hasPolicy && isTestPod(pod)) throw new ApiError(400, 'BadRequest', DENIED)
  if (webhook === undefined || !world.hasBegun || pod.metadata.labels?.app === webhook) return
  const caller = world.machine('w-1')
  const servers = world.app(webhook).pods.filter(({ isServing }) => isServing)
  if (servers.length === 0 && !dropsCalls) throw failedCall('dial tcp 10.96.0.20:443: connect: connection refused')
  const isReached = servers.some(({ machine }) => machine === caller || !world.faults.showsOn(caller, 'no network'))
  if (!isReached) throw failedCall('context deadline exceeded')
}

function failedCall(why: string): ApiError {
  const call = `failed calling webhook "policy.example.com": failed to call webhook: ${CALL}: ${why}`
  return new ApiError(500, 'InternalError', `Internal error occurred: ${call}`)
}
