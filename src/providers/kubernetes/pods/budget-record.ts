import { z } from 'zod'
import type { BudgetRecord } from '../../../core/model/pods.ts'
import { asForeign } from '../../../core/text/commands-in-text.ts'
import { labelSelector, SELECTOR } from '../client/label-selector.ts'
import { METADATA, understood } from '../client/objects.ts'
import { ownerRecord } from './owner-record.ts'

const COUNT = z.number().nullish()
const OWNER = z.object({ apiVersion: z.string(), kind: z.string(), name: z.string() })
const CONDITION = z.object({ reason: z.string().nullish(), message: z.string().nullish() })
const BUDGET = z.object({
  metadata: METADATA.extend({ ownerReferences: z.array(OWNER).nullish() }),
  spec: z
    .object({
      selector: SELECTOR.nullish(),
      minAvailable: z.union([z.number(), z.string()]).nullish(),
      maxUnavailable: z.unknown().optional(),
      unhealthyPodEvictionPolicy: z.string().nullish(),
    })
    .nullish(),
  status: z
    .object({ disruptionsAllowed: COUNT, currentHealthy: COUNT, desiredHealthy: COUNT, expectedPods: COUNT })
    .extend({ conditions: z.array(CONDITION).nullish() })
    .nullish(),
})

/** Reads one PodDisruptionBudget. A budget without a status allows no evictions. */
export function readBudget(item: unknown): BudgetRecord {
  const { metadata, spec, status } = understood(item, BUDGET, 'read the disruption budgets')
  const selector = spec?.selector
  const minAvailable = spec?.minAvailable ?? null
  const owner = metadata.ownerReferences?.[0]
  const failed = status?.conditions?.find(({ reason }) => reason === 'SyncFailed')
  return {
    namespace: metadata.namespace ?? 'default',
    name: metadata.name,
    // A missing selector matches no pods. An empty selector matches all pods in the namespace.
    selector: selector ? labelSelector(selector) : null,
    disruptionsAllowed: status?.disruptionsAllowed ?? 0,
    currentHealthy: status?.currentHealthy ?? 0,
    desiredHealthy: status?.desiredHealthy ?? 0,
    expectedPods: status?.expectedPods ?? 0,
    ...(failed && { syncFailure: asForeign(failed.message || 'SyncFailed') }),
    ...(owner && { owner: ownerRecord(owner) }),
    ...(minAvailable !== null && { minAvailable }),
    ...((minAvailable ?? spec?.maxUnavailable ?? null) === null && { hasNoLimit: true }),
    ...(spec?.unhealthyPodEvictionPolicy === 'AlwaysAllow' && { allowsUnhealthy: true }),
  }
}
