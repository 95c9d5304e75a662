// What a kubelet reports for the program recipes/test-pod.sh. test/recipes/test-pod.test.ts runs the real one.
import type { PodObject } from './pod-object.ts'

/** What an overlay network breaks if a firewall blocks its port. Source: `npm run bench -- bad-changes`. */
export const BLOCKED_OVERLAY: readonly string[] = ['dns', 'pod', 'mtu']

export function isTestPod({ metadata }: { readonly metadata: { readonly labels?: object | undefined } }): boolean {
  return 'noderoll.io/test-pod' in (metadata.labels ?? {})
}

export function reportOf({ spec }: PodObject, reaches: (check: string, target: string) => boolean): string {
  const lines = (spec.containers[0]?.args ?? []).map((argument) => {
    const [check = '', target = ''] = argument.split('=')
    return `${check} ${reaches(check, target) ? 'ok' : 'failed'}\n`
  })
  return `${lines.join('')}start ok\n`
}

/** A sidecar goes on, so its pod stays in the phase Running. */
export function endedStatus({ spec }: PodObject, message: string, now: string): object {
  const terminated = { exitCode: 0, reason: 'Completed', message, startedAt: now, finishedAt: now }
  const containerStatuses = spec.containers.map(({ name, image = 'none' }, at) => {
    const state = at === 0 ? { terminated } : { running: { startedAt: now } }
    return { name, image, imageID: '', ready: at > 0, restartCount: 0, state }
  })
  // The kubelet sorts them by name.
  containerStatuses.sort((a, b) => a.name.localeCompare(b.name))
  return { phase: spec.containers.length > 1 ? 'Running' : 'Succeeded', startTime: now, containerStatuses }
}
