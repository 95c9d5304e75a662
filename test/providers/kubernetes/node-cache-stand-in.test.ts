import { mkdtemp, rm } from 'node:fs/promises'
import type { ServerResponse } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest'
import { RECENT_SECONDS } from '../../../src/ports/cluster.ts'
import { KubernetesApi } from '../../../src/providers/kubernetes/client/api.ts'
import { kubernetesCluster } from '../../../src/providers/kubernetes/cluster.ts'
import { NODES, patient } from '../../support/kubernetes/bed.ts'
import { json, standIn, writeKubeconfig } from '../../support/kubernetes/stand-in.ts'
import { waitUntil } from '../../support/wait.ts'

afterEach(() => vi.useRealTimers())

/** Replaces the clock and `setInterval` with fakes. The function `seconds` advances them. Other timers stay real. */
const ownTime = () => vi.useFakeTimers({ toFake: ['performance', 'setInterval', 'clearInterval'], now: Date.now() })

const seconds = (count: number) => vi.advanceTimersByTime(count * 1000)

describe('the node cache with a simulated API server', () => {
  const NODE = { metadata: { name: 'w-1', resourceVersion: '5' } }
  const folders: string[] = []

  afterAll(async () => {
    for (const folder of folders) await rm(folder, { recursive: true })
  })

  /**
   * Starts a server whose node lists have these resourceVersions, in order. All further lists have the last
   * resourceVersion.
   */
  async function server(...listVersions: string[]) {
    const open: ServerResponse[] = []
    const folder = await mkdtemp(join(tmpdir(), 'noderoll-node-cache-'))
    folders.push(folder)
    const made = await standIn((path, outgoing) => {
      if (!path.includes('watch=true')) {
        const resourceVersion = listVersions.length > 1 ? listVersions.shift() : listVersions[0]
        json(outgoing, { metadata: { resourceVersion }, items: [NODE] })
      } else {
        open.push(outgoing)
        outgoing.once('close', () => open.splice(open.indexOf(outgoing), 1))
        outgoing.writeHead(200).flushHeaders()
      }
    })
    const access = await writeKubeconfig(folder, { server: made.url })
    const api = new KubernetesApi(access)
    return { made, open, api, own: kubernetesCluster(api) }
  }

  const bookmark = (version: string) =>
    `${JSON.stringify({ type: 'BOOKMARK', object: { metadata: { resourceVersion: version } } })}\n`

  it.each([
    ['alive after a newer bookmark', '10', 2],
    ['not alive after a bookmark that is older than the list', '9', 3],
  ])('decides by bookmarks whether the watch is alive: %s', async (_, version, requests) => {
    ownTime()
    const { made, open, api, own } = await server('10')
    await own.recentNodes(patient())
    await waitUntil(() => open.length > 0, { for: 'the watch' })
    const told = vi.fn()
    own.watchRecentNodes(told)
    told.mockClear()
    seconds(RECENT_SECONDS - 10)

    open[0]?.write(bookmark(version))
    await waitUntil(() => told.mock.calls.length > 0, { for: 'the bookmark' })
    seconds(11)
    await own.recentNodes(patient())

    expect(made.requests).toHaveLength(requests)
    own.close()
    await api.close()
    await made.stop()
  })

  it('notifies a new subscriber once, after the nodes were listed for the new watch', async () => {
    const { made, open, api, own } = await server('10')
    await own.nodes(patient())
    const told = vi.fn()

    own.watchRecentNodes(told)
    await waitUntil(() => open.length > 0, { for: 'the watch' })

    expect(told).toHaveBeenCalledOnce()
    own.close()
    await api.close()
    await made.stop()
  })

  it('ends its watch connection when it is closed', async () => {
    const { made, open, api, own } = await server('10')
    await own.recentNodes(patient())
    await waitUntil(() => open.length > 0, { for: 'the watch' })

    own.close()

    await waitUntil(() => open.length === 0, { for: 'the watch to end' })
    await api.close()
    await waitUntil(async () => (await made.connections()) === 0, { for: 'all connections to end' })
    expect(made.requests).toHaveLength(2)
    await made.stop()
  })

  it('lists the nodes for every read if the resourceVersions are not numbers', async () => {
    const { made, api, own } = await server('etag-7')

    expect(await own.recentNodes(patient())).toMatchObject([{ name: 'w-1' }])
    expect(await own.recentNodes(patient())).toMatchObject([{ name: 'w-1' }])

    expect(made.requests.map(({ path }) => path)).toEqual([`${NODES}?limit=500`, `${NODES}?limit=500`])
    own.close()
    await api.close()
    await made.stop()
  })

  it('watches the nodes again after a single list had a resourceVersion that is not a number', async () => {
    const { made, open, api, own } = await server('etag-7', '10')
    await own.recentNodes(patient())

    await own.recentNodes(patient())

    await waitUntil(() => open.length > 0, { for: 'the watch' })
    expect(made.requests).toHaveLength(3)
    own.close()
    await api.close()
    await made.stop()
  })
})
