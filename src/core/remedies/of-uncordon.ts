import { type Remedy, risky, safestFirst } from '../findings/remedy.ts'
import type { PodRecord } from '../model/pods.ts'
import { withoutKind } from '../model/workload-state.ts'
import { waysToLose } from '../offer/losses.ts'
import { nameToLose } from '../offer/pod-checks.ts'
import { bounded, sayNames } from '../text/lists.ts'
import { byWorkload, isDaemonSet } from '../workloads/workload.ts'

/** Returns the command and the workflow that bring these nodes back. */
export function uncordoning(
  names: readonly string[],
  selector?: string,
): Required<Pick<Remedy, 'command' | 'workflow'>> {
  return {
    command: ['noderoll', 'uncordon', ...(selector ? ['-l', selector] : bounded(names)), '--file', 'SPEC'],
    workflow: {
      type: 'uncordonNodes',
      fields: { job: { drainNodes: selector ? { selector } : { names: bounded(names) } } },
    },
  }
}

export function waysPastPods(pods: readonly PodRecord[]): Remedy[] {
  const ids = [...byWorkload(pods).keys()]
  const ofOffer = waysToLose(ids.filter(isDaemonSet).map((id) => ({ name: withoutKind(id) })))
  const ignore = bounded(ids.filter((id) => !isDaemonSet(id)).map(withoutKind))
  const text = `if the node is not the cause, add ${sayNames(ignore)} to drainNodes.ignore`
  const risk = 'a node that cannot run these pods can pass'
  return ignore.length === 0 ? ofOffer : [...ofOffer, risky('accept', { text, spec: { drainNodes: { ignore } }, risk })]
}

/** Returns the ways on after a stop, the safest first. */
export function waysAfterUncordon(ofSteps: readonly Remedy[]): Remedy[] {
  const [first, ...later] = safestFirst(ofSteps)
  const isRepair = first?.kind === 'repair'
  const text = `${isRepair ? first.text : 'fix the cause'}, then repeat the uncordon`
  return [{ kind: 'repair', text }, ...(isRepair || !first ? [] : [first]), ...later]
}

/** Returns the options of `noderoll uncordon` that stand for the fields of a remedy. Null if those need a spec. */
export function optionsOf({ spec }: Remedy): string[] | null {
  const { verify, drainNodes } = Object(spec)
  const mayLose: readonly string[] = verify?.testPod === false ? [nameToLose('start')] : (verify?.mayLose ?? [])
  const ignore: readonly string[] = drainNodes?.ignore ?? []
  const words = [...mayLose.flatMap((name) => ['--may-lose', name]), ...ignore.flatMap((name) => ['--ignore', name])]
  return spec && words.length === 0 ? null : words
}
