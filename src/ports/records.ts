import type { Lock } from '../core/cluster/lock.ts'
import type { ClusterRecord, PoolsOfModule } from '../core/model/record.ts'
import type { Deadline } from './deadline.ts'

export interface Versioned<T> {
  readonly value: T
  /** The resource version, or null if the object does not exist yet. A write with version null creates the object. */
  readonly version: string | null
}

export type Modules = Readonly<Record<string, PoolsOfModule>>

/** The content of the cluster's Lease. `holder` is null if no rollout holds the lock. */
export interface LeaseRecord extends Lock {
  /** Time at which the holder took the lock (ISO 8601), by the holder's clock. Null if unknown. */
  readonly since: string | null
}

/**
 * The ConfigMap and the Lease named `noderoll`. A write throws a `PortError` of kind `conflict` if the object no longer
 * has the given `version`.
 */
export interface Records {
  /**
   * Returns an empty record if the ConfigMap does not exist. Throws a `PortError` of kind `refused` if the ConfigMap
   * has invalid content.
   */
  read(signal: Deadline): Promise<Versioned<ClusterRecord>>
  write(record: ClusterRecord, version: string | null, signal: Deadline): Promise<Versioned<ClusterRecord>>
  /** The pools of each Terraform module, by its id. */
  readonly terraform: {
    read(signal: Deadline): Promise<Versioned<Modules>>
    write(modules: Modules, version: string | null, signal: Deadline): Promise<unknown>
  }
  lease(signal: Deadline): Promise<Versioned<LeaseRecord>>
  writeLease(lease: LeaseRecord, version: string | null, signal: Deadline): Promise<Versioned<LeaseRecord>>
  /** Stores when a patch has last succeeded, for monitoring. No rollout reads it. */
  writeLastPatch(atMs: number, signal: Deadline): Promise<void>
}
