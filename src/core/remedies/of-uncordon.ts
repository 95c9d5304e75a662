import { type Remedy, risky, safestFirst } from '../findings/remedy.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import { withoutKind } from '../model/workload-state.ts'
import { waysToLose } from '../offer/losses.ts'
import { nameToLose } from '../offer/pod-checks.ts'
import { logWords } from '../rescue/log-command.ts'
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
  const [command] = pods.flatMap((pod) => (pod.crash?.container ? [logWords(podName(pod), pod.crash.container)] : []))
  return [
    ...(command ? [{ kind: 'repair', text: 'fix what the log of the crash shows', command } as const] : []),
    ...ofOffer,
    ...(ignore.length > 0 ? [risky('accept', { text, spec: { drainNodes: { ignore } }, risk })] : []),
  ]
}

/** Returns the ways on after a stop, the safest first. */
export function waysAfterUncordon(ofSteps: readonly Remedy[], awaitsReboot: boolean): Remedy[] {
  const all = safestFirst(ofSteps)
  const repair = all.find(({ kind }) => kind === 'repair') ?? { kind: 'repair', text: 'fix the cause' }
  const sooner = awaitsReboot ? '. If the repair needs no reboot, set rebootWait to 0' : ''
  return [
    { ...repair, text: `${repair.text}, then repeat the uncordon${sooner}` },
    ...all.filter((one) => one !== repair),
  ]
}

/** Returns the options of `noderoll uncordon` that stand for the fields of a remedy. Null if those need a spec. */
export function optionsOf({ spec }: Remedy): string[] | null {
  const { verify, drainNodes } = Object(spec)
  const mayLose: readonly string[] = verify?.testPod === false ? [nameToLose('start')] : (verify?.mayLose ?? [])
  const ignore: readonly string[] = drainNodes?.ignore ?? []
  const words = [...mayLose.flatMap((name) => ['--may-lose', name]), ...ignore.flatMap((name) => ['--ignore', name])]
  return spec && words.length === 0 ? null : words
}
