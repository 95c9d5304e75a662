import { z } from 'zod'
import { etcdMembers, type SeenMember, successionOf, viewOf } from '../../core/safety/etcd-view.ts'
import { hostOf } from '../../http/proxy-variables.ts'
import type { Deadline } from '../../ports/deadline.ts'
import type { ControlPlane } from '../../ports/etcd.ts'
import { alarmsAnswer, healthAnswer, memberListAnswer, statusAnswer } from './schema.ts'
import { jsonIn, type Request, type Response, type Server, type Transport } from './transport.ts'

/** Time limit for the transfer of the etcd leadership. An election takes about a second. */
const HAND_OVER_MS = 10_000

/** The requests that need no quorum come first, because a host sends them in this order. */
const REQUESTS: readonly Request[] = [
  { path: '/v3/maintenance/status', body: {} },
  { path: '/health' },
  { path: '/v3/cluster/member/list', body: { linearizable: true } },
  { path: '/v3/maintenance/alarm', body: { action: 'GET' } },
]

type Responses = readonly [Promise<Response>, Promise<Response>, Promise<Response>, Promise<Response>]
type ListedMember = z.output<typeof memberListAnswer>['members'][number]

/** The state of an etcd member, as reported by the member itself. */
interface Report {
  readonly server: Server
  readonly status: z.output<typeof statusAnswer> | null
  readonly health: SeenMember['health']
  /** Why there is no status. */
  readonly why?: string
}

/** Reads etcd members at their client URLs, through etcd's HTTP gateway (`/v3/…`, available since etcd 3.4). */
export function clientMembers(transport: Transport): Pick<ControlPlane, 'members' | 'handOverFrom'> {
  /** Returns the first valid response. Each member can answer for the whole cluster. */
  const first = <T>(answer: z.ZodType<T>, responses: readonly Promise<Response>[]): Promise<T> =>
    Promise.any(responses.map(async (one) => jsonIn(answer, await one))).catch(({ errors }: AggregateError) => {
      throw transport.whyNone(errors)
    })

  const membersAt = async (servers: readonly Server[], signal: Deadline): ReturnType<ControlPlane['members']> => {
    const asked = servers.map((server) => {
      const [status, health, list, alarms] = server.ask(REQUESTS, signal) as Responses
      return { report: reportOf(server, status, health), list, alarms }
    })
    const [reports, list, { alarms }] = await Promise.all([
      Promise.all(asked.map((one) => one.report)),
      first(
        memberListAnswer,
        asked.map((one) => one.list),
      ),
      first(
        alarmsAnswer,
        asked.map((one) => one.alarms),
      ),
    ])
    const seen = list.members.map((member): SeenMember => {
      const own =
        reports.find((one) => one.status?.header.member_id === member.ID) ?? reports.find((one) => mayBeOf(one, member))
      return {
        id: member.ID,
        // Prefer the name of the node or machine, because noderoll compares this name with node names. The member's
        // name in etcd can be different.
        name: own?.server.name ?? member.name,
        learner: member.isLearner,
        health: own?.health ?? 'unknown',
        ...(transport.asksHosts && !own?.status && { why: own?.why ?? 'the spec does not list its host' }),
        appliedIndex: own?.status?.raftAppliedIndex ?? null,
        leader: own?.status?.leader ?? null,
        alarms: alarms
          .filter(({ memberID, alarm }) => memberID === member.ID && alarm !== 'NONE')
          .map(({ alarm }) => alarm),
      }
    })
    return viewOf(etcdMembers(seen), transport.asksHosts ? undefined : servers.map(({ name }) => name))
  }

  return {
    members: async (signal) => membersAt(await transport.servers(signal), signal),
    handOverFrom: async (leader, signal) => {
      const servers = await transport.servers(signal)
      const succession = successionOf(await membersAt(servers, signal), leader)
      if (succession.kind !== 'heir') return succession
      const { id, name } = succession.heir
      const server = servers.find((one) => one.name === leader)
      if (server === undefined) return { kind: 'cannot', why: `the address of ${leader} is missing in etcd.members` }
      const request = { path: '/v3/maintenance/transfer-leadership', body: { targetID: id }, deadlineMs: HAND_OVER_MS }
      for (const response of server.ask([request], signal)) jsonIn(z.unknown(), await response)
      return { kind: 'handedOver', to: name }
    },
  }
}

async function reportOf(server: Server, status: Promise<Response>, response: Promise<Response>): Promise<Report> {
  const health = healthIn(response)
  try {
    return { server, status: jsonIn(statusAnswer, await status), health: await health }
  } catch (error) {
    return { server, status: null, health: await health, why: (error as Error).message }
  }
}

/** A report without a member id belongs to the member with the same client URL, host or name. */
function mayBeOf({ server, status }: Report, { name, clientURLs }: ListedMember): boolean {
  const isAt = (url: string): boolean =>
    url.replace(/\/$/, '') === server.url ||
    (URL.canParse(url) && server.aliases?.includes(hostOf(new URL(url))) === true)
  return status === null && (name === server.name || clientURLs.some(isAt))
}

/** Reads etcd's `/health`. A healthy member has a leader and no alarm, and completes a linearizable read. */
export async function healthIn(response: Promise<Response>): Promise<SeenMember['health']> {
  try {
    return healthAnswer.parse(JSON.parse((await response).text)).health === 'true' ? 'healthy' : 'unhealthy'
  } catch {
    // A missing response, or one that is not from etcd, does not show whether the member is healthy.
    return 'unknown'
  }
}
