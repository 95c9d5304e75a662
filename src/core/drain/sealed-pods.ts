import { awaitsUnseal } from '../model/pods.ts'
import type { Count } from '../workloads/count.ts'
import type { Limit } from '../workloads/limit.ts'
import { sayUnready } from '../workloads/workload.ts'
import { type KeptPod, unseal } from './no-comeback.ts'
/**
 * Returns why the working pods must stay while sealed ones use up the limit, or null. Their eviction would seal them
 * too. A budget may not prevent that, because a sealed pod can pass its probe.
 */
export function whyUnsealedStay({ id, pods, ready, wanted }: Count, limit: Limit): KeptPod | null {
  const sealed = pods.filter(awaitsUnseal)
  const [first] = sealed
  if (first === undefined || wanted - ready < limit.atOnce(wanted)) return null
  return { code: 'sealedPod', why: `${id} can spare no pod while ${sayUnready(first)}`, remedies: [unseal(sealed)] }
}
