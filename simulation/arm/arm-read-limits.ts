import { type ArmAnswer, refuse } from './arm-answer.js'
import type { ArmCall, ArmCallName } from './arm-calls.js'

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

/** Limits the reads of each resource with a token bucket, which gets new tokens once a minute. */
export class ArmReadLimits {
  /** The smallest part of any limit that was ever left for other clients, from 0 to 1. */
  leastShareLeft = 1
  readonly #minuteMs: number
  readonly #startedAt = performance.now()
  readonly #buckets = new Map<string, { readonly tokens: number; readonly minute: number }>()

  constructor(minuteMs: number) {
    this.#minuteMs = minuteMs
  }

  /** Returns the result of `respond`, or status 429 if the resource has no reads left. */
  answer({ call, resourceGroup, name, instance }: ArmCall, respond: () => ArmAnswer): ArmAnswer {
    const policy = POLICIES[call]
    if (policy === undefined) return respond()
    const key = [policy.name, resourceGroup, name, instance].join('/').toLowerCase()
    const minutes = (performance.now() - this.#startedAt) / this.#minuteMs
    const minute = Math.floor(minutes)
    const last = this.#buckets.get(key) ?? { tokens: policy.capacity, minute }
    const available = Math.min(policy.capacity, last.tokens + (minute - last.minute) * policy.refill)
    const tokens = Math.max(0, available - 1)
    this.#buckets.set(key, { tokens, minute })
    this.leastShareLeft = Math.min(this.leastShareLeft, tokens / policy.capacity)
    const given = available > 0 ? respond() : throttled(policy, (minute + 1 - minutes) * this.#minuteMs)
    const remaining = { 'x-ms-ratelimit-remaining-resource': `Microsoft.Compute/${policy.name};${tokens}` }
    return { ...given, headers: { ...given.headers, ...remaining } }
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
