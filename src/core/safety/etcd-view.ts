import { whyDown } from '../cluster/quorum.ts'
import type { EtcdMember, EtcdView } from '../model/etcd.ts'

/** The state of one etcd member, as reported by this member or by other members. */
export interface SeenMember extends Pick<EtcdMember, 'id' | 'name' | 'learner' | 'health' | 'why' | 'alarms'> {
  /** The last raft index that the member has applied, as decimal text. Null if the member did not report it. */
  readonly appliedIndex: string | null
  /** Id of the etcd leader, as reported by this member. Null if the member did not report it. */
  readonly leader: string | null
}

/** A member that is at most this many raft entries behind counts as caught up. A small lag is normal. */
const MOST_LAG = 1_000

/** Calculates how many raft entries each member is behind the most advanced member (CKS-13). */
export function etcdMembers(seen: readonly SeenMember[]): EtcdMember[] {
  const furthest = Math.max(...seen.map(({ appliedIndex }) => Number(appliedIndex)))
  return seen.map(({ appliedIndex, leader, ...member }) => {
    const behind = appliedIndex === null ? null : furthest - Number(appliedIndex)
    const caughtUp = behind !== null && behind <= MOST_LAG
    // Only the leader itself can confirm its role: a disconnected follower may still report the old leader.
    return { ...member, caughtUp, behind, leader: leader === member.id }
  })
}

/** Returns `unknown` if two addresses lead to the same member, because the quorum check would count it twice. */
export function viewOf(members: readonly EtcdMember[], expected?: readonly string[]): EtcdView {
  const twice = members.find(({ id }, at) => members.findIndex((one) => one.id === id) !== at)
  if (twice === undefined) return { kind: 'members', members, ...(expected === undefined ? {} : { expected }) }
  const names = members.filter(({ id }) => id === twice.id).map(({ name }) => name)
  const why = `the addresses of ${names.join(' and ')} lead to the same etcd member (id ${twice.id})`
  return { kind: 'unknown', why: `${why}; correct them under etcd in the spec` }
}

type Succession =
  | { readonly kind: 'heir'; readonly heir: EtcdMember }
  | { readonly kind: 'notLeading' }
  | { readonly kind: 'cannot'; readonly why: string }

/** Chooses the etcd member that will replace the leader `name`: a healthy voter that has caught up. */
export function successionOf(view: EtcdView, name: string): Succession {
  if (view.kind === 'unknown') return { kind: 'cannot', why: view.why }
  const leader = leaderIn(view)
  if (leader === null) return { kind: 'cannot', why: 'no etcd member reports that it is the leader' }
  // The only member has no successor, and causes no election.
  if (leader !== name || view.members.length === 1) return { kind: 'notLeading' }
  const heir = view.members.find((member) => member.name !== name && whyDown(member) === null)
  return heir === undefined
    ? { kind: 'cannot', why: 'no other etcd member is healthy and caught up' }
    : { kind: 'heir', heir }
}

export function leaderIn(view: EtcdView | null): string | null {
  return view?.kind === 'members' ? (view.members.find((member) => member.leader)?.name ?? null) : null
}
