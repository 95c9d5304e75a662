import { daemonSetOf } from '../../core/drain/filters.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import type { Reading } from '../run/reading.ts'
import { READS_AT_ONCE } from '../workloads/workload-reader.ts'

export async function existingDaemonSets(
  { connections, attempt }: Reading,
  pods: readonly PodRecord[],
): Promise<Set<string>> {
  const owners = [...new Set(pods.flatMap((pod) => daemonSetOf(pod) ?? []))]
  const exists = await inParallel(owners, READS_AT_ONCE, (owner) => {
    const [namespace = '', name = ''] = owner.split('/')
    return connections.cluster.daemonSetExists(namespace, name, attempt.signal)
  })
  return new Set(owners.filter((_, index) => exists[index]))
}
