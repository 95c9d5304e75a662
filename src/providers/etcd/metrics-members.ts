import { etcdMembers, type SeenMember, viewOf } from '../../core/safety/etcd-view.ts'
import type { ControlPlane } from '../../ports/etcd.ts'
import type { Address, Addresses } from './addresses.ts'
import type { HttpClient } from './ask.ts'
import { healthIn } from './client-members.ts'

/**
 * Reads the etcd members from their metrics URLs. A member without an address in `addresses` is missing in the result,
 * because etcd's metrics contain no member list.
 */
export function metricsMembers(addresses: Addresses, http: HttpClient): ControlPlane['members'] {
  return async (signal) => {
    const found = await addresses(signal)
    return viewOf(etcdMembers(await Promise.all(found.map((address) => readMember(http, address, signal)))))
  }
}

async function readMember(http: HttpClient, { name, url }: Address, signal: AbortSignal): Promise<SeenMember> {
  const [health, metrics] = await Promise.all([
    healthIn(http.text(`${url}/health`, signal)),
    http.text(`${url}/metrics`, signal).catch(() => null),
  ])
  const text = metrics?.status === 200 ? metrics.text : ''
  const id = idIn(text) ?? `unknown, at ${url}`
  return {
    id,
    name,
    learner: valueIn(text, 'etcd_server_is_learner') === '1',
    health: text === '' ? 'unknown' : health,
    // Despite its name, this metric is not a counter: it contains the index of the last applied raft entry.
    appliedIndex: wholeNumber(valueIn(text, 'etcd_server_proposals_applied_total')),
    leader: valueIn(text, 'etcd_server_is_leader') === '1' ? id : null,
    alarms: [],
  }
}

/** Returns the 64-bit member id as decimal text. The metric `etcd_server_id` contains the id in hexadecimal. */
function idIn(text: string): string | null {
  const found = /^etcd_server_id\{server_id="([0-9a-f]{1,16})"\} 1$/m.exec(text)?.[1]
  return found === undefined ? null : BigInt(`0x${found}`).toString()
}

function valueIn(text: string, metric: string): string | null {
  return new RegExp(`^${metric} (\\S+)$`, 'm').exec(text)?.[1] ?? null
}

/** Converts the value of a metric to a whole number. Prometheus writes large numbers as `1.5e+06`. */
function wholeNumber(text: string | null): string | null {
  const value = Number(text ?? Number.NaN)
  return Number.isSafeInteger(value) && value >= 0 ? String(value) : null
}
