import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import type { NodeRecord } from '../../../src/core/model/node.ts'
import { RECENT_SECONDS } from '../../../src/ports/cluster.ts'
import type { KubernetesCluster } from '../../../src/providers/kubernetes/cluster.ts'
import { deadline } from '../../support/deadline.ts'
import { addNode, addSettledNode, Bed, NODES, patchNow, patient, portError } from '../../support/kubernetes/bed.ts'
import { answer, blackHole, type ProxiedRequest, pass } from '../../support/proxy.ts'
import { waitUntil } from '../../support/wait.ts'

let bed: Bed
let cluster: KubernetesCluster

beforeAll(async () => {
  bed = await Bed.start()
})

beforeEach(async () => {
  await bed.clean()
  await addSettledNode(bed.admin, 'w-1')
  await addSettledNode(bed.admin, 'w-2')
  cluster = (await bed.open()).cluster
})

afterEach(() => {
  vi.useRealTimers()
  cluster.close()
})

afterAll(async () => {
  await bed?.stop()
})

const isWatch = ({ path }: Pick<ProxiedRequest, 'path'>) => path.includes('watch=true')
const isList = ({ path }: Pick<ProxiedRequest, 'path'>) => path.startsWith(`${NODES}?`) && !isWatch({ path })
const lists = () => bed.proxy.requests.filter(isList).length
const watches = () => bed.proxy.requests.filter(isWatch)

/** Reads the nodes once and waits until the watch has started. */
async function watched(): Promise<void> {
  await cluster.recentNodes(patient())
  await waitUntil(() => watches().length > 0, { for: 'the watch' })
}

async function label(name: string, value: string): Promise<void> {
  await bed.admin.ok('PATCH', `${NODES}/${name}`, { metadata: { labels: { changed: value } } })
}

async function labelShown(name: string): Promise<string | undefined> {
  const nodes = await cluster.recentNodes(patient())
  return nodes.find((node) => node.name === name)?.labels.changed
}

async function untilShown(name: string, value: string): Promise<void> {
  await waitUntil(async () => (await labelShown(name)) === value, { for: `${name} as ${value}` })
}

/** Replaces the clock and `setInterval` with fakes. The function `seconds` advances them. Other timers stay real. */
const ownTime = () => vi.useFakeTimers({ toFake: ['performance', 'setInterval', 'clearInterval'], now: Date.now() })

const seconds = (count: number) => vi.advanceTimersByTime(count * 1000)

describe('the cached nodes', () => {
  it('are listed once, then updated by watch events', async () => {
    await watched()
    const began = performance.now()

    await label('w-1', 'x')
    await untilShown('w-1', 'x')

    // noderoll lists the nodes again only after RECENT_SECONDS. The new label was visible earlier, so it came from the
    // watch.
    expect(performance.now() - began).toBeLessThan((RECENT_SECONDS * 1000) / 2)
    expect(lists()).toBe(1)
    expect(watches()).toHaveLength(1)
  })

  it('are the same as in a new list, also after nodes joined and left', async () => {
    await watched()
    await addNode(bed.admin, 'w-3')
    await bed.admin.ok('DELETE', `${NODES}/w-1`)

    const recent = await waitUntil(
      async () => {
        const found = await cluster.recentNodes(patient())
        return found.map(({ name }) => name).join() === 'w-2,w-3' && found
      },
      { for: 'w-3 without w-1' },
    )

    const same = async () => {
      const [ours, listed] = [await cluster.recentNodes(patient()), await listedElsewhere()]
      return JSON.stringify(byName(ours)) === JSON.stringify(listed)
    }
    await waitUntil(same, { for: 'the same records' })
    expect(recent).toHaveLength(2)
    expect(lists()).toBe(1)
  })

  it('are listed once for all callers that read them at the same time', async () => {
    const answers = await Promise.all([1, 2, 3].map(() => cluster.recentNodes(patient())))

    expect(answers.map((nodes) => nodes.length)).toEqual([2, 2, 2])
    expect(lists()).toBe(1)
  })

  it('are listed again at the first read of the cache, even right after another list', async () => {
    await cluster.nodes(patient())
    await bed.admin.ok('DELETE', `${NODES}/w-1`)

    expect(await cluster.recentNodes(patient())).toMatchObject([{ name: 'w-2' }])
  })

  it('already contain a change when subscribers are notified of it', async () => {
    await watched()
    const shown: Promise<string | undefined>[] = []
    const watching = cluster.watchRecentNodes(() => shown.push(labelShown('w-1')))
    // Ignore the first notification: a new subscriber gets it at once, before the change.
    shown.length = 0

    await label('w-1', 'x')
    await waitUntil(() => shown.length > 0, { for: 'the notification' })
    watching.close()

    expect(await shown[0]).toBe('x')
  })

  it('are reported to a new subscriber at once, because it may have missed a change', async () => {
    await watched()
    let calls = 0

    const subscription = cluster.watchRecentNodes(() => calls++)
    subscription.close()

    expect(calls).toBe(1)
  })
})

const byName = (nodes: readonly NodeRecord[]) => [...nodes].sort((a, b) => (a.name < b.name ? -1 : 1))
const listedElsewhere = async () => (await bed.open({})).cluster.nodes(patient())

describe('the cached nodes before the watch reports a change', () => {
  it('contain a write of noderoll', async () => {
    bed.proxy.on(isWatch, blackHole())
    await watched()

    await patchNow(cluster, 'w-1', { unschedulable: true })

    expect(await cluster.recentNodes(patient())).toMatchObject([{ unschedulable: true }, { unschedulable: false }])
    expect(lists()).toBe(1)
  })

  it('contain a write that noderoll made while the list was in progress', async () => {
    const other = (await bed.open({})).cluster
    let arrived: () => void = () => undefined
    const written = new Promise<void>((resolve) => {
      arrived = resolve
    })
    bed.proxy.on(isWatch, blackHole())
    // The first write needs a complete node list. Read this list now, because the proxy delays the next list request.
    await cluster.nodes(patient())
    cluster.close()
    const held = bed.proxy.on(isList, pass({ onResponse: () => written }), { times: 1 })
    const recent = cluster.recentNodes(patient())
    await held.hit

    await patchNow(cluster, 'w-1', { unschedulable: true })
    arrived()

    expect(await recent).toMatchObject([{ unschedulable: true }, { unschedulable: false }])
    expect(await other.nodes(patient())).toMatchObject([{ unschedulable: true }, { unschedulable: false }])
  })

  it('contain a node as last read, and omit a node that a read did not find', async () => {
    bed.proxy.on(isWatch, blackHole())
    await watched()
    await label('w-1', 'x')
    await bed.admin.ok('DELETE', `${NODES}/w-2`)

    await cluster.node('w-1', patient())
    await cluster.node('w-2', patient())

    expect(await cluster.recentNodes(patient())).toMatchObject([{ name: 'w-1', labels: { changed: 'x' } }])
    expect(lists()).toBe(1)
  })

  it('contain the result of a list for another caller', async () => {
    bed.proxy.on(isWatch, blackHole())
    await watched()
    await label('w-1', 'x')

    await cluster.nodes(patient())

    expect(await labelShown('w-1')).toBe('x')
    expect(lists()).toBe(2)
  })
})

describe('the watch of the node cache', () => {
  it('continues after a lost connection without another list', async () => {
    await watched()
    await bed.proxy.down()
    await label('w-1', 'x')

    await bed.proxy.up()

    await untilShown('w-1', 'x')
    expect(lists()).toBe(1)
  })

  const EXPIRED = { kind: 'Status', code: 410, reason: 'Expired', message: 'too old resource version' }

  it.each([
    ['an HTTP status that its resourceVersion has expired', 410, JSON.stringify(EXPIRED)],
    ['an event that its resourceVersion has expired', 200, `${JSON.stringify({ type: 'ERROR', object: EXPIRED })}\n`],
    ['an event that cannot be parsed', 200, '{"type":"MODIFIED","object":{"metadata":{"name":7}}}\n'],
    ['an HTML page from a proxy', 200, '<html>\n'],
  ])('starts again from a new list after %s', async (_, code, body) => {
    const rule = bed.proxy.on(isWatch, answer(code, body), { times: 1 })
    await cluster.recentNodes(patient())
    await rule.hit
    await waitUntil(() => watches().length > 1, { for: 'another watch' })

    await label('w-1', 'x')
    await untilShown('w-1', 'x')

    expect(lists()).toBe(2)
  })

  it('B35 is replaced if its connection has been silent for a minute', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    await watched()
    await label('w-1', 'x')
    await untilShown('w-1', 'x')
    bed.proxy.freeze()
    await label('w-1', 'y')

    vi.advanceTimersByTime(61_000)
    await waitUntil(() => watches().length > 1, { for: 'another watch' })

    bed.proxy.thaw()
    await untilShown('w-1', 'y')
    expect(lists()).toBe(1)
  })

  it('requests bookmarks and a timeout of 50 s', async () => {
    await watched()

    const query = new URL(watches()[0]?.path ?? '', bed.proxy.url).searchParams
    expect(Object.fromEntries(query)).toMatchObject({ timeoutSeconds: '50', allowWatchBookmarks: 'true' })
  })
})

describe(`no node is shown as it was more than ${RECENT_SECONDS} s ago`, () => {
  it('B35 lists the nodes again if the watch is silent', async () => {
    ownTime()
    bed.proxy.on(isWatch, blackHole())
    await watched()
    await label('w-1', 'x')

    seconds(RECENT_SECONDS - 1)
    expect(await labelShown('w-1')).toBeUndefined()
    seconds(1)

    expect(await labelShown('w-1')).toBe('x')
    expect(lists()).toBe(2)
  })

  it('B35 reports an error, not old nodes, if the nodes cannot be listed again', async () => {
    ownTime()
    await watched()
    await bed.proxy.down()
    seconds(RECENT_SECONDS)

    await expect(cluster.recentNodes(patient())).rejects.toEqual(portError('unreachable', /list the nodes/))
  })

  it('B35 continues a shared list request if one of its callers aborts', async () => {
    let release: () => void = () => undefined
    const released = new Promise<void>((resolve) => {
      release = resolve
    })
    const held = bed.proxy.on(isList, pass({ onResponse: () => released }), { times: 1 })
    const impatient = new AbortController()
    const [one, other] = [cluster.recentNodes(deadline(impatient.signal)), cluster.recentNodes(patient())]
    await held.hit

    impatient.abort(new Error('given up'))

    await expect(one).rejects.toThrow('given up')
    release()
    expect(await other).toHaveLength(2)
  })

  it('lists the nodes again after the process was frozen for 11 s', async () => {
    vi.useFakeTimers({ toFake: ['performance'], now: Date.now() })
    await watched()
    seconds(11)

    await cluster.recentNodes(patient())

    expect(lists()).toBe(2)
  })

  it('stops watching an unused cluster, and lists and watches it again at the next read', async () => {
    ownTime()
    await watched()

    // noderoll checks every 2 s whether a watch has been unused for more than 300 s.
    seconds(302)

    const count = watches().length
    await label('w-1', 'x')
    expect(await labelShown('w-1')).toBe('x')
    expect(lists()).toBe(2)
    await waitUntil(() => watches().length > count, { for: 'the watch to begin again' })
  })
})
