import { mkdtemp, rm } from 'node:fs/promises'
import type { ServerResponse } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { gzipSync } from 'node:zlib'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { Deadline } from '../../../src/ports/deadline.ts'
import { isTemporary } from '../../../src/ports/errors.ts'
import { withSlowReads } from '../../../src/ports/slow-reads.ts'
import { KubernetesApi } from '../../../src/providers/kubernetes/client/api.ts'
import { type KubernetesCluster, kubernetesCluster } from '../../../src/providers/kubernetes/cluster.ts'
import { standIn, writeKubeconfig } from '../../support/kubernetes/stand-in.ts'

const READ = { doing: 'list the pods', path: '/api/v1/pods' }
const LIST = JSON.stringify({ metadata: { resourceVersion: '5' }, items: [] })
const GZIP = { 'content-encoding': 'gzip' }
const TOO_LARGE = Buffer.concat(Array(129).fill(gzipSync(Buffer.alloc(2 ** 20))))
const NEVER = new AbortController().signal as Deadline

type Ask = (api: KubernetesApi, cluster: KubernetesCluster) => Promise<unknown>

async function connect(answer: (outgoing: ServerResponse) => unknown) {
  const server = await standIn((_, outgoing) => answer(outgoing))
  const folder = await mkdtemp(join(tmpdir(), 'noderoll-slow-link-'))
  const api = new KubernetesApi(await writeKubeconfig(folder, { server: server.url }))
  const cluster = kubernetesCluster(api)
  onTestFinished(async () => {
    vi.useRealTimers()
    cluster.close()
    await Promise.all([server.stop(), rm(folder, { recursive: true })])
  })
  return { api, cluster, requests: server.requests }
}

/** Sends a part of each answer before each pause, in virtual time. Returns the result or the error. */
async function withPauses(pauseSeconds: readonly number[], ask: Ask, requests = 1): Promise<unknown> {
  const open: ServerResponse[] = []
  const { api, cluster } = await connect((one) => open.push(one.writeHead(200, { date: new Date(0).toUTCString() })))
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
  const end = ask(api, cluster).catch((error: unknown) => error)
  while (open.length < requests) await nextTurn()
  for (const seconds of pauseSeconds) {
    for (const one of open) one.write(' ')
    for (let turn = 0; turn < 20; turn++) await nextTurn()
    vi.advanceTimersByTime(seconds * 1000)
  }
  for (const one of open) one.end(LIST)
  return await end
}

describe('an answer of the API server that arrives slowly', () => {
  const slowRead: Ask = (api) => withSlowReads(NEVER, (signal) => api.call(READ, signal))

  it.each<[string, Ask, number]>([
    ['the cache of the pods', (_, cluster) => cluster.allPods('recent', NEVER), 1],
    ['the list of all workloads', (_, cluster) => cluster.allWorkloads(NEVER), 3],
  ])('reaches %s', async (_, ask, requests) => {
    expect(await withPauses([9, 9, 9], ask, requests)).not.toBeInstanceOf(Error)
  })

  it('reaches a plan although the shared list of the nodes has failed', async () => {
    let lists = 0
    const { cluster } = await connect((one) => (lists++ === 0 ? one.destroy() : one.end(LIST)))

    expect(await withSlowReads(NEVER, cluster.recentNodes)).toEqual([])
  })

  it("has the server's time at its end, so that the delay does not look like a wrong clock", async () => {
    expect(await withPauses([9, 9, 9], slowRead)).toMatchObject({ code: 200, dateMs: 27_000 })
  })

  it.each<[string, Ask]>([
    ['a write', (api) => withSlowReads(NEVER, (signal) => api.call({ ...READ, method: 'POST' }, signal))],
    ['the last check of the pods', (_, cluster) => cluster.podsOn('w-1', NEVER)],
    ['the last check of the nodes', (_, cluster) => cluster.nodes(NEVER)],
    ['the count before a cordon', (_, cluster) => cluster.recentNodes(NEVER)],
    ['the last check of the volumes', (_, cluster) => cluster.volumes(NEVER)],
  ])('has only 10 s for %s', async (_, ask) => {
    const message = expect.stringContaining('was still incomplete after 10 s')
    expect(await withPauses([5, 5], ask)).toMatchObject({ kind: 'unreachable', message })
  })

  it.each([
    ['stalls', [9, 9, 10], 'the answer stopped arriving for 10 s'],
    ['never ends', Array(34).fill(9), 'was still incomplete after 300 s'],
  ])('fails if it %s', async (_, pauses, why) => {
    const message = expect.stringContaining(why)
    expect(await withPauses(pauses, slowRead)).toMatchObject({ kind: 'unreachable', message })
  })

  it('ends with its caller', async () => {
    const caller = new AbortController()
    const { api } = await connect(() => caller.abort(new Error('cancelled')))

    await expect(withSlowReads(caller.signal, (signal) => api.call(READ, signal))).rejects.toThrow('cancelled')
  })
})

describe('the client of Kubernetes', () => {
  it('asks for gzip, except in a watch', async () => {
    const { api, requests } = await connect((one) => one.writeHead(200, GZIP).end(gzipSync(LIST)))

    expect(await api.call(READ, NEVER)).toMatchObject({ text: LIST })
    await api.stream({ ...READ, query: { watch: 'true' } }, NEVER)

    expect(requests.map(({ headers }) => headers['accept-encoding'])).toEqual(['gzip', undefined])
  })

  it.each([
    ['is cut off', gzipSync(LIST).subarray(0, -4), 'not valid gzip'],
    ['unpacks to too much', TOO_LARGE, 'larger than 128 MiB'],
  ])('refuses a packed answer that %s', async (_, body, why) => {
    const { api } = await connect((one) => one.writeHead(200, GZIP).end(body))

    await expect(api.call(READ, NEVER).then(() => 'read')).rejects.toThrow(why)
  })

  it('refuses a plain answer that is too large', async () => {
    const { api } = await connect((one) => one.end(Buffer.alloc(129 * 2 ** 20)))

    await expect(api.call(READ, NEVER).then(() => 'read')).rejects.toThrow('larger than 128 MiB')
  })

  it.each<[string, Ask, boolean]>([
    ['the nodes of a plan as final', (_, cluster) => withSlowReads(NEVER, cluster.recentNodes), false],
    [
      'a write as unknown, because it may have taken effect',
      (api) => api.call({ ...READ, method: 'PUT' }, NEVER),
      true,
    ],
  ])('takes too large an answer to %s', async (_, ask, isRetried) => {
    const { api, cluster, requests } = await connect((one) => one.writeHead(200, GZIP).end(TOO_LARGE))

    const error = await ask(api, cluster).catch((thrown: unknown) => thrown)

    expect(error).toMatchObject({ kind: 'unreachable', notAllowed: false })
    expect([isTemporary(error), requests.length]).toEqual([isRetried, 1])
  })
})
