import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { ensureControlPlane } from '../../../scripts/programs/control-plane.mjs'
import type { KubeApi } from '../../../simulation/kube-api.ts'
import { freePort } from '../run/ports.ts'
import { ProcessGroup } from '../run/processes.ts'
import { waitUntil } from '../wait.ts'
import type { ControlPlaneClient } from './control-plane.ts'
import { etcdArguments } from './etcd-arguments.ts'
import { etcdCall } from './etcd-call.ts'
import type { StackedControlPlane } from './stacked-control-plane.ts'

interface Status {
  readonly header: { readonly member_id: string }
  readonly leader?: string
}

/** True if this etcd member reports that it is the leader. The first member has the number 1. */
export async function isLeading(kube: StackedControlPlane, number: number): Promise<boolean> {
  const url = kube.access.etcdUrls?.[number - 1]
  if (url === undefined) throw new Error(`there is no member ${number}`)
  if (!kube.members[number - 1]?.running) return false
  const { header, leader } = await etcdCall<Status>(url, 'maintenance/status', {})
  return header.member_id === leader
}

/** Makes this etcd member the leader. */
export async function makeLead(kube: StackedControlPlane, number: number): Promise<void> {
  await waitUntil(
    async () => {
      await handOver(kube, number)
      return isLeading(kube, number)
    },
    { for: `member ${number} to lead` },
  )
}

async function handOver(kube: StackedControlPlane, number: number): Promise<void> {
  const urls = kube.access.etcdUrls ?? []
  const status = (url: string) => etcdCall<Status>(url, 'maintenance/status', {})
  const heir = await status(urls[number - 1] ?? '')
  if (heir.leader === heir.header.member_id) return
  const all = await Promise.all(urls.map(async (url) => ({ url, ...(await status(url)) })))
  const leading = all.find(({ header, leader }) => header.member_id === leader)
  if (leading === undefined) throw new Error('no member leads')
  await etcdCall(leading.url, 'maintenance/transfer-leadership', { targetID: heir.header.member_id })
}

/** Adds `count` entries to etcd's log through this member, which must be the leader. */
export async function writeEntries(kube: StackedControlPlane, number: number, count: number): Promise<void> {
  const url = kube.access.etcdUrls?.[number - 1] ?? ''
  const put = { key: Buffer.from('noderoll.test').toString('base64'), value: '' }
  const AT_ONCE = 25
  for (let written = 0; written < count; written += AT_ONCE)
    await Promise.all(Array.from({ length: AT_ONCE }, () => etcdCall(url, 'kv/put', put)))
}

const PATH = '/api/v1/namespaces/default/configmaps'
const MINE = 'noderoll.test/writing-client=1'
const BETWEEN_WRITES_MS = 50

/**
 * Creates objects continuously, on each API server in turn. Records the successful writes, so that a test can find
 * lost data.
 */
export class WritingClient {
  /** The names of the objects for which an API server returned status 201, in order. */
  readonly acknowledged: string[] = []
  readonly #apis: readonly KubeApi[]
  readonly #stopped = new AbortController()
  readonly #ended: Promise<void>

  constructor(kube: ControlPlaneClient) {
    this.#apis = kube.access.urls.map((url) => kube.apiOf('admin', url))
    this.#ended = this.#write()
  }

  /** Stops writing, and returns `acknowledged`. */
  async stop(): Promise<readonly string[]> {
    this.#stopped.abort()
    await this.#ended
    return this.acknowledged
  }

  /**
   * Lists the objects that this client has created, and then deletes them. Returns each name in `names` that was not in
   * the list.
   */
  async missing(names: readonly string[]): Promise<string[]> {
    const [api] = this.#apis
    if (api === undefined) throw new Error('no API server')
    const path = `${PATH}?labelSelector=${encodeURIComponent(MINE)}`
    const there = new Set((await api.list(path)).map(({ metadata }) => metadata.name))
    await api.ok('DELETE', path)
    for (const one of this.#apis) one.close()
    return names.filter((name) => !there.has(name))
  }

  async #write(): Promise<void> {
    const [key = '', value] = MINE.split('=')
    for (let number = 1; !this.#stopped.signal.aborted; number++) {
      // Never retry with the same name: the API server may have created the object even if the client got no response.
      const name = `written-${number}`
      const object = { metadata: { name, labels: { [key]: value } }, data: { number: String(number) } }
      if (await this.#isAcknowledged(this.#apis[number % this.#apis.length], object)) this.acknowledged.push(name)
      await pause(BETWEEN_WRITES_MS)
    }
  }

  async #isAcknowledged(api: KubeApi | undefined, object: object): Promise<boolean> {
    try {
      const answer = await api?.call('POST', PATH, object, { signal: AbortSignal.timeout(3_000) })
      return answer?.status === 201
    } catch {
      // The request failed, for example because the machine of this API server is off.
      return false
    }
  }
}

/** A fourth etcd member, on the machine `c-4`. It is a learner, which copies the data but does not vote. */
export class RealLearner {
  readonly #processes: ProcessGroup
  readonly #first: string
  readonly #url: string
  readonly #id: string

  private constructor(processes: ProcessGroup, first: string, url: string, id: string) {
    this.#processes = processes
    this.#first = first
    this.#url = url
    this.#id = id
  }

  static async join(kube: StackedControlPlane): Promise<RealLearner> {
    const { dir } = await ensureControlPlane()
    const [first = ''] = kube.access.etcdUrls ?? []
    const peer = `http://127.0.0.1:${await freePort()}`
    const url = `http://127.0.0.1:${await freePort()}`
    // Retry, because etcd rejects a new member until all existing members have been connected to each other for some
    // seconds.
    const { member, members } = await waitUntil(
      () =>
        etcdCall<{ member: { ID: string }; members: { name?: string; peerURLs: string[] }[] }>(
          first,
          'cluster/member/add',
          { peerURLs: [peer], isLearner: true },
        ),
      { for: 'etcd to take a learner' },
    )
    const name = 'etcd-4'
    const cluster = members.map((one) => `${one.name ?? name}=${one.peerURLs[0]}`).join(',')
    const processes = new ProcessGroup('learner')
    await processes.start({
      name,
      program: join(dir, 'etcd'),
      args: [
        ...etcdArguments(processes.folder, { name, client: url, peer }, cluster),
        ...['--initial-cluster-state', 'existing'],
      ],
      ready: async () => {
        await waitUntil(() => etcdCall(url, 'maintenance/status', {}), { for: 'the learner to answer' })
      },
    })
    return new RealLearner(processes, first, url, member.ID)
  }

  /** Returns the given `etcd` settings with the learner added to `members`. */
  inAccess<T extends { members: string[] }>(access: T): T {
    return { ...access, members: [...access.members, `c-4=${this.#url}`] }
  }

  /** Makes the learner a voting member when it is in sync with the leader. */
  async promote(): Promise<void> {
    await waitUntil(() => etcdCall(this.#first, 'cluster/member/promote', { ID: this.#id }), {
      for: 'the learner to be promoted',
    })
  }

  async leave(): Promise<void> {
    await waitUntil(() => etcdCall(this.#first, 'cluster/member/remove', { ID: this.#id }), {
      for: 'the fourth member to leave',
    })
    await this.#processes.stop()
  }
}
