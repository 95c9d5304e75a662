// The names by which a user gives up what a pod can lose.

import { type Remedy, risky } from '../findings/remedy.ts'
import { OF_RUNS, type PodRecord } from '../model/pods.ts'
import type { DrainPolicy } from '../model/spec.ts'
import { withoutKind } from '../model/workload-state.ts'
import { bounded } from '../text/lists.ts'
import { inShell } from '../text/shell-word.ts'
import { servedWorkload } from './left-down.ts'
import { operatorKind } from './operator-budgets.ts'

/** Returns the name of its workload, or else of its owner or of the pod. */
export function nameToAccept(pod: PodRecord): string {
  const workload = servedWorkload(pod)
  return workload ? withoutKind(workload) : `${pod.namespace}/${pod.controller?.name ?? pod.name}`
}

/** A CI runner has an owner of its own name, and the next runner has another suffix. */
export function nameOfRuns(pod: PodRecord): string {
  const { kind = '', name } = pod.controller ?? {}
  const isRunner = operatorKind(pod.controller) !== null && name === pod.name && !OF_RUNS.test(kind)
  return isRunner ? nameToAccept(pod).replace(/-[^-/]+$/, '-*') : nameToAccept(pod)
}

/** A path comes from the cluster. A star stands for each part that a shell or a list could misread. */
export function asFolder(path: string): string {
  return path.replace(/[^\p{L}\p{N}_./-]+/gu, '*')
}

export function sayAccepting(names: readonly string[]): string {
  return `--accept-data-loss ${[...new Set(names)].map(inShell).join()}`
}

/** The remedy has the earlier names, too, because its list replaces that of the spec. */
export function givingUp(all: readonly string[], policy: Pick<DrainPolicy, 'mayLoseData'>, risk: string): Remedy {
  const names = bounded([...new Set(all)])
  const spec = { acceptDataLoss: { workloads: [...(policy.mayLoseData ?? []), ...names] } }
  return risky('accept', { text: `add ${sayAccepting(names)}`, spec, risk })
}
