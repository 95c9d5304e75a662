import { MockActivityEnvironment } from '@temporalio/testing'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { noteEmpty } from '../../src/activities/strategies/drain/note-empty.ts'
import { MARK_KEYS } from '../../src/core/marks/marks.ts'
import { createWorld } from '../../src/worker/world.ts'
import { DRAIN_POLICY } from '../support/builders.ts'
import { NODES } from '../support/kubernetes/bed.ts'
import { TEST_ACCESS } from '../support/rollout/access.ts'
import { DrainBed, EXECUTIONS } from '../support/rollout/drain-bed.ts'
import { waitUntil } from '../support/wait.ts'

let bed: DrainBed

beforeAll(async () => {
  bed = await DrainBed.open()
})
beforeEach(() => bed.begin())
afterEach(() => bed.end())
afterAll(() => bed?.close())

describe('a drain that watches its node', () => {
  it('CKS-16 KUBECTL-16 leaves a node without pods cordoned, and sends no patch or eviction', async () => {
    expect(await bed.drain()).toMatchObject({ evicted: 0 })

    expect((await bed.parts.admin.ok('GET', `${NODES}/w-1`)).spec.unschedulable).toBe(true)
    expect(await bed.requests({ verb: 'patch' })).toEqual([])
    expect(await bed.evictions()).toEqual([])
  })

  it('CKS-24 finds its own mark on an emptied node when the step is repeated', async () => {
    await bed.drain()
    const input = { ...(await bed.job('w-1')), spec: { drain: DRAIN_POLICY } }
    const step = noteEmpty(createWorld(EXECUTIONS, TEST_ACCESS))
    const note = () => new MockActivityEnvironment().run(step, input as never, { seconds: 60 })

    await note()
    const patches = await bed.requests({ verb: 'patch' })

    expect(await note()).toEqual({})
    expect(await bed.requests({ verb: 'patch' })).toEqual(patches)
  })

  it('CKS-16 CORDON-03 does not write to a node that is already cordoned', async () => {
    for (let n = 0; n < 5; n++) await bed.addPod(`p-${n}`)

    await bed.drain()

    expect(await bed.requests({ verb: 'patch' })).toEqual([])
  })

  it('CKS-16 CORDON-05 writes only Events if the node no longer exists, and fails', async () => {
    const drain = bed.start({ node: 'w-1' })
    await drain.end
    await bed.parts.admin.ok('DELETE', `${NODES}/w-1`)
    const again = bed.startFor(drain)

    await expect(again.end).rejects.toMatchObject({ type: 'NodeChanged' })

    const writes = (await bed.requests()).filter(({ verb }) => !['get', 'list', 'watch'].includes(verb))
    expect(writes.filter(({ resource }) => resource !== 'events')).toEqual([])
  })

  it('CKS-24 evicts nothing while activities from before a workflow reset may run, also after its worker died', async () => {
    await bed.addPod('web')
    const { metadata } = await bed.parts.admin.ok('GET', `${NODES}/w-1`)
    const mark = { ...JSON.parse(metadata.annotations?.[MARK_KEYS.attempt] ?? ''), run: 'the-earlier-run' }
    const annotations = { [MARK_KEYS.attempt]: JSON.stringify(mark) }
    await bed.parts.admin.ok('PATCH', `${NODES}/w-1`, { metadata: { annotations } })
    const first = bed.start()
    await first.untilWaitsFor(/the workflow was reset/)

    first.cancel()
    await expect(first.end).rejects.toThrow()
    const second = bed.startFor(first)
    await second.untilWaitsFor(/the workflow was reset/)

    expect(await bed.evictions()).toEqual([])
  })

  it('B03 cordons the node again if it was uncordoned, and evicts the pods that were added meanwhile', async () => {
    await bed.addPod('slow', { graceSeconds: 30 })
    const drain = bed.start()
    await bed.untilEvicted('slow')

    await bed.parts.admin.ok('PATCH', `${NODES}/w-1`, { spec: { unschedulable: false } })
    await bed.addPod('newcomer', { graceSeconds: 30 })
    await bed.untilEvicted('newcomer')
    await waitUntil(async () => (await bed.parts.admin.ok('GET', `${NODES}/w-1`)).spec.unschedulable, {
      for: 'the cordon to be back',
    })
    await bed.endPod('newcomer')
    await bed.endPod('slow')
    await drain.end

    const [cordon] = await bed.requests({ verb: 'patch' })
    expect(cordon?.requestBody.spec).toEqual({ unschedulable: true })
    expect(await bed.evictions()).toEqual(['slow', 'newcomer'])
  })

  it.each([
    ['the Lease', 'lease'],
    ['its annotation on the node', 'mark'],
  ])('CKS-24 fails when it has lost %s', async (_, what) => {
    await bed.addPod('slow', { graceSeconds: 30 })
    const drain = bed.start()
    await bed.untilEvicted('slow')

    if (what === 'lease') await bed.loseLease()
    else await bed.loseMark('w-1')

    await expect(drain.end).rejects.toMatchObject({ type: what === 'lease' ? 'LeaseLost' : 'NodeChanged' })
  })

  it('B35 continues after an outage of the API server that interrupted its watch', async () => {
    await bed.addPod('a', { graceSeconds: 30 })
    await bed.addPod('b', { graceSeconds: 30 })
    const drain = bed.start()
    await bed.untilEvicted('a')
    await bed.untilEvicted('b')

    await bed.parts.proxy.down()
    await bed.endPod('a')
    await bed.parts.proxy.up()
    await drain.untilWaitsFor(/^pod default\/b is terminating/)
    await bed.endPod('b')

    await drain.end
    // Ignore duplicates: the drain repeats an eviction if the connection breaks before the response arrives.
    expect([...new Set(await bed.evictions())].sort()).toEqual(['a', 'b'])
  })
})

describe('the requests of a drain', () => {
  it('CKS-16 are one eviction for each pod and at most 13 other requests, besides its Events', async () => {
    for (let n = 0; n < 30; n++) await bed.addPod(`p-${n}`)

    await bed.drain()

    const requests = (await bed.requests()).filter(({ resource }) => resource !== 'events')
    expect(requests.filter(({ subresource }) => subresource === 'eviction')).toHaveLength(30)
    expect(requests.filter(({ resource, verb }) => resource === 'pods' && verb === 'list')).toHaveLength(1)
    expect(requests.length).toBeLessThanOrEqual(30 + 13)
  })
})
