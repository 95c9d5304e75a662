import { type Finding, warning } from '../findings/finding.js'
import type { Remedy } from '../findings/remedy.js'
import { type BudgetRecord, type PodRecord, podName } from '../model/pods.js'
import { sayNames } from '../text/lists.js'

/** Returns the kind of a controller that is not part of Kubernetes, such as `InstanceManager.longhorn.io`, or null. */
export function operatorKind(owner: PodRecord['controller'] | undefined): string | null {
  const group = owner?.apiVersion.split('/')[0] ?? ''
  // The group of a custom resource must contain a dot.
  return owner && group.includes('.') ? `${owner.kind}.${group}` : null
}

/** Returns the operator that owns this budget or one of its pods. noderoll cannot know when it allows an eviction. */
export function operatorOf({ owner }: BudgetRecord, pods: readonly PodRecord[]): string | null {
  return [owner, ...pods.map(({ controller }) => controller)].map(operatorKind).find((kind) => kind !== null) ?? null
}

export function sayOperatorDecides(operator: string, budgets: readonly BudgetRecord[]): string {
  return `the operator of ${operator} decides when budget ${sayNames(budgets.map(podName))} allows an eviction, and may be protecting data`
}

export function askOperator(operator: string): Remedy {
  return {
    kind: 'repair',
    text: `read the status and the log of the operator of ${operator}, and follow its guide for node maintenance`,
  }
}

/** Returns one warning for each operator, because some have a budget for each node. */
export function operatorWarnings(operators: ReadonlyMap<BudgetRecord, string>): Finding[] {
  return [...new Set(operators.values())].map((operator) => {
    const budgets = [...operators.keys()].filter((budget) => operators.get(budget) === operator)
    const why = `drains may wait until drain.timeout: ${sayOperatorDecides(operator, budgets)}`
    return warning('budgetOfOperator', sayNames(budgets.map(podName)), why)
  })
}
