import { type ArmAnswer, refuse } from './arm-answer.ts'
import type { ArmCall, ArmCallName } from './arm-calls.ts'

interface Policy {
  readonly name: string
  readonly capacity: number
  readonly refill: number
}

// Source: Microsoft, "Compute throttling limits". Recorded responses show that a list of instances is a high-cost read.
const VM: Policy = { name: 'LowCostGetResource', capacity: 36, refill: 12 }
const INSTANCE: Policy = { name: 'GetVMScaleSetVMResource', capacity: 36, refill: 12 }
const SCALE_SET: Policy = { name: 'GetVMScaleSetResource', capacity: 36, refill: 12 }
const HIGH_COST: Policy = { name: 'HighCostGetVMScaleSetResource', capacity: 30, refill: 10 }

const POLICIES: Partial<Record<ArmCallName, Policy>> = {
  getVm: VM,
  instanceView: VM,
  vmSizes: VM,
  getInstance: INSTANCE,
  viewInstance: INSTANCE,
  getScaleSet: SCALE_SET,
  latestRollingUpgrade: SCALE_SET,
  listInstances: HIGH_COST,
  scaleSetView: HIGH_COST,
  operation: { name: 'GetOperationResource', capacity: 45, refill: 15 },
}

/** These limits count the lists of the whole subscription. */
const LIST_POLICIES: Partial<Record<ArmCallName, Policy>> = {
  listVms: { name: 'HighCostGetSubscriptionMaximum', capacity: 900, refill: 300 },
  listScaleSets: { name: 'HighCostGetVMScaleSetSubscriptionMaximum', capacity: 1_080, refill: 360 },
}

/** Source: Microsoft, "Understand how Azure Resource Manager throttles requests". It adds 25 reads each second. */
const ALL_READS: Policy = { name: 'SubscriptionRequestsThrottled', capacity: 250, refill: 25 }

/** Limits the reads of each resource and of the subscription with token buckets. */
export class ArmReadLimits {
  /** The smallest part of any limit of a resource that was ever left for other clients, from 0 to 1. */
  leastShareLeft = 1
  readonly #minuteMs: number
  readonly #startedAt = performance.now()
  readonly #buckets = new Map<string, { readonly tokens: number; readonly refills: number }>()

  constructor(minuteMs: number) {
    this.#minuteMs = minuteMs
  }

  /** Returns the result of `respond`, or status 429 if the resource or the subscription has no reads left. */
  answer({ call, resourceGroup, name, instance }: ArmCall, isRead: boolean, respond: () => ArmAnswer): ArmAnswer {
    if (isRead) {
      const { waitMs } = this.#take(ALL_READS, [], this.#minuteMs / 60)
      if (waitMs > 0) return throttled(ALL_READS, waitMs)
    }
    const ofResource = POLICIES[call]
    const policy = ofResource ?? LIST_POLICIES[call]
    if (policy === undefined) return respond()
    const { tokens, waitMs } = this.#take(policy, ofResource ? [resourceGroup, name, instance] : [], this.#minuteMs)
    if (ofResource) this.leastShareLeft = Math.min(this.leastShareLeft, tokens / policy.capacity)
    const given = waitMs > 0 ? throttled(policy, waitMs) : respond()
    const remaining = { 'x-ms-ratelimit-remaining-resource': `Microsoft.Compute/${policy.name};${tokens}` }
    return { ...given, headers: { ...given.headers, ...remaining } }
  }

  /** Takes a token. If there is none, `waitMs` is the time until the next refill. */
  #take(policy: Policy, resource: readonly (string | null)[], refillMs: number): { tokens: number; waitMs: number } {
    const key = [policy.name, ...resource].join('/').toLowerCase()
    const passed = (performance.now() - this.#startedAt) / refillMs
    const refills = Math.floor(passed)
    const last = this.#buckets.get(key) ?? { tokens: policy.capacity, refills }
    const available = Math.min(policy.capacity, last.tokens + (refills - last.refills) * policy.refill)
    const tokens = Math.max(0, available - 1)
    this.#buckets.set(key, { tokens, refills })
    return { tokens, waitMs: available > 0 ? 0 : (refills + 1 - passed) * refillMs }
  }
}

/** No recording shows this response. The simulator assumes that `Retry-After` is the time until the next refill. */
function throttled({ name }: Policy, waitMs: number): ArmAnswer {
  const message = 'The server rejected the request because too many requests have been received for this subscription.'
  const details = [{ code: 'TooManyRequests', target: name, message: JSON.stringify({ operationGroup: name }) }]
  return refuse(
    429,
    { code: 'OperationNotAllowed', message, details },
    { 'retry-after': String(Math.ceil(waitMs / 1000)) },
  )
}
