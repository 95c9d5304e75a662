import type { WorkflowHandle } from '@temporalio/client'
import type { PoolSettings } from '../../../src/core/model/pool.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import type { AuditRecord } from '../kubernetes/audit.ts'
import { waitUntil } from '../wait.ts'
import { untilReadiness } from './batch-nodes.ts'
import { CLUSTER, type RolloutBed } from './rollout-bed.ts'

/** Two worker pools, selected by the label `pool`. */
export const A = { select: { labels: { pool: 'a' } }, type: 'worker' } as const
export const B = { select: { labels: { pool: 'b' } }, type: 'worker' } as const

/** Returns the pool settings that noderoll has stored in its ConfigMap. */
export async function storedSettings(bed: RolloutBed): Promise<Record<string, PoolSettings>> {
  const pools = JSON.parse((await bed.record())?.pools ?? '{}') as Record<string, { settings: PoolSettings }>
  return Object.fromEntries(Object.entries(pools).map(([name, pool]) => [name, pool.settings]))
}

/** Returns noderoll's write requests since a position in the audit log, such as `patch nodes w-1`. */
export async function writesSince(bed: RolloutBed, position: number): Promise<string[]> {
  await bed.kube.audit.settled()
  return (await bed.kube.audit.writes(position, 'noderoll')).map(sayWrite)
}

/** Returns noderoll's write requests for nodes since a position in the audit log. */
export async function nodeWritesSince(bed: RolloutBed, position: number): Promise<string[]> {
  return (await writesSince(bed, position)).filter((write) => write.includes(' nodes '))
}

function sayWrite({ verb, resource, subresource, name }: AuditRecord): string {
  return `${verb} ${resource}${subresource === '' ? '' : `/${subresource}`} ${name}`
}

/** Starts a rollout and pauses it before its first batch. The rollout holds the cluster lock, but changes no node. */
export async function pausedRollout(
  bed: RolloutBed,
  changes: Partial<RolloutRequest>,
  workflowId = `cluster-rollout/${CLUSTER}`,
): Promise<WorkflowHandle> {
  const handle = await bed.client.workflow.signalWithStart('clusterRollout', {
    taskQueue: bed.taskQueue,
    workflowId,
    args: [bed.spec(changes)],
    signal: 'pause',
    signalArgs: [],
  })
  await waitUntil(async () => ((await handle.query('progress')) as { phase: string }).phase === 'paused', {
    for: 'the rollout to be paused',
  })
  return handle
}

/** Makes these nodes not ready, and waits until the API server reports this. */
export async function makeNotReady(bed: RolloutBed, ...names: string[]): Promise<void> {
  for (const name of names) bed.cluster.kubelets.script(name, { neverReady: true })
  await Promise.all(names.map((name) => untilReadiness(bed, name, false)))
}
