import type { KubeApi } from '../simulation/kube-api.ts'

export const POOLS = { old: ['w-1', 'w-2', 'w-3'], new: ['w-4', 'w-5', 'w-6'] }

/** Starts the workloads on the old pool, as if the new one had come later. */
export async function onOldPool(api: KubeApi, startWorkloads: () => Promise<void>): Promise<void> {
  const patch = (names: readonly string[], change: object): Promise<unknown> =>
    Promise.all(names.map((name) => api.ok('PATCH', `/api/v1/nodes/${name}`, change)))
  for (const [pool, names] of Object.entries(POOLS)) await patch(names, { metadata: { labels: { pool } } })
  await patch(POOLS.new, { spec: { unschedulable: true } })
  await startWorkloads()
  await patch(POOLS.new, { spec: { unschedulable: null } })
}
