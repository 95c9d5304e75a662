import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import type { Watching } from '../../../src/ports/watching.ts'
import { KubernetesApi } from '../../../src/providers/kubernetes/client/api.ts'
import { kubernetesCluster } from '../../../src/providers/kubernetes/cluster.ts'
import { addNode, Bed, NODES, patient } from '../../support/kubernetes/bed.ts'
import { json, standIn, writeKubeconfig } from '../../support/kubernetes/stand-in.ts'
import { answer } from '../../support/proxy.ts'
import { waitUntil } from '../../support/wait.ts'

let bed: Bed
let watching: Watching | undefined

beforeAll(async () => {
  bed = await Bed.start()
})

beforeEach(async () => {
  await bed.clean()
  await addNode(bed.admin, 'w-1')
})

afterEach(() => {
  watching?.close()
  watching = undefined
  vi.useRealTimers()
})

afterAll(async () => {
  await bed?.stop()
})

const isWatch = ({ path }: { path: string }) => path.includes('watch=true')
const lists = () => bed.proxy.requests.filter((one) => !isWatch(one)).length

let calls = 0

async function untilCalled(times: number): Promise<void> {
  await waitUntil(() => calls >= times, { for: `call ${times}` })
}

/** Watches w-1 and counts the calls. Returns after the first call, when the watch has been requested. */
async function watchNode(): Promise<void> {
  calls = 0
  watching = (await bed.open()).cluster.watchNode('w-1', () => calls++)
  await untilCalled(1)
  await waitUntil(() => bed.proxy.requests.some(isWatch), { for: 'the watch to be requested' })
}

async function label(name: string, value: string): Promise<void> {
  await bed.admin.ok('PATCH', `${NODES}/${name}`, { metadata: { labels: { changed: value } } })
}

describe('watching a node', () => {
  it('calls the caller once at the start, and then after each change', async () => {
    await watchNode()
    const began = performance.now()

    await label('w-1', 'x')
    await untilCalled(2)

    // noderoll opens a new watch after 50 s. A call within 20 s therefore comes from the first watch.
    expect(performance.now() - began).toBeLessThan(20_000)
    const before = calls
    await bed.admin.ok('DELETE', `${NODES}/w-1`)
    await untilCalled(before + 1)
    expect(lists()).toBe(1)
  })

  it('reads and watches no other node', async () => {
    await watchNode()

    const asked = bed.proxy.requests.map(({ path }) => new URL(path, bed.proxy.url).searchParams.get('fieldSelector'))
    expect(asked).toEqual(['metadata.name=w-1', 'metadata.name=w-1'])
  })

  it('continues after a lost connection, and reports the changes made in between', async () => {
    await watchNode()
    await bed.proxy.down()
    const before = calls
    await label('w-1', 'x')

    await bed.proxy.up()

    await untilCalled(before + 1)
    expect(lists()).toBe(1)
  })

  const EXPIRED = { kind: 'Status', code: 410, reason: 'Expired', message: 'too old resource version' }

  it.each([
    ['an HTTP status', 410, JSON.stringify(EXPIRED)],
    ['a watch event', 200, `${JSON.stringify({ type: 'ERROR', object: EXPIRED })}\n`],
  ])(
    'starts again, and calls the caller, if the resourceVersion has expired, reported as %s',
    async (_, code, body) => {
      const rule = bed.proxy.on(isWatch, answer(code, body), { times: 1 })
      await watchNode()
      await untilCalled(2)
      await waitUntil(() => bed.proxy.requests.filter(isWatch).length === 2, { for: 'another watch' })
      const before = calls

      await label('w-1', 'x')
      await untilCalled(before + 1)

      expect(rule.hits).toHaveLength(1)
      expect(lists()).toBe(2)
    },
  )

  it('waits longer before each new watch if the API server ends every watch at once', async () => {
    const rule = bed.proxy.on(isWatch, answer(200, ''))
    await watchNode()

    await waitUntil(() => rule.hits.length >= 5, { for: 'five tries' })

    const times = rule.hits.map(({ time }) => time)
    // The pauses between the requests take at least 50, 100, 200 and 400 ms (750 ms in total). Allow 10 ms less,
    // because timers can fire early.
    expect((times[4] ?? 0) - (times[0] ?? 0)).toBeGreaterThanOrEqual(740)
    expect(lists()).toBe(1)
  })

  it('B35 starts a new watch if the connection has been silent for a minute', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    await watchNode()
    await label('w-1', 'x')
    await untilCalled(2)
    bed.proxy.freeze()
    const callsBefore = calls
    await label('w-1', 'y')
    const watches = () => bed.proxy.requests.filter(isWatch).length
    const before = watches()

    vi.advanceTimersByTime(61_000)
    await waitUntil(() => watches() > before, { for: 'another watch' })

    bed.proxy.thaw()
    await untilCalled(callsBefore + 1)
    expect(lists()).toBe(1)
  })

  it('requests bookmarks and a timeout of 50 s for each watch', async () => {
    await watchNode()

    const watch = bed.proxy.requests.find(isWatch)
    const query = new URL(watch?.path ?? '', bed.proxy.url).searchParams
    expect(Object.fromEntries(query)).toMatchObject({ timeoutSeconds: '50', allowWatchBookmarks: 'true' })
  })
})

describe('closing a watch', () => {
  it('closes its connection, and reports no more changes', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'noderoll-watch-'))
    let isOpen = false
    const server = await standIn((path, outgoing) => {
      if (!path.includes('watch=true')) {
        json(outgoing, { metadata: { resourceVersion: '7' }, items: [] })
        return
      }
      isOpen = true
      outgoing.once('close', () => {
        isOpen = false
      })
      outgoing.writeHead(200).flushHeaders()
    })
    const access = await writeKubeconfig(folder, { server: server.url })
    const api = new KubernetesApi(access)
    calls = 0
    const one = kubernetesCluster(api).watchNode('w-1', () => calls++)
    await waitUntil(() => isOpen, { for: 'the watch' })

    one.close()

    await waitUntil(() => !isOpen, { for: 'the watch to end' })
    await api.close()
    await waitUntil(async () => (await server.connections()) === 0, { for: 'all connections to end' })
    expect(calls).toBe(1)
    expect(server.requests).toHaveLength(2)
    await server.stop()
    await rm(folder, { recursive: true })
  })

  it('stops its retries after a failed attempt', async () => {
    bed.proxy.on({ path: NODES }, answer(503, 'not now'))
    calls = 0
    const { cluster } = await bed.open()
    const one = cluster.watchNode('w-1', () => calls++)
    await waitUntil(() => bed.proxy.requests.some(({ status }) => status === 503), { for: 'the first try' })

    one.close()
    await bed.proxy.reset()
    await cluster.nodes(patient())

    expect(calls).toBe(0)
    expect(bed.proxy.requests).toHaveLength(1)
  })
})
