import type { PodFailure } from '../core/model/applications.js'
import type { KubernetesAccess } from '../core/model/spec.js'
import { withoutKind } from '../core/model/workload-state.js'
import { sayPodFault } from '../core/outages/application-lines.js'
import { logCommand } from '../core/rescue/log-command.js'
import { listenForCrashes } from '../ports/crashes.js'
import { answerWithin } from '../ports/deadline.js'
import { readCrashLog } from '../providers/kubernetes/pods/crash-log.js'
import { inertEnd } from './task-logs.js'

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
