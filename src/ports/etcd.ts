import type { AddressFields, EtcdView, Health } from '../core/model/etcd.ts'
import type { Deadline } from './deadline.ts'

/** Checks etcd members and API servers. If one is unreachable, its health is `unknown`, which counts as down. */
export interface ControlPlane {
  /** The names in `etcd.members`. */
  readonly listedMembers?: readonly string[] | undefined
  readonly addressFields?: AddressFields
  /** Returns all etcd members with their health and lag, and the leader. Returns `unknown` if etcd cannot be read. */
  members(signal: Deadline): Promise<EtcdView>
  /** Checks `/readyz` of the API server on this node. `node` is the name of the Node object. */
  apiServer(node: string, signal: Deadline): Promise<Health>
  /** Returns the version that the API server on this node reports, or null if it is unknown. */
  apiServerVersion?(node: string, signal: Deadline): Promise<string | null>
  /** Moves the etcd leadership from this member to a healthy, up-to-date member, and waits for the election. */
  handOverFrom(name: string, signal: Deadline): Promise<HandedOver>
}

export type HandedOver =
  | { readonly kind: 'handedOver'; readonly to: string }
  | { readonly kind: 'notLeading' }
  /**
   * The leader has not changed. noderoll can still stop the leader's node, but etcd then accepts no writes for about a
   * second.
   */
  | { readonly kind: 'cannot'; readonly why: string }
