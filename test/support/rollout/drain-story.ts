import { waitUntil } from '../wait.ts'
import { evictions } from './batch-pods.ts'
import { CLUSTER, type RolloutBed } from './rollout-bed.ts'

/** Gives every machine except w-1 the offering `large`, so that a rollout to `large` changes only w-1. */
export function onlyW1OutOfDate(bed: RolloutBed): void {
  for (const { name } of bed.cluster.machines) {
    if (name !== 'w-1') bed.cluster.cloud.machine(name).offering = 'large'
  }
}

/** Returns the time at which the cloud received the request to stop this machine. */
export function stoppedAt(bed: RolloutBed, name: string): number | undefined {
  return bed.cluster.cloud.log.acts().find(({ call, machine }) => call === 'stop' && machine === name)?.at
}

/**
 * Before noderoll stops, resizes or starts a machine, it reads the machine's state. Calls `happens` during the first
 * such read of this machine.
 */
export function atLookOfAct(
  bed: RolloutBed,
  machine: string,
  happens: () => unknown,
  at: 'arrival' | 'answer' = 'answer',
): void {
  let happened = false
  bed.cluster.cloud.onRequest(
    { call: 'get', machine },
    async () => {
      if (happened || !(await anActIsAskedFor(bed))) return
      happened = true
      await happens()
    },
    at,
  )
}

async function anActIsAskedFor(bed: RolloutBed): Promise<boolean> {
  const { events } = await bed.client.workflow.getHandle(`cluster-rollout/${CLUSTER}`).fetchHistory()
  const types = (events ?? []).map((event) => event.activityTaskScheduledEventAttributes?.activityType?.name)
  return types.some((type) => /^(stop|resize|start)Machine$/.test(type ?? ''))
}

export async function untilEvictionOf(bed: RolloutBed, app: string, since: number): Promise<void> {
  await waitUntil(async () => (await evictions(bed.kube, since)).some(({ name }) => name.startsWith(app)), {
    for: `an eviction of ${app}`,
  })
}

/** Returns the time at which the kubelet deleted the pod, after the pod's containers had stopped. */
export async function goneAt(bed: RolloutBed, since: number, podName: string | undefined): Promise<number> {
  await bed.kube.audit.settled()
  const deletions = await bed.kube.audit.since(since, { user: 'kubelet', verb: 'delete', resource: 'pods' })
  return deletions.find(({ name }) => name === podName)?.time ?? Number.NaN
}
