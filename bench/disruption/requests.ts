import type { RealCluster } from '../../test/support/cluster/real-cluster.ts'
import { type Traffic, underTraffic } from '../../test/support/cluster/traffic.ts'
import type { Workload } from '../../test/support/cluster/workloads.ts'
import { figure } from '../figure.ts'

export type Print = (metric: string, value: number, unit: string) => void

export interface Run {
  readonly failures: number
  readonly seconds: number
}

export function printer(bench: string, prefix: string): Print {
  return (metric, value, unit) => figure(bench, prefix + metric, value, unit)
}

/** Prints the figures of one run, which lasts until all pods are Ready again. */
export async function measureRequests(
  print: Print,
  cluster: RealCluster,
  workloads: readonly Workload[],
  action: () => Promise<unknown>,
): Promise<Run> {
  const [seconds, traffic] = await underTraffic(cluster, async () => {
    const startedAt = performance.now()
    await action()
    await cluster.untilWorkloadsRun()
    return (performance.now() - startedAt) / 1000
  })
  const failures = printRequests(print, traffic, workloads)
  print('duration', seconds, 's')
  return { failures, seconds }
}

/** Returns the number of failed requests. The first and the last of each workload go to stderr. */
export function printRequests(print: Print, traffic: Traffic, workloads: readonly Workload[]): number {
  for (const workload of workloads) {
    const failed = traffic.failuresOf(workload).toSorted()
    if (failed.length > 0) console.error(`${workload.name} failed from ${failed[0]}\n  to ${failed.at(-1)}`)
    if (workloads.length > 1) print(`failed_requests_${workload.name}`, failed.length, 'requests')
  }
  const failures = workloads.flatMap((workload) => traffic.failuresOf(workload)).length
  print('failed_requests', failures, 'requests')
  print('sent_requests', workloads.flatMap((workload) => traffic.sentTo(workload)).length, 'requests')
  return failures
}
