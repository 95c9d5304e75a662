import { z } from 'zod'
import { POD_CHECKS, type TestPodState } from '../../../core/model/test-pod.ts'
import { oneLine } from '../client/errors.ts'
import { CONTAINER } from './manifest.ts'

const TEXT = z.string().nullish()
const CAUSE = z.object({ reason: TEXT, message: TEXT }).nullish()
const STATUS = z.object({ name: z.string(), state: z.object({ waiting: CAUSE, terminated: CAUSE }).nullish() })

export const TEST_POD = z.object({
  status: z.object({ phase: TEXT, reason: TEXT, containerStatuses: z.array(STATUS).nullish() }).nullish(),
})

/** From pkg/kubelet/images/types.go of Kubernetes. */
const FAILED_PULL = /ImagePull|InvalidImageName|RegistryUnavailable|SignatureValidationFailed/

/** Reads the container and not the pod, because an injected sidecar never ends. Only known lines of its message count. */
export function stateOf({ status }: z.infer<typeof TEST_POD>): TestPodState {
  const { waiting, terminated } = status?.containerStatuses?.find(({ name }) => name === CONTAINER)?.state ?? {}
  const lines = terminated?.message?.split('\n') ?? []
  const passed = POD_CHECKS.filter((check) => lines.includes(`${check} ok`))
  const failed = POD_CHECKS.filter((check) => lines.includes(`${check} failed`) && !passed.includes(check))
  if (passed.includes('start')) return { kind: 'reported', passed, failed }
  const why = oneLine(status?.reason ?? terminated?.reason ?? waiting?.reason ?? status?.phase ?? 'Pending')
  // Admission can raise the pod's requests, as on AKS, so a node can also lack the CPU or the memory.
  if (terminated || status?.phase === 'Failed')
    return { kind: 'broken', why, ...(status?.reason?.startsWith('OutOf') && { isFull: true }) }
  return FAILED_PULL.test(why)
    ? { kind: 'cannotPull', why: 'its image cannot be pulled; see verify.testPod.image' }
    : { kind: 'waiting', why }
}
