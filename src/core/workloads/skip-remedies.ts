import { mayHoldData, withDataWarning } from '../drain/data-warning.ts'
import { type Remedy, risky } from '../findings/remedy.ts'
import { asSpecSelector, isSealed } from '../model/pods.ts'
import { type WorkloadId, withoutKind } from '../model/workload-state.ts'
import { sayNames } from '../text/lists.ts'
import type { Count } from './count.ts'
import { isPrimary } from './primaries.ts'
import { isOfOperator, partsOf } from './workload.ts'

const MOST_SKIPPED = 5

/** If many workloads fail together, to skip them is no way out. */
export function skipRemedies(
  harmed: readonly Count[],
  purpose = `if the ${harmed[0]?.around.words.change} is not the cause`,
): Remedy[] {
  if (harmed.length === 0 || harmed.length > MOST_SKIPPED) return []
  // Without its pace, a drain would evict a primary whose replica is down, or seal the other pods too.
  if (harmed.some(({ available, pods }) => available.some(isPrimary) || pods.some(isSealed))) return []
  const [ids, skip] = [harmed.map(({ id }) => id), harmed.map(selectorOf)]
  const text = `${purpose}, add ${skip.map((one) => JSON.stringify(one)).join(', ')} to workloads.skip`
  const remedy = harmed[0]?.around.accepts
    ? ignoring(ids, purpose)
    : risky('relax', { text, spec: { workloads: { skip } }, risk: sayRisk(ids) })
  return [harmed.some(({ pods }) => pods.some(mayHoldData)) ? withDataWarning(remedy) : remedy]
}

export function ignoring(ids: readonly WorkloadId[], purpose: string): Remedy {
  const ignore = ids.map(withoutKind)
  const text = `${purpose}, use ${ignore.map((name) => `drainNodes.ignore ${name}`).join(' ')}`
  return risky('relax', { text, spec: { drainNodes: { ignore } }, risk: sayRisk(ids) })
}

function sayRisk(ids: readonly WorkloadId[]): string {
  return `${sayNames(ids)} can stay down, unnoticed`
}

function selectorOf({ id, workload, pods }: Count): object {
  const shared = Object.entries(pods[0]?.labels ?? {}).filter(([key, value]) =>
    pods.every((pod) => pod.labels[key] === value),
  )
  const matchLabels = isOfOperator(id) ? Object.fromEntries(shared) : workload.selector.matchLabels
  return asSpecSelector(partsOf(id).namespace, { ...workload.selector, matchLabels })
}
