import { freePort } from '../run/ports.ts'
import type { ManagedProcess, ProcessGroup } from '../run/processes.ts'
import { waitUntil } from '../wait.ts'
import { type EtcdUrls, etcdArguments } from './etcd-arguments.ts'
import type { PeerNetwork } from './peer-network.ts'

/** Starts an etcd with `etcdMembers` members, without TLS. Each member serves its metrics at a separate URL. */
export async function startEtcd(
  processes: ProcessGroup,
  program: string,
  {
    etcdMembers: count = 1,
    network,
    etcdArgs = [],
  }: { etcdMembers?: number; etcdArgs?: string[]; network?: PeerNetwork },
): Promise<{ endpoints: string[]; metrics: string[]; etcd: ManagedProcess[] }> {
  const members: Member[] = []
  for (let n = 1; n <= count; n++) members.push(await memberOf(n, network))
  const cluster = members.map(({ name, advertised }) => `${name}=${advertised}`).join(',')
  const start = members.map((member) => {
    const { name, metrics, env } = member
    return processes.start({
      name,
      program,
      env,
      args: [...etcdArguments(processes.folder, member, cluster), ...['--listen-metrics-urls', metrics], ...etcdArgs],
      ready: async () => {
        await waitUntil(async () => (await fetch(`${metrics}/health`)).ok, {
          for: `${name} to be healthy`,
          timeoutMs: 60_000,
        })
      },
    })
  })
  return {
    endpoints: members.map(({ client }) => client),
    metrics: members.map(({ metrics }) => metrics),
    etcd: await Promise.all(start),
  }
}

interface Member extends Required<EtcdUrls> {
  readonly metrics: string
  readonly env: NodeJS.ProcessEnv
}

async function memberOf(number: number, network: PeerNetwork | undefined): Promise<Member> {
  const url = async () => `http://127.0.0.1:${await freePort()}`
  const [client, metrics, peer] = [await url(), await url(), await url()]
  const joined = await network?.join(number, Number(new URL(peer).port))
  return {
    ...{ name: `etcd-${number}`, client, metrics, peer },
    ...{ advertised: joined?.url ?? peer, env: { ...process.env, ...joined?.env } },
  }
}
