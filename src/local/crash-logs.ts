import type { PodFailure } from '../core/model/applications.ts'
import type { KubernetesAccess } from '../core/model/spec.ts'
import { withoutKind } from '../core/model/workload-state.ts'
import { sayPodFault } from '../core/outages/application-lines.ts'
import { logCommand } from '../core/rescue/log-command.ts'
import { listenForCrashes } from '../ports/crashes.ts'
import { answerWithin } from '../ports/deadline.ts'
import { readCrashLog } from '../providers/kubernetes/pods/crash-log.ts'
import { inertEnd } from './task-logs.ts'

const MOST_WORKLOADS = 3
const READ_MS = 5_000

/** Prints one crash of each workload. The log of a CI job is often public, so only a terminal gets the lines. Returns how to stop. */
export function printCrashes(print: (text: string) => void, isTerminal: boolean): () => void {
  const told = new Set<string>()
  return listenForCrashes(async (pods, access) => {
    const isNew = ({ workload }: PodFailure): boolean =>
      told.size < MOST_WORKLOADS && !told.has(workload) && Boolean(told.add(workload))
    const show = async (pod: PodFailure): Promise<void> => {
      const title = `${withoutKind(pod.workload)} crashed on ${pod.node} (${sayPodFault(pod)})`
      const command = `To read its log while the pod exists:\n  ${logCommand(pod)}`
      print(`${title}. ${isTerminal ? await sayEnd(pod, access, command) : command}`)
    }
    await Promise.all(pods.filter(isNew).map(show))
  })
}

async function sayEnd(pod: PodFailure, access: KubernetesAccess, command: string): Promise<string> {
  try {
    const log = await answerWithin(READ_MS, new AbortController().signal, (signal) => readCrashLog(access, pod, signal))
    const lines = inertEnd(log).map((line) => `  | ${line}`)
    return lines.length === 0 ? 'Its log is empty' : ['Its log ends with:', ...lines].join('\n')
  } catch (error) {
    return `noderoll could not read its log: ${inertEnd((error as Error).message).join(' ')}. ${command}`
  }
}
