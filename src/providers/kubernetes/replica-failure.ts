import { z } from 'zod'
import { oneLine } from './client/errors.ts'

const TEXT = z.string().nullish()

/** The fields of a workload's status that say why it cannot create pods. */
export const REPLICA_STATUS = z.object({
  replicas: z.number().nullish(),
  updatedReplicas: z.number().nullish(),
  conditions: z.array(z.object({ type: z.string(), status: z.string(), reason: TEXT, message: TEXT })).nullish(),
})

type Status = z.infer<typeof REPLICA_STATUS> | null | undefined

export function replicaFailure(status: Status): { readonly isCreation: boolean; readonly why: string } | null {
  const found = status?.conditions?.find((one) => one.type === 'ReplicaFailure' && one.status === 'True')
  return found?.message ? { isCreation: found.reason === 'FailedCreate', why: oneLine(found.message) } : null
}

/** Returns why the API server would refuse the successor of each pod of a Deployment, or null. */
export function whyPodsAreRefused(status: Status): string | null {
  const failure = replicaFailure(status)
  if (failure === null || !failure.isCreation) return null
  const evictionFreesQuota = failure.why.includes('exceeded quota')
  const mayConcernOnlyNewVersion = (status?.updatedReplicas ?? 0) < (status?.replicas ?? 0)
  return evictionFreesQuota || mayConcernOnlyNewVersion ? null : failure.why
}
