import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { KubeObject } from '../../../simulation/kube-api.ts'
import { waitUntil } from '../../support/wait.ts'
import { type ClusterUnderTest, onBoth } from './conformance.ts'

const MAPS = '/api/v1/NS/configmaps'

interface Event {
  readonly type: string
  readonly object: KubeObject
}

/** Records the events of one watch. */
class Watched {
  readonly events: Event[] = []
  ended: string | null = null
  readonly #controller = new AbortController()
  readonly #running: Promise<void>

  constructor(cluster: ClusterUnderTest, path: string) {
    this.#running = this.#follow(cluster, cluster.path(path))
  }

  async #follow(cluster: ClusterUnderTest, path: string): Promise<void> {
    try {
      for await (const event of cluster.api.watch(path, this.#controller.signal)) this.events.push(event)
      this.ended = 'by the server'
    } catch (error) {
      this.ended = String(error)
    }
  }

  /** The events in the form `ADDED m-a`. */
  get told(): string[] {
    return this.events.map(({ type, object }) => `${type} ${object.metadata.name}`)
  }

  async until(count: number): Promise<string[]> {
    await waitUntil(() => this.events.length >= count, { for: `${count} events` })
    return this.told
  }

  async close(): Promise<void> {
    this.#controller.abort()
    await this.#running
  }
}

onBoth('watches', (cluster) => {
  const opened: Watched[] = []

  beforeEach(async () => {
    await cluster().ok('DELETE', `${MAPS}?labelSelector=ours`)
    await untilCached(await make('m-a'))
  })

  afterEach(async () => {
    await Promise.all(opened.splice(0).map((watched) => watched.close()))
  })

  const make = (name: string, labels: object = {}) =>
    cluster().ok('POST', MAPS, { metadata: { name, labels: { ours: '1', ...labels } } })

  /**
   * Waits until the API server has cached the object. A watch without a resourceVersion starts with the cached objects.
   */
  const untilCached = async ({ metadata }: KubeObject) => {
    await cluster().list(`${MAPS}?resourceVersion=${metadata.resourceVersion}`)
  }

  const label = (name: string, labels: object) => cluster().ok('PATCH', `${MAPS}/${name}`, { metadata: { labels } })

  const version = async () => {
    const { metadata } = await cluster().get(`${MAPS}?limit=1`)
    return metadata.resourceVersion ?? ''
  }

  const watch = (query: string) => {
    const watched = new Watched(cluster(), `${MAPS}?${query}`)
    opened.push(watched)
    return watched
  }

  it('send all events after the requested resourceVersion, in order', async () => {
    const from = await version()
    await make('m-b')
    const watched = watch(`resourceVersion=${from}&labelSelector=ours`)
    await watched.until(1)

    await label('m-b', { x: '1' })
    await cluster().ok('DELETE', `${MAPS}/m-b`)

    expect(await watched.until(3)).toEqual(['ADDED m-b', 'MODIFIED m-b', 'DELETED m-b'])
    const versions = watched.events.map(({ object }) => Number(object.metadata.resourceVersion))
    expect(versions).toEqual([...new Set(versions)].sort((a, b) => a - b))
    expect(Number(from)).toBeLessThan(versions[0] ?? 0)
    expect(watched.events[0]?.object).toMatchObject({ apiVersion: 'v1', kind: 'ConfigMap' })
  })

  it('without a resourceVersion start with the existing objects', async () => {
    await untilCached(await make('m-b'))
    const watched = watch('labelSelector=ours')

    expect((await watched.until(2)).sort()).toEqual(['ADDED m-a', 'ADDED m-b'])
  })

  it('send ADDED when an object starts to match the selector, and DELETED when it stops', async () => {
    const watched = watch(`resourceVersion=${await version()}&labelSelector=x%3D1`)
    await label('m-a', { x: '1' })
    await label('m-a', { x: '1', y: '1' })
    await label('m-a', { x: '2' })
    await label('m-a', { x: '3' })
    await cluster().ok('DELETE', `${MAPS}/m-a`)
    await make('m-z', { x: '1' })

    expect(await watched.until(4)).toEqual(['ADDED m-a', 'MODIFIED m-a', 'DELETED m-a', 'ADDED m-z'])
    // The DELETED event contains the old labels of m-a (`x: 1`), but the resourceVersion of the change to `x: 2`.
    expect(watched.events[2]?.object.metadata.labels).toMatchObject({ x: '1', y: '1' })
    expect(Number(watched.events[2]?.object.metadata.resourceVersion)).toBeGreaterThan(
      Number(watched.events[1]?.object.metadata.resourceVersion),
    )
  })

  it('for one name send no events of other objects', async () => {
    const watched = watch(`resourceVersion=${await version()}&fieldSelector=metadata.name%3Dm-b`)
    await label('m-a', { x: '1' })
    await make('m-b')

    expect(await watched.until(1)).toEqual(['ADDED m-b'])
  })

  it('end when their timeout has passed', async () => {
    const began = performance.now()
    const watched = watch(`resourceVersion=${await version()}&timeoutSeconds=1`)

    await waitUntil(() => watched.ended !== null, { for: 'the end' })

    expect(watched.ended).toBe('by the server')
    expect(performance.now() - began).toBeGreaterThan(900)
    expect(watched.events).toEqual([])
  })

  it('send a bookmark with a newer resourceVersion before they time out', async () => {
    const from = await version()
    const query = 'labelSelector=x&timeoutSeconds=5&allowWatchBookmarks=true'
    const watched = watch(`${query}&resourceVersion=${from}`)
    // A change from before the start of the watch causes no bookmark. So wait for the start.
    await label('m-a', { x: '1' })
    await watched.until(1)
    await make('m-b')

    await waitUntil(() => watched.ended !== null, { for: 'the end' })

    const last = watched.events.at(-1)
    expect(last).toMatchObject({ type: 'BOOKMARK', object: { kind: 'ConfigMap' } })
    expect(Number(last?.object.metadata.resourceVersion)).toBeGreaterThan(Number(from))
  })

  it('send a bookmark after the existing objects, if requested', async () => {
    const query = 'sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true'
    const watched = watch(`${query}&resourceVersion=&labelSelector=ours`)

    expect((await watched.until(2))[0]).toBe('ADDED m-a')
    expect(watched.events[1]).toMatchObject({
      type: 'BOOKMARK',
      object: { metadata: { annotations: { 'k8s.io/initial-events-end': 'true' } } },
    })
  })

  describe('with special parameters', () => {
    it('send only metadata if the client requests PartialObjectMetadata', async () => {
      const accept = 'application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,application/json'
      const query = `watch=true&timeoutSeconds=1&labelSelector=ours&resourceVersion=0`

      const { text } = await cluster().callWith({ accept }, `${MAPS}?${query}`)

      expect(JSON.parse(text)).toMatchObject({
        type: 'ADDED',
        object: { kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1', metadata: { name: 'm-a' } },
      })
    })

    it('are refused with an invalid resourceVersion', async () => {
      const answer = await cluster().call('GET', `${MAPS}?watch=true&resourceVersion=x`)

      expect(answer).toMatchObject({
        status: 500,
        body: { message: expect.stringMatching(/^resourceVersion: Invalid value: "x"/) },
      })
    })
  })
})
