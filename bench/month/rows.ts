import { type Cluster, withAllBudgets } from './cluster.ts'
import { specOfInit } from './init-spec.ts'
import type { Tool } from './round.ts'

export const ROW_NAMES = [
  'noderoll',
  'noderoll_third',
  'careful',
  'kured',
  'kured_tuned',
  'kubespray',
  'kubespray_tuned',
  'zones',
  'zones_pdbs',
  'zones_restarts',
] as const

export type RowName = (typeof ROW_NAMES)[number]

interface Row {
  readonly cluster: Cluster
  readonly tool: Tool
  readonly changedSettings: object
}

export function rowsFor(cluster: Cluster, maxUnavailable?: number): Record<RowName, Row> {
  const percentOfNodes = (percent: number): number => Math.max(1, Math.floor((cluster.nodes.length * percent) / 100))
  const row = <T extends Tool>(defaults: T, changedSettings: Partial<T>): Row => ({
    cluster,
    tool: { ...defaults, ...changedSettings },
    changedSettings,
  })
  const careful: Tool = { kind: 'careful loop', batchSize: 1 }
  const kured: Tool = { kind: 'kured', concurrency: 1, periodSeconds: 3_600 }
  const kubespray: Tool = { kind: 'kubespray', serial: percentOfNodes(20), forks: 5 }
  const zones = row(careful, { batchSize: percentOfNodes(10) })
  const noderoll = (pool: object): Row => ({
    cluster,
    tool: { kind: 'noderoll', spec: specOfInit(cluster.nodes.length, pool) },
    changedSettings: pool,
  })
  return {
    noderoll: noderoll(maxUnavailable === undefined ? {} : { maxUnavailable }),
    noderoll_third: noderoll({ maxUnavailable: Math.floor(cluster.nodes.length / 3) }),
    careful: row(careful, {}),
    kured: row(kured, {}),
    kured_tuned: row(kured, { concurrency: percentOfNodes(10), periodSeconds: 60 }),
    kubespray: row(kubespray, {}),
    kubespray_tuned: row(kubespray, { forks: 50 }),
    zones,
    zones_pdbs: withPdbs(zones),
    zones_restarts: withPdbs(row(careful, { batchSize: percentOfNodes(10), restartsSingles: true })),
  }
}

function withPdbs({ cluster, tool, changedSettings }: Row): Row {
  return {
    cluster: withAllBudgets(cluster),
    tool,
    changedSettings: { ...changedSettings, pdbs: 'for each replicated workload' },
  }
}
