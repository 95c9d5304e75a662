import { z } from 'zod'
import { etcdMembers, type SeenMember, successionOf, viewOf } from '../../core/safety/etcd-view.js'
import { PortError } from '../../ports/errors.js'
import type { ControlPlane } from '../../ports/etcd.js'
import type { Address, Addresses } from './addresses.js'
import type { HttpClient } from './ask.js'
import { alarmsAnswer, healthAnswer, memberListAnswer, statusAnswer } from './schema.js'

/** Time limit for the transfer of the etcd leadership. An election takes about a second. */
const HAND_OVER_MS = 10_000

/** In both cases, etcd closes the connection without a reason. */
const IF_CLOSED =
  'if this port serves only gRPC, as in k3s and RKE2, set etcd.provider to etcd-metrics; if etcd requires a client certificate, set etcd.certFile'

/** The state of an etcd member, as reported by the member itself. */
interface Report {
  readonly address: Address
  readonly status: z.output<typeof statusAnswer> | null
  readonly health: SeenMember['health']
}

/** Reads etcd members at their client URLs, through etcd's HTTP gateway (`/v3/…`, available since etcd 3.4). */
export function clientMembers(addresses: Addresses, http: HttpClient): Pick<ControlPlane, 'members' | 'handOverFrom'> {
  const members: ControlPlane['members'] = async (signal) => {
    const found = await addresses(signal)
    const [reports, list, { alarms }] = await Promise.all([
      Promise.all(found.map((address) => readReport(http, address, signal))),
      firstAnswer(found, (url) =>
        http.json(`${url}/v3/cluster/member/list`, memberListAnswer, signal, { linearizable: true }),
      ),
      firstAnswer(found, (url) => http.json(`${url}/v3/maintenance/alarm`, alarmsAnswer, signal, { action: 'GET' })),
    ])
    const seen = list.members.map((member) => {
      const own = reports.find((report) => isOf(report, member))
      return {
        id: member.ID,
        // Prefer the name of the node or machine, because noderoll compares this name with node names. The member's
        // name in etcd can be different.
        name: own?.address.name ?? member.name,
        learner: member.isLearner,
        health: own?.health ?? 'unknown',
        appliedIndex: own?.status?.raftAppliedIndex ?? null,
        leader: own?.status?.leader ?? null,
        alarms: alarms
          .filter(({ memberID, alarm }) => memberID === member.ID && alarm !== 'NONE')
          .map(({ alarm }) => alarm),
      }
    })
    const expected = found.map(({ name }) => name)
    return viewOf(etcdMembers(seen), expected)
  }

  return {
    members,
    handOverFrom: async (leader, signal) => {
      const succession = successionOf(await members(signal), leader)
      if (succession.kind !== 'heir') return succession
      const { id, name } = succession.heir
      const address = (await addresses(signal)).find((one) => one.name === leader)
      if (address === undefined) return { kind: 'cannot', why: `the address of ${leader} is missing in etcd.members` }
      const url = `${address.url}/v3/maintenance/transfer-leadership`
      await http.json(url, z.unknown(), signal, { targetID: id }, HAND_OVER_MS)
      return { kind: 'handedOver', to: name }
    },
  }
}

async function readReport(http: HttpClient, address: Address, signal: AbortSignal): Promise<Report> {
  const [status, health] = await Promise.all([
    http.json(`${address.url}/v3/maintenance/status`, statusAnswer, signal, {}).catch(() => null),
    readHealth(http, address.url, signal),
  ])
  return { address, status, health }
}

/** Sends a request to all members and returns the first response. Each member can answer for the whole cluster. */
async function firstAnswer<T>(addresses: readonly Address[], ask: (url: string) => Promise<T>): Promise<T> {
  return await Promise.any(addresses.map(({ url }) => ask(url))).catch(({ errors }: AggregateError) => {
    const closed = errors.find(({ message }: Error) => /other side closed|ECONNRESET|HTTP\/1\.1 protocol/.test(message))
    throw closed === undefined ? errors.at(-1) : new PortError('unreachable', `${closed.message}; ${IF_CLOSED}`)
  })
}

/** True if the report comes from this member. If the report has no member id, the client URL or name must match. */
function isOf(
  { address, status }: Report,
  { ID, name, clientURLs }: z.output<typeof memberListAnswer>['members'][number],
): boolean {
  if (status !== null) return status.header.member_id === ID
  return clientURLs.some((url) => url.replace(/\/$/, '') === address.url) || name === address.name
}

/** Reads etcd's `/health`. A healthy member has a leader and no alarm, and completes a linearizable read. */
export async function readHealth(http: HttpClient, url: string, signal: AbortSignal): Promise<SeenMember['health']> {
  try {
    const { text } = await http.text(`${url}/health`, signal)
    return healthAnswer.parse(JSON.parse(text)).health === 'true' ? 'healthy' : 'unhealthy'
  } catch {
    // A missing response, or one that is not from etcd, does not show whether the member is healthy.
    return 'unknown'
  }
}
