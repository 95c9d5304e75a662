import { sayCommand } from '../findings/reader.ts'
import type { PodFailure } from '../model/applications.ts'
import { podName } from '../model/pods.ts'
import { gapsWith, type Judged } from '../workloads/judgement.ts'

/** Returns the command that shows the run of the container that has crashed. Null for a pod without a crash. */
export function logCommand({ pod, container }: Pick<PodFailure, 'pod' | 'container'>): string | null {
  return container === undefined ? null : sayCommand(logWords(pod, container))
}

export function logWords(pod: string, container: string): string[] {
  const [namespace = '', name = ''] = pod.split('/')
  return ['kubectl', 'logs', name, '-n', namespace, '-c', container, '--previous']
}

/** A move deletes the log. So a wait names the command while the pod is still there. */
export function withLogHint(reasons: readonly string[], judged: readonly Judged[]): readonly string[] {
  const blamed = judged.flatMap((one) => gapsWith(one, 'blamed').flatMap(({ pod }) => (pod?.crash ? pod : [])))
  const [command] = blamed.flatMap((pod) => logCommand({ pod: podName(pod), container: pod.crash?.container }) ?? [])
  if (command === undefined || reasons.length === 0) return reasons
  return [...reasons.slice(0, -1), `${reasons.at(-1)}. To read the log of the crash, run: ${command}`]
}
