import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import type { PodSelector } from '../../src/core/model/spec.ts'
import { NODES, PODS, patient } from '../support/kubernetes/bed.ts'
import { addBalancedService, isExcluded } from '../support/rollout/balanced-service.ts'
import { DrainBed } from '../support/rollout/drain-bed.ts'
import { waitUntil } from '../support/wait.ts'

let bed: DrainBed

beforeAll(async () => {
  bed = await DrainBed.open()
})
beforeEach(() => bed.begin())
afterEach(() => bed.end())
afterAll(() => bed?.close())

function labelled(app: string): PodSelector {
  return { namespace: null, matchLabels: { app }, matchExpressions: [] }
}

async function stillThere(): Promise<string[]> {
  return (await bed.parts.admin.list(PODS)).map(({ metadata }) => metadata.name).sort()
}

describe('the eviction order of a drain', () => {
  it('CKS-16 critical pods are evicted only after all other pods have ended', async () => {
    await bed.addPod('dns', { priorityClassName: 'system-cluster-critical' })
    await bed.addPod('web', { graceSeconds: 30 })
    await bed.addPod('api', { graceSeconds: 30 })
    const drain = bed.start()
    await bed.untilEvicted('web')
    await bed.untilEvicted('api')
    await bed.endPod('api')

    const waits = await drain.untilWaitsFor(/^pod default\/web is terminating/)
    const asked = await bed.evictions()
    await bed.endPod('web')
    const { evicted } = await drain.end

    expect(waits).toContain(
      'pod default/dns will be evicted after an earlier group of pods (by default, critical pods go last)',
    )
    expect(asked.sort()).toEqual(['api', 'web'])
    expect(await bed.evictions()).toEqual([...(await bed.evictions()).slice(0, 2), 'dns'])
    expect(evicted).toBe(3)
  })

  it('CKS-16 pods are evicted in the order of the selectors in the spec', async () => {
    for (const name of ['last', 'other', 'first']) await bed.addPod(name)

    await bed.drain({
      policy: { order: { by: 'selectors', groups: [labelled('first'), 'rest', labelled('last')] } },
    })

    expect(await bed.evictions()).toEqual(['first', 'other', 'last'])
  })
})

describe('pods that a drain skips or waits for', () => {
  it('CKS-16 a pod that matches drain.skip stays on the node, and the drain does not wait for it', async () => {
    await bed.addPod('kept')
    await bed.addPod('web')

    expect(await bed.drain({ policy: { skip: [labelled('kept')] } })).toMatchObject({ evicted: 1 })

    expect(await stillThere()).toEqual(['kept'])
  })

  it('CKS-16 ANSWER-09 a pod that matches drain.waitCompleted runs to completion before its eviction', async () => {
    await bed.addPod('job', { graceSeconds: 30 })
    await bed.addPod('dns', { priorityClassName: 'system-cluster-critical' })
    const drain = bed.start({ policy: { waitCompleted: [labelled('job')] } })
    await drain.untilWaitsFor(/^pod default\/job is still running \(drain.waitCompleted\)/)
    const asked = await bed.evictions()

    await bed.setStatus(`${PODS}/job`, { phase: 'Succeeded', ready: false })
    await drain.end

    expect(asked).toEqual([])
    expect(await bed.evictions()).toEqual(['job', 'dns'])
  })

  it('B02 WAIT-05 the drain stops waiting for a terminating pod after drain.skipWaitForDelete', async () => {
    await bed.addPod('stuck', { finalizers: ['example.com/hold'], graceSeconds: 0 })
    await bed.parts.admin.ok('DELETE', `${PODS}/stuck`)
    const drain = bed.start({ policy: { skipWaitForDeleteSeconds: 10 } })

    const waits = await drain.untilWaitsFor(/stuck/)
    const { evicted, warnings } = await drain.end

    expect(waits).toEqual(['pod default/stuck is terminating, blocked by finalizer example.com/hold'])
    expect(evicted).toBe(0)
    expect(warnings).toEqual([
      'noderoll did not wait for pod default/stuck on w-1 to terminate: terminating for longer than drain.skipWaitForDelete',
    ])
    const events = await bed.parts.admin.list('/api/v1/namespaces/default/events')
    expect(events.filter(({ reason }) => reason === 'NotWaitedFor')).toMatchObject([
      { type: 'Warning', message: warnings?.[0], involvedObject: { kind: 'Node', name: 'w-1' } },
    ])
    expect((await bed.parts.admin.ok('GET', `${PODS}/stuck`)).metadata.finalizers).toEqual(['example.com/hold'])
    expect(await bed.evictions()).toEqual([])
  })

  it('B02 the drain waits for the grace period of a pod, even if drain.skipWaitForDelete is shorter', async () => {
    await bed.addPod('slow', { graceSeconds: 300 })
    await bed.parts.admin.ok('DELETE', `${PODS}/slow`)
    const askedAt = Date.now()
    const drain = bed.start({ policy: { skipWaitForDeleteSeconds: 1 } })

    // Wait much longer than `skipWaitForDeleteSeconds` (1 s). In this time, a faulty drain would stop waiting for the
    // pod.
    const late = () => Date.now() - askedAt > 3_500
    await waitUntil(
      async () => late() && (await bed.requests({ resource: 'leases' })).some(({ time }) => time > askedAt + 3_000),
      {
        for: 'a look at the node',
      },
    )
    await drain.untilWaitsFor(/^pod default\/slow is terminating/)
    await bed.endPod('slow')

    expect(await drain.end).toMatchObject({ evicted: 0, warnings: [] })
  })

  /** Sets the Ready condition of w-1, as the kubelet or the node lifecycle controller would. */
  async function sayReady(status: string, since: number | null): Promise<void> {
    const lastTransitionTime = since === null ? null : new Date(since).toISOString().replace(/\.\d+/, '')
    await bed.parts.admin.ok('PATCH', `${NODES}/w-1/status`, {
      status: { conditions: [{ type: 'Ready', status, lastTransitionTime }] },
    })
  }

  it('B02 the drain stops waiting for terminating pods on an unreachable node after drain.unreachableWait', async () => {
    await bed.addPod('stuck', { graceSeconds: 300 })
    await bed.parts.admin.ok('DELETE', `${PODS}/stuck`)
    const drain = bed.start({ policy: { unreachableWaitSeconds: 2 } })
    await drain.untilWaitsFor(/^pod default\/stuck is terminating/)

    await sayReady('Unknown', Date.now() - 60_000)

    expect(await drain.end).toMatchObject({
      evicted: 0,
      warnings: [expect.stringContaining('and the kubelet did not report during this time')],
    })
    expect(await stillThere()).toEqual(['stuck'])
  })

  it.each([
    ['reported long ago that the node is not ready', 'False', 1_000],
    ['does not report its status, and the start of this silence is unknown', 'Unknown', null],
  ])('B02 the drain waits for the grace period of a pod if the kubelet %s', async (_, status, since) => {
    const { cluster } = await bed.parts.open({})
    await bed.addPod('db', { graceSeconds: 900 })
    await bed.parts.admin.ok('DELETE', `${PODS}/db`)
    await waitUntil(
      async () => {
        const pods = await cluster.podsOn('w-1', patient())
        return pods.some(({ deletionAgeSeconds }) => (deletionAgeSeconds ?? 0) > 3)
      },
      { for: 'a pod that terminates for 4 s', everyMs: 200 },
    )
    await sayReady(status, since)
    const drain = bed.start({ policy: { unreachableWaitSeconds: 2 } })

    await drain.untilWaitsFor(/^pod default\/db is terminating/)
    await bed.endPod('db')

    expect(await drain.end).toMatchObject({ evicted: 0, warnings: [] })
  })
})

describe('the settle time for load balancers', () => {
  it('CKS-16 starts with the label, and ends before the first eviction', async () => {
    await bed.addPod('web')
    const startedAt = Date.now()
    const drain = bed.start({
      policy: { loadBalancerSettleSeconds: 6 },
      askedSecondsAgo: 60,
      limitSeconds: 120,
    })

    await drain.untilWaitsFor(/external load balancers have 6 s to stop using w-1/)
    await drain.end

    const [first] = await bed.requests({ subresource: 'eviction' })
    expect((first?.time ?? 0) - startedAt).toBeGreaterThanOrEqual(5_990)
    expect(Date.now() - startedAt).toBeLessThan(40_000)
  })

  it('is not needed for the early label of a node that only passes requests on', async () => {
    await addBalancedService(bed.parts.admin, 'elsewhere', 'Cluster')
    await bed.addPod('web', { graceSeconds: 30 })
    bed.start()

    await bed.untilEvicted('web')

    expect(await isExcluded(bed.parts.admin, 'w-1')).toBe(true)
  })

  it('CKS-16 applies even if no pod must be evicted, because DaemonSet pods still serve traffic', async () => {
    const startedAt = Date.now()

    await bed.drain({ policy: { loadBalancerSettleSeconds: 2 }, askedSecondsAgo: 60, limitSeconds: 120 })

    expect(Date.now() - startedAt).toBeGreaterThanOrEqual(1_990)
  })
})

describe('grace period and parallel evictions', () => {
  it('CKS-16 the grace period in the spec overrides the grace period of a pod', async () => {
    await bed.addPod('web', { graceSeconds: 300 })
    const drain = bed.start({ policy: { gracePeriodSeconds: 7 } })
    await bed.untilEvicted('web')

    expect((await bed.parts.admin.ok('GET', `${PODS}/web`)).metadata).toMatchObject({
      deletionGracePeriodSeconds: 7,
    })
    await bed.endPod('web')
    await drain.end
  })

  it('CKS-16 the drain runs at most drain.parallelEvictions evictions at the same time', async () => {
    for (let n = 0; n < 8; n++) await bed.addPod(`p-${n}`)
    let open = 0
    let most = 0
    bed.parts.proxy.on({ path: /eviction$/ }, async () => {
      open++
      most = Math.max(most, open)
      await waitUntil(() => most >= 3, { for: 'as many evictions as are allowed' })
      // Keep the evictions open for 50 ms. A drain that ignores its limit of three would send a fourth eviction in this
      // time.
      await new Promise((resolve) => setTimeout(resolve, 50))
      open--
      return undefined
    })

    expect(await bed.drain({ policy: { parallelEvictions: 3 } })).toMatchObject({ evicted: 8 })

    expect(most).toBe(3)
  })
})
