import { NODES } from '../../test/support/cluster/real-cluster.ts'
import { sized } from '../size.ts'

export interface Database {
  readonly name: string
  readonly kind: 'postgres' | 'etcd'
  /** The node of each instance. The first instance of a PostgreSQL begins as its primary. */
  readonly nodes: readonly string[]
  readonly hasProbeAndBudget: boolean
  readonly lateSeconds: number
}

/**
 * The nodes of `pair` follow each other, both in the order of the names and with the primary last. So no third node
 * gives its replica time to return.
 */
export const DATABASES: readonly Database[] = [
  { name: 'trio', kind: 'postgres', nodes: ['w-2', 'w-1', 'w-3'], hasProbeAndBudget: true, lateSeconds: 0 },
  {
    name: 'pair',
    kind: 'postgres',
    nodes: ['w-2', 'w-3'],
    hasProbeAndBudget: false,
    lateSeconds: sized({ full: 15, tiny: 0 }),
  },
  { name: 'etcd', kind: 'etcd', nodes: NODES, hasProbeAndBudget: true, lateSeconds: 0 },
]

export const RESIZED: readonly string[] = sized({ full: NODES, tiny: ['w-2'] })
