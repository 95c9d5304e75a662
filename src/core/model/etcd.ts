export interface EtcdMember {
  /** The 64-bit id as text, because a JavaScript number would round it. */
  readonly id: string
  /** The name of the machine or node that runs this member. */
  readonly name: string
  readonly learner: boolean
  readonly health: 'healthy' | 'unhealthy' | 'unknown'
  /** Why the health is unknown, if the host of the member can tell. */
  readonly why?: string
  /** False if the member has not received all recent raft entries. Such a member counts as down (CKS-13). */
  readonly caughtUp: boolean
  /** How many raft entries this member is behind the most advanced member. Null if it did not report its raft index. */
  readonly behind: number | null
  readonly leader: boolean
  /** Active etcd alarms, such as `NOSPACE` (etcd accepts no writes). Empty if noderoll cannot read the alarms. */
  readonly alarms: readonly string[]
}

/** The state of etcd. If it is `unknown`, noderoll stops no etcd member. */
export type EtcdView =
  | {
      readonly kind: 'members'
      readonly members: readonly EtcdMember[]
      /** Names of the members that should exist, from the spec or the static pods. etcd may report others. */
      readonly expected?: readonly string[]
    }
  /** `hasAdvice`: `why` already names the field of the spec that fixes it. */
  | { readonly kind: 'unknown'; readonly why: string; readonly hasAdvice?: true }

export type Health = { readonly kind: 'ok' } | { readonly kind: 'notOk' | 'unknown'; readonly why: string }

/** The fields of a spec that say where noderoll asks the etcd members and the API servers. */
export interface AddressFields {
  readonly members: string
  readonly apiServers: string
  /** What to do if a firewall closes all these addresses. */
  readonly otherWay?: string
}
