import { hostname as thisComputer } from 'node:os'
import { expectedVoters } from '../../core/cluster/quorum.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { ACCEPT_DOWNTIME } from '../../core/safety/api-downtime.ts'
import { sayNames } from '../../core/text/lists.ts'
import type { Deadline } from '../../ports/deadline.ts'
import { type EtcdCluster, openEtcdApiServer } from '../../providers/etcd/control-planes.ts'
import type { EtcdSection } from './etcd-section.ts'

const ON_A_NODE =
  'This computer has the name of a node. noderoll cannot start its own VM again, so run it outside the cluster'
const ONE_NODE = `The cluster has one control node, so ${ACCEPT_DOWNTIME}`
const TWO_MEMBERS = 'etcd cannot lose one of two members, so add a third control node'
const LOGIN =
  'The API servers cannot show each etcd member, so noderoll asks over SSH. Set etcd.user to a user with sudo, and list etcd hosts without a Node in etcd.hosts'
const LOCAL_MEMBERS =
  'If each API server uses only the etcd member on its own node (--etcd-servers), set etcd.localMembers: true. Otherwise, write etcd: { provider: ssh }'

/** Returns one message with all that the user must settle before a control node can stop, or none. */
export async function openQuestions(
  etcd: EtcdSection,
  nodes: readonly NodeRecord[],
  cluster: EtcdCluster,
  signal: Deadline,
): Promise<string[]> {
  const isOverSsh = etcd.provider === 'ssh'
  const questions = [
    ...(nodes.some(({ name }) => name === thisComputer().toLowerCase()) ? [ON_A_NODE] : []),
    ...(etcd.servers.length === 1 ? [ONE_NODE] : []),
    ...(!isOverSsh && expectedVoters({ members: [], outsiders: nodes }).length === 2 ? [TWO_MEMBERS] : []),
    ...(etcd.needsConfirmation ? [LOCAL_MEMBERS] : []),
    ...(isOverSsh ? [LOGIN] : await silentServers(etcd, cluster, signal)),
  ]
  if (questions.length === 0) return []
  return [`a change of the control nodes needs more from you (docs/control-planes.md). ${questions.join('. ')}`]
}

/** `members` are the worker nodes on which etcd runs. */
export function loginQuestions(members: readonly NodeRecord[]): string[] {
  if (members.length === 0) return []
  return [
    `etcd also runs on ${sayNames(members.map(({ name }) => name))}, so noderoll checks its quorum over SSH. If "ssh ADDRESS sudo true" fails for a member, set etcd.user (docs/control-planes.md)`,
  ]
}

async function silentServers(etcd: EtcdSection, cluster: EtcdCluster, signal: Deadline): Promise<string[]> {
  const { apiServer } = openEtcdApiServer({ options: { ...etcd.options } }, cluster)
  const answers = await Promise.all(
    etcd.servers.map(async ({ name }) => ({ name, ...(await apiServer(name, signal)) })),
  )
  const silent = answers.flatMap((answer) => (answer.kind === 'unknown' ? answer : []))
  if (silent[0] === undefined) return []
  const what = `This computer could not read the API server on ${sayNames(silent.map(({ name }) => name))}`
  return [`${what} (${silent[0].why}). List reachable addresses in etcd.apiServers, or write etcd: { provider: ssh }`]
}

/**
 * If the kubeconfig names one control node, returns the API servers for the time in which that node is off.
 * They get the user's credentials, so each must have proven the cluster's CA.
 */
export async function otherEndpoints(
  { servers }: EtcdSection,
  ofKubeconfig: string,
  cluster: Pick<EtcdCluster, 'readyzAt'>,
  signal: Deadline,
): Promise<string[]> {
  const { host, hostname } = new URL(ofKubeconfig)
  const others = servers.filter(({ name, url }) => new URL(url).host !== host && !`${hostname}.`.startsWith(`${name}.`))
  if (others.length === servers.length) return []
  const answers = await Promise.allSettled(others.map(({ url }) => cluster.readyzAt(url, signal)))
  return others.filter((_, at) => answers[at]?.status === 'fulfilled').map(({ url }) => url)
}
