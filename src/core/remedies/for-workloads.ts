import { sayNames } from '../progress.js'
import type { Count } from '../workloads/count.js'
import { has } from '../workloads/judgement.js'
import { isOfOperator, partsOf } from '../workloads/workload.js'
import type { Remedy } from './remedy.js'

const MOST_SKIPPED = 5

/** Offers `workloads.skip` only if nothing points to the change. Otherwise, it would carry a bad change to all nodes. */
export function skipRemedies(harmed: readonly Count[]): Remedy[] {
  const isForeign = (one: Count): boolean => has(one, 'foreign') && !has(one, 'blamed')
  if (harmed.length === 0 || harmed.length > MOST_SKIPPED || !harmed.every(isForeign)) return []
  const skip = harmed.map(selectorOf)
  const names = sayNames(harmed.map(({ id }) => id))
  const text = `if the change is not the cause, stop checking ${names}: add ${skip.map((one) => JSON.stringify(one)).join(', ')} to workloads.skip`
  return [{ kind: 'relax', text, spec: { workloads: { skip } } }]
}

function selectorOf({ id, workload, pods }: Count): object {
  const { matchLabels, matchExpressions } = workload.selector
  const shared = Object.entries(pods[0]?.labels ?? {}).filter(([key, value]) =>
    pods.every((pod) => pod.labels[key] === value),
  )
  return {
    namespace: partsOf(id).namespace,
    matchLabels: isOfOperator(id) ? Object.fromEntries(shared) : matchLabels,
    ...(matchExpressions.length > 0 && { matchExpressions }),
  }
}
