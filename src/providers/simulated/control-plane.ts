import type { EtcdMember, EtcdView, Health } from '../../core/model/etcd.ts'
import { etcdMembers, successionOf, viewOf } from '../../core/safety/etcd-view.ts'
import { PortError } from '../../ports/errors.ts'
import type { ControlPlane, HandedOver } from '../../ports/etcd.ts'
import { SimulatedClient } from './client.ts'
import { etcdHealthAnswer, etcdMembersAnswer, etcdStatusAnswer, hostsAnswer, type SimulatedOptions } from './schema.ts'

/** Time limit for each etcd member. It is short, so that one hanging member does not delay the whole check. */
const MEMBER_DEADLINE_MS = 2_000

export class SimulatedControlPlane implements ControlPlane {
  readonly #client: SimulatedClient
  readonly #path: string

  constructor({ url, cluster }: SimulatedOptions) {
    this.#client = new SimulatedClient(url)
    this.#path = `/clusters/${encodeURIComponent(cluster)}`
  }

  async members(signal: AbortSignal): Promise<EtcdView> {
    const list = await orWhy(this.#client.call(`${this.#path}/etcd/members`, etcdMembersAnswer, { signal }))
    if ('why' in list) return { kind: 'unknown', why: list.why }
    const members = list.answer.members.map(async ({ machine, ID: id, name, isLearner }) => {
      return { id, name, learner: isLearner, alarms: [], ...(await this.#stateOf(machine, signal)) }
    })
    return viewOf(etcdMembers(await Promise.all(members)))
  }

  async apiServer(node: string, signal: AbortSignal): Promise<Health> {
    const hosts = await orWhy(this.#client.call(`${this.#path}/machines`, hostsAnswer, { signal }))
    if ('why' in hosts) return { kind: 'unknown', why: hosts.why }
    const machine = hosts.answer.machines.find(({ hostname }) => hostname === node)
    if (machine === undefined) return { kind: 'notOk', why: `there is no machine ${node}` }
    const path = `/machines/${encodeURIComponent(machine.id)}/apiserver/readyz`
    const ready = await orWhy(this.#client.send(path, { deadlineMs: MEMBER_DEADLINE_MS, signal }))
    if ('why' in ready) return { kind: 'unknown', why: ready.why }
    const { status } = ready.answer
    return status === 200
      ? { kind: 'ok' }
      : { kind: 'notOk', why: `/readyz of ${node} returned ${status}, expected 200` }
  }

  async handOverFrom(node: string, signal: AbortSignal): Promise<HandedOver> {
    const succession = successionOf(await this.members(signal), node)
    if (succession.kind !== 'heir') return succession
    const { id, name } = succession.heir
    const path = `${this.#path}/etcd/leader`
    const moved = await orWhy(this.#client.send(path, { method: 'POST', body: { to: id }, signal }))
    if ('why' in moved) return { kind: 'cannot', why: moved.why }
    return moved.answer.status === 200
      ? { kind: 'handedOver', to: name }
      : { kind: 'cannot', why: `${path} returned ${moved.answer.status}, expected 200` }
  }

  async #stateOf(machineId: string, signal: AbortSignal) {
    const path = `/machines/${encodeURIComponent(machineId)}/etcd`
    const options = { deadlineMs: MEMBER_DEADLINE_MS, signal }
    const [health, status] = await Promise.all([
      orWhy(this.#client.send(`${path}/health`, options)),
      orWhy(this.#client.call(`${path}/status`, etcdStatusAnswer, options)),
    ])
    return {
      health: healthIn(health),
      appliedIndex: 'why' in status ? null : status.answer.raftAppliedIndex,
      leader: 'why' in status ? null : status.answer.leader,
    }
  }
}

type Said<T> = { readonly answer: T } | { readonly why: string }

/** Returns the response, or the reason if the request fails. Throws only if the caller aborts. */
async function orWhy<T>(request: Promise<T>): Promise<Said<T>> {
  try {
    return { answer: await request }
  } catch (error) {
    if (error instanceof PortError) return { why: error.message }
    throw error
  }
}

function healthIn(said: Said<{ readonly text: string }>): EtcdMember['health'] {
  if ('why' in said) return 'unknown'
  try {
    return etcdHealthAnswer.parse(JSON.parse(said.answer.text)).health === 'true' ? 'healthy' : 'unhealthy'
  } catch {
    // The response is not from etcd, so the health of the member is unknown.
    return 'unknown'
  }
}
