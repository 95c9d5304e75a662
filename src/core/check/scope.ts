import { selectsPod } from '../drain/disruption-budgets.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import { withoutKind } from '../model/workload-state.ts'
import { matchesPattern } from '../text/pattern.ts'
import { partsOf, workloadOf } from '../workloads/workload.ts'
import type { CheckFinding, CheckReport } from './report.ts'
import type { TwoDrains } from './two-drains.ts'

/** What a team wants in its report. The forecast still counts all pods. In each entry, `*` stands for any text. */
export interface Scope {
  /** Empty means all. */
  readonly namespaces: readonly string[]
  /** Each is `namespace/name`. */
  readonly ignore: readonly string[]
}

export function coversNamespace({ namespaces }: Scope, namespace: string): boolean {
  return namespaces.length === 0 || namespaces.some((one) => matchesPattern(one, namespace))
}

export function blocksForSure({ kind, plain }: CheckFinding): boolean {
  return kind === 'block' && plain === 'yes'
}

/** `unused` has the entries of `ignore` that match no finding. */
export function withinScope(
  all: readonly CheckFinding[],
  scope: Scope,
  { plain }: TwoDrains,
): Pick<CheckReport, 'findings' | 'leftOut'> & { readonly unused: readonly string[] } {
  if (scope.namespaces.length + scope.ignore.length === 0) return { findings: all, unused: [] }
  const isCovered = ({ subject }: CheckFinding): boolean =>
    subject.includes('/') ? coversNamespace(scope, partsOf(subject).namespace) : scope.namespaces.length === 0
  const used = new Set<string>()
  const isNamed = (name: string): boolean =>
    scope.ignore.filter((one) => matchesPattern(one, name) && used.add(one)).length > 0
  // A budget counts until each workload that it protects is ignored.
  const isIgnored = ({ subject }: CheckFinding): boolean => {
    const [{ kind }, name] = [partsOf(subject), withoutKind(subject)]
    if (isNamed(name)) return true
    if (scope.ignore.length === 0 || !['pod', 'PodDisruptionBudget'].includes(kind)) return false
    const budget = kind === 'pod' ? undefined : plain.budgets.find((one) => podName(one) === name)
    const pods = plain.pods.filter((pod) => (budget ? selectsPod(budget, pod) : podName(pod) === name))
    return pods.length > 0 && pods.every((pod) => isNamed(ownerName(pod)))
  }
  const covered = all.filter(isCovered)
  const findings = covered.filter((one) => !isIgnored(one))
  const leftOut = {
    otherNamespaces: all.length - covered.length,
    ignored: covered.length - findings.length,
    blocks: all.filter(blocksForSure).length - findings.filter(blocksForSure).length,
  }
  return { findings, leftOut, unused: scope.ignore.filter((one) => !used.has(one)) }
}

function ownerName(pod: PodRecord): string {
  const id = workloadOf(pod)
  return id === null ? podName({ ...pod, name: pod.controller?.name ?? pod.name }) : withoutKind(id)
}
