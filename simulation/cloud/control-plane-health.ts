import type { CloudState, SimulatedCloudCluster, SimulatedEtcdMember, SimulatedMachine } from './cloud-state.ts'

/**
 * HTTP response of an etcd member or an API server. Null if the member or server is down: the simulated cloud then
 * closes the connection.
 */
export type HealthAnswer = { readonly status: number; readonly body: unknown } | null

interface MemberMachine extends SimulatedMachine {
  readonly etcd: SimulatedEtcdMember
}

/** Returns true if the machine is running and started at least `bootMs + extraMs` ago. */
function hasBooted(state: CloudState, machine: SimulatedMachine, extraMs = 0): boolean {
  if (machine.power !== 'running' || machine.upSince === null) return false
  return Date.now() >= machine.upSince + state.delays.bootMs + extraMs
}

/** Returns the etcd member list, or null if no member is up. */
export function memberList(state: CloudState, cluster: SimulatedCloudCluster): HealthAnswer {
  const machines = membersOf(state, cluster)
  if (!machines.some((machine) => memberUp(state, machine))) return null
  const members = machines
    .filter((machine) => machine.etcd.listed)
    .map((machine) => ({
      ID: machine.etcd.id,
      name: machine.name,
      isLearner: machine.etcd.learner,
      machine: machine.id,
    }))
  return { status: 200, body: { members } }
}

/** Simulates etcd's `/health`. Returns status 503 if the member is unhealthy or etcd has no leader. */
export function etcdHealth(state: CloudState, cluster: SimulatedCloudCluster, machine: SimulatedMachine): HealthAnswer {
  if (!isMember(machine) || !memberUp(state, machine)) return null
  if (!machine.etcd.healthy) return sick(machine.etcd.reason)
  if (leaderOf(state, cluster) === null) return sick('RAFT NO LEADER')
  return { status: 200, body: { health: 'true', reason: '' } }
}

/** Simulates the status of an etcd member. Like etcd, returns 64-bit numbers as text. */
export function etcdStatus(state: CloudState, cluster: SimulatedCloudCluster, machine: SimulatedMachine): HealthAnswer {
  if (!isMember(machine) || !memberUp(state, machine)) return null
  const leader = leaderOf(state, cluster)
  cluster.etcdIndex += 1
  const index = String(Math.max(0, cluster.etcdIndex - machine.etcd.lag))
  return {
    status: 200,
    body: {
      header: { member_id: machine.etcd.id, raft_term: String(cluster.etcdTerm) },
      leader: leader?.etcd.id ?? '0',
      raftIndex: index,
      raftAppliedIndex: index,
      isLearner: machine.etcd.learner,
    },
  }
}

/** Simulates `/readyz` of the API server on this machine. The API server is not ready while etcd has no leader. */
export function apiServerReady(
  state: CloudState,
  cluster: SimulatedCloudCluster,
  machine: SimulatedMachine,
): HealthAnswer {
  if (machine.apiServer === null || !hasBooted(state, machine)) return null
  if (!machine.apiServer.ready) return { status: 500, body: machine.apiServer.reason }
  if (membersOf(state, cluster).length > 0 && leaderOf(state, cluster) === null) {
    return { status: 500, body: '[-]etcd failed: reason withheld\nreadyz check failed' }
  }
  return { status: 200, body: 'ok' }
}

/**
 * Simulates etcd's leader transfer. The new leader must be a healthy voting member that is up and has all log entries.
 */
export function moveLeader(state: CloudState, cluster: SimulatedCloudCluster, to: unknown): HealthAnswer {
  if (leaderOf(state, cluster) === null) return null
  const heir = membersOf(state, cluster).find((machine) => machine.etcd.id === to)
  const isFit =
    heir !== undefined &&
    memberUp(state, heir) &&
    heir.etcd.listed &&
    !heir.etcd.learner &&
    heir.etcd.healthy &&
    heir.etcd.lag === 0
  if (!isFit) return { status: 400, body: 'etcdserver: bad leader transferee' }
  cluster.etcdLeader = heir.etcd.id
  cluster.etcdTerm += 1
  return { status: 200, body: {} }
}

/**
 * Returns the etcd leader. If the leader is down, elects a new leader. Returns null if no majority of the voting
 * members is up.
 */
function leaderOf(state: CloudState, cluster: SimulatedCloudCluster): MemberMachine | null {
  const voters = membersOf(state, cluster).filter(({ etcd }) => etcd.listed && !etcd.learner)
  const up = voters.filter((machine) => memberUp(state, machine))
  if (up.length < Math.floor(voters.length / 2) + 1) {
    cluster.etcdLeader = null
    return null
  }
  const still = up.find((machine) => machine.etcd.id === cluster.etcdLeader)
  if (still !== undefined) return still
  const next = up.find((machine) => machine.etcd.healthy && machine.etcd.lag === 0) ?? up[0] ?? null
  cluster.etcdLeader = next?.etcd.id ?? null
  cluster.etcdTerm += 1
  return next
}

function membersOf(state: CloudState, cluster: SimulatedCloudCluster): MemberMachine[] {
  return Object.values(state.machines)
    .filter(isMember)
    .filter((machine) => machine.cluster === cluster.name)
}

function isMember(machine: SimulatedMachine): machine is MemberMachine {
  return machine.etcd !== null
}

function memberUp(state: CloudState, machine: MemberMachine): boolean {
  return hasBooted(state, machine, machine.etcd.joinMs)
}

function sick(reason: string): HealthAnswer {
  return { status: 503, body: { health: 'false', reason } }
}
