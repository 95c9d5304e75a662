import { mkdtemp, rm } from 'node:fs/promises'
import type { ServerResponse } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { KubernetesApi } from '../../../src/providers/kubernetes/client/api.ts'
import { PodCache } from '../../../src/providers/kubernetes/pods/pod-cache.ts'
import { PodIndex } from '../../../src/providers/kubernetes/pods/pod-index.ts'
import { json, standIn, writeKubeconfig } from '../../support/kubernetes/stand-in.ts'
import { waitUntil } from '../../support/wait.ts'

const DB = 'StatefulSet shop/db'
const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', controller: true }]
const POD = {
  metadata: { namespace: 'shop', name: 'db-0', uid: '1', ownerReferences },
  status: { conditions: [{ type: 'Ready', status: 'True' }] },
}

/** Only the first list has the pod. */
async function openCache() {
  let listed = 0
  const watches: ServerResponse[] = []
  const server = await standIn((path, outgoing) => {
    if (path.includes('watch=true')) watches.push(outgoing.writeHead(200))
    else json(outgoing, { metadata: { resourceVersion: '5' }, items: listed++ === 0 ? [POD] : [] })
  })
  const folder = await mkdtemp(join(tmpdir(), 'noderoll-pod-cache-'))
  const cache = new PodCache(new KubernetesApi(await writeKubeconfig(folder, { server: server.url })))
  onTestFinished(async () => {
    vi.useRealTimers()
    cache.close()
    await Promise.all([server.stop(), rm(folder, { recursive: true })])
  })
  const read = () => cache.read('recent', new AbortController().signal)
  expect((await read()).tallies()).toMatchObject([{ id: DB, serving: 1, isTroubled: false }])

  return { read, listed: () => listed, watch: await waitUntil(() => watches[0], { for: 'the watch' }) }
}

it.each([-3_600, 3_600])(
  'the cache of the pods dates a change by its watch, if a clock is off by %i s',
  async (seconds) => {
    const { read, watch } = await openCache()
    const lastTransitionTime = new Date(Date.now() + seconds * 1000).toISOString()
    const object = { ...POD, status: { conditions: [{ type: 'Ready', status: 'True', lastTransitionTime }] } }

    watch.write(`${JSON.stringify({ type: 'MODIFIED', object })}\n`)

    const pod = await waitUntil(async () => (await read()).of(DB).find((one) => 'readySeconds' in one), {
      for: 'the change',
    })
    expect(Math.abs(Number(pod.readySeconds))).toBeLessThan(600)
  },
)

it.each<[string, (watch: ServerResponse) => unknown, number]>([
  ['from its watch', (watch) => watch.write(`${JSON.stringify({ type: 'DELETED', object: POD })}\n`), 1],
  ['after lost events', (watch) => watch.write(`${JSON.stringify({ type: 'ERROR', object: { code: 410 } })}\n`), 2],
  ['although its watch is silent', () => vi.setSystemTime(Date.now() + 16_000), 2],
])('the cache of the pods learns that a workload has lost its last pod %s', async (_, lose, lists) => {
  const { read, listed, watch } = await openCache()

  lose(watch)

  await waitUntil(async () => (await read()).of(DB).length === 0, { for: 'the loss' })
  expect([(await read()).tallies().filter(({ serving }) => serving > 0), listed()]).toEqual([[], lists])
})

it('the cache of the pods keeps equal parts of listed pods only once', () => {
  const index = new PodIndex()
  const read = (role: string) => index.read({ metadata: { ...POD.metadata, uid: role, labels: { role } } }).record

  const [first, second] = [read('primary'), read('replica')]

  expect(second.controller).toBe(first.controller)
  expect([first.labels, second.labels]).toEqual([{ role: 'primary' }, { role: 'replica' }])
})

describe('a fresh read of more pods than one page has', () => {
  const many = Array.from({ length: 600 }, (_, at) => ({
    metadata: { namespace: 'shop', name: `p${at}`, uid: `p${at}` },
  }))
  const DELETED = `${JSON.stringify({ type: 'DELETED', object: { ...POD, metadata: { ...POD.metadata, resourceVersion: '7' } } })}\n`
  const endInTime = (watch: ServerResponse): unknown => setTimeout(() => watch.end(), 1_000)

  // The first watch hangs, so only a later one can bring a change.
  it.each<[string, (watch: ServerResponse, nth: number) => unknown, pods: number, lists: number]>([
    ['needs no list and no event in a quiet cluster', endInTime, 1, 1],
    [
      'has a change that the first watch has not brought',
      (watch, nth) => [nth === 1 && watch.write(DELETED), endInTime(watch)],
      0,
      1,
    ],
    ['lists again if the API server ends the watch early', (watch) => watch.end(), 0, 2],
    [
      'lists again after lost events',
      (watch) => watch.end(`${JSON.stringify({ type: 'ERROR', object: { code: 410 } })}\n`),
      0,
      2,
    ],
  ])('%s', async (_, serve, pods, lists) => {
    let [listed, watches] = [0, 0]
    const server = await standIn((path, outgoing) => {
      if (path.includes('watch=true')) {
        outgoing.writeHead(200).flushHeaders()
        if (watches++ > 0 && listed === 1) serve(outgoing, watches - 1)
      } else if (/limit=1(&|$)/.test(path)) json(outgoing, { metadata: { resourceVersion: '9' }, items: [] })
      else json(outgoing, { metadata: { resourceVersion: '5' }, items: listed++ === 0 ? [POD, ...many] : many })
    })
    const folder = await mkdtemp(join(tmpdir(), 'noderoll-pod-cache-'))
    const cache = new PodCache(new KubernetesApi(await writeKubeconfig(folder, { server: server.url })))
    onTestFinished(async () => {
      cache.close()
      await Promise.all([server.stop(), rm(folder, { recursive: true })])
    })
    await cache.read('recent', new AbortController().signal)
    await waitUntil(() => watches === 1, { for: 'the watch' })

    const fresh = await cache.read('now', new AbortController().signal)

    expect([fresh.of(DB).length, listed]).toEqual([pods, lists])
  })
})
