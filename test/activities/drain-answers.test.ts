import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { addBudget, BUDGETS, PODS } from '../support/kubernetes/bed.ts'
import { answer, blackHole, type Verdict } from '../support/proxy.ts'
import { DrainBed } from '../support/rollout/drain-bed.ts'
import { waitUntil } from '../support/wait.ts'

let bed: DrainBed

beforeAll(async () => {
  bed = await DrainBed.open()
})
beforeEach(() => bed.begin())
afterEach(() => bed.end())
afterAll(() => bed?.close())

function status(code: number, message: string, details: object = {}): Record<string, unknown> {
  return { kind: 'Status', apiVersion: 'v1', status: 'Failure', code, message, details }
}

const evictionOf = (name: string) => ({ path: new RegExp(`/pods/${name}/eviction$`) })

describe('a drain that evicts pods', () => {
  it('CKS-16 ANSWER-04, ANSWER-05, ANSWER-14, API-29 retries pods that a budget blocks, and reports them with the counts of the budget', async () => {
    for (const name of ['a', 'b']) await bed.addPod(name, { labels: { app: 'held' } })
    await addBudget(bed.parts.admin, 'held', 'held', 2)

    await expect(bed.drain({ limitSeconds: 10 })).rejects.toMatchObject({
      type: 'DrainBlocked',
      message: expect.stringMatching(
        /^could not drain w-1: after 10 s .*, 2 pods are protected by budget default\/held \(needs 2 healthy, has 2\): default\/a, default\/b$/,
      ),
    })

    const asked = await bed.evictions(429)
    for (const name of ['a', 'b']) {
      // The pauses between retries increase, so the drain tries to evict each pod only a few times.
      expect(asked.filter((one) => one === name).length).toBeGreaterThanOrEqual(3)
      expect(asked.filter((one) => one === name).length).toBeLessThanOrEqual(6)
    }
  })

  it('CKS-16 API-30 evicts as many pods as the budget allows, and the next pod when the budget allows it', async () => {
    for (const name of ['a', 'b']) await bed.addPod(name, { labels: { app: 'held' } })
    await bed.addMarkedNode('w-2')
    await bed.addPod('c', { labels: { app: 'held' } }, 'w-2')
    await addBudget(bed.parts.admin, 'held', 'held', 2)
    const drain = bed.start()
    await drain.untilWaitsFor(/^pod default\/\w is protected by budget default\/held \(needs 2 healthy, has 2\)/)

    await bed.addPod('d', { labels: { app: 'held' } }, 'w-2')
    await drain.end

    expect((await bed.evictions(201)).sort()).toEqual(['a', 'b'])
  })

  it('CKS-16 API-35 names both budgets that select the same pod, and retries the eviction', async () => {
    await bed.addPod('web')
    await addBudget(bed.parts.admin, 'one', 'web', 0)
    await addBudget(bed.parts.admin, 'two', 'web', 0)
    await addBudget(bed.parts.admin, 'other', 'api', 0)
    const drain = bed.start()

    const waits = await drain.untilWaitsFor(/more than one budget/)
    await bed.parts.admin.ok('DELETE', `${BUDGETS}/two`)
    await drain.end

    expect(waits).toEqual([
      'pod default/web is protected by more than one budget (default/one, default/two), which blocks every eviction',
    ])
    expect(await bed.evictions(201)).toEqual(['web'])
  })

  it('CKS-16 API-37 waits for a budget that is not yet counted, and evicts other pods meanwhile', async () => {
    await bed.addPod('web')
    await bed.addPod('other')
    const uncounted = status(429, 'Cannot evict pod as it would violate the pod’s disruption budget.', {
      causes: [
        {
          reason: 'DisruptionBudget',
          message: 'The disruption budget b is still being processed by the server.',
        },
      ],
      retryAfterSeconds: 10,
    })
    bed.parts.proxy.on(evictionOf('web'), answer(429, uncounted, { 'retry-after': '10' }))
    const drain = bed.start()
    await bed.untilEvicted('other')

    // The first heartbeat may still list the pod `other`, so wait for a heartbeat that lists only `web`.
    await waitUntil(
      async () =>
        JSON.stringify(await drain.untilWaitsFor(/still being processed/)) ===
        JSON.stringify([
          'pod default/web is not evicted yet (The disruption budget b is still being processed by the server)',
        ]),
      { for: 'web alone to be waited for' },
    )

    expect(bed.parts.proxy.requests.filter(({ path }) => path.endsWith('/web/eviction'))).toHaveLength(1)
  })

  it('CKS-16 slows down all evictions if the API server is overloaded, and waits for its Retry-After', async () => {
    for (let n = 0; n < 12; n++) await bed.addPod(`p-${n}`)
    const overloaded = status(429, 'Too many requests, please try again later.')
    const rule = bed.parts.proxy.on({ path: /eviction$/ }, answer(429, overloaded, { 'retry-after': '2' }), {
      times: 4,
    })
    let open = 0
    let most = 0
    bed.parts.proxy.on({ path: /eviction$/ }, async () => {
      if (rule.hits.length < 4) return undefined
      open++
      most = Math.max(most, open)
      await new Promise((resolve) => setTimeout(resolve, 100))
      open--
      return undefined
    })

    expect(await bed.drain({ policy: { parallelEvictions: 4 } })).toMatchObject({ evicted: 12 })

    const [first] = await bed.requests({ subresource: 'eviction', code: 201 })
    expect((first?.time ?? 0) - (rule.hits[0]?.time ?? 0)).toBeGreaterThanOrEqual(1_990)
    // The four 429 responses arrive together, so the drain halves its parallel evictions only once, from 4 to 2.
    expect(most).toBeGreaterThanOrEqual(2)
    expect(most).toBeLessThanOrEqual(4)
    expect(bed.parts.proxy.requests.filter(({ path }) => path.endsWith('/eviction'))).toHaveLength(16)
  })

  it('CKS-16 ANSWER-07, ANSWER-12, ANSWER-15 does not retry refused evictions, evicts the other pods, and reports all errors', async () => {
    for (const name of ['a', 'b', 'c']) await bed.addPod(name)
    bed.parts.proxy.on(evictionOf('a'), answer(400, status(400, 'a is no good')))
    bed.parts.proxy.on(evictionOf('b'), answer(403, status(403, 'a webhook says no to b')))

    await expect(bed.drain()).rejects.toMatchObject({
      type: 'DrainBlocked',
      message:
        'could not drain w-1: could not evict pod default/a: a is no good (400); ' +
        'could not evict pod default/b: a webhook says no to b (403)',
    })

    expect(await bed.evictions(201)).toEqual(['c'])
    const tries = bed.parts.proxy.requests.filter(({ path }) => /\/(a|b)\/eviction$/.test(path))
    expect(tries).toHaveLength(2)
  })

  it('CKS-16 K1 fails at the first eviction if the permission is missing, and names the permission', async () => {
    for (const name of ['a', 'b']) await bed.addPod(name)
    const rules =
      'pods "a" is forbidden: User "noderoll" cannot create resource "pods/eviction" in API group "" in the namespace "default"'
    bed.parts.proxy.on({ path: /eviction$/ }, answer(403, status(403, rules)))

    await expect(bed.drain({ policy: { parallelEvictions: 1 } })).rejects.toMatchObject({
      type: 'NotAllowed',
      nonRetryable: true,
      message: `could not drain w-1: could not evict pod default/a: ${rules} (403)`,
    })

    expect(await bed.evictions()).toEqual([])
  })

  it.each<[string, Verdict]>([
    ['an internal error', answer(500, status(500, 'etcd leader changed'))],
    ['an error of a proxy', answer(502, 'bad gateway')],
  ])(
    'CKS-16 ANSWER-12 retries a pod after %s, evicts the other pods, and reports the error at its deadline',
    async (_, verdict) => {
      for (const name of ['a', 'b']) await bed.addPod(name)
      bed.parts.proxy.on(evictionOf('a'), verdict)

      await expect(bed.drain({ limitSeconds: 8 })).rejects.toMatchObject({
        type: 'DrainBlocked',
        message: expect.stringMatching(
          /after 8 s .*, pod default\/a is not evicted yet \(could not evict pod default\/a: /,
        ),
      })

      expect(await bed.evictions(201)).toEqual(['b'])
      expect(bed.parts.proxy.requests.filter(({ path }) => path.endsWith('/a/eviction')).length).toBeGreaterThanOrEqual(
        2,
      )
    },
  )

  it('CKS-16 ANSWER-10 waits for a pod in a terminating namespace, and does not retry its eviction', async () => {
    await bed.addPod('web', { graceSeconds: 30 })
    const going = status(403, 'unable to evict: namespace is being terminated', {
      causes: [{ reason: 'NamespaceTerminating', message: 'it is being terminated' }],
    })
    bed.parts.proxy.on({ path: /eviction$/ }, answer(403, going))
    const drain = bed.start()
    await drain.untilWaitsFor(/being terminated/)

    await bed.parts.admin.ok('DELETE', `${PODS}/web`)
    await drain.untilWaitsFor(/^pod default\/web is terminating/)
    await bed.endPod('web')

    expect(await drain.end).toMatchObject({ evicted: 0 })
    expect(bed.parts.proxy.requests.filter(({ path }) => path.endsWith('/eviction'))).toHaveLength(1)
  })

  it('CKS-16 retries an eviction that gets no response, and evicts other pods meanwhile', async () => {
    for (const name of ['a', 'b']) await bed.addPod(name)
    bed.parts.proxy.on(evictionOf('a'), blackHole(), { times: 1 })
    const drain = bed.start()

    await bed.untilEvicted('b')
    await drain.end

    expect(await bed.evictions(201)).toEqual(['b', 'a'])
  })
})

describe('a drain that cannot read the DaemonSet of a pod', () => {
  const controller = {
    ...{ apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'agent' },
    ...{ uid: '11111111-1111-4111-8111-111111111111', controller: true },
  }

  beforeEach(async () => {
    // Pause the controller manager. Its garbage collector would delete a pod whose owner does not exist.
    bed.parts.controlPlane.controllerManager.pause()
    await bed.addPod('agent-1', { owner: controller })
    await bed.addPod('web')
  })
  afterEach(() => bed.parts.controlPlane.controllerManager.resume())

  it.each<[string, Verdict, string, RegExp]>([
    [
      'is refused',
      answer(403, status(403, 'no')),
      'NotAllowed',
      /^could not drain w-1: could not .*agent.*: no \(403\)/,
    ],
    ['fails again and again', answer(500, status(500, 'etcd is gone')), 'DrainBlocked', /etcd is gone/],
  ])(
    'CKS-16 ANSWER-17 fails before the first eviction if the request for the DaemonSet %s',
    async (_, verdict, type, message) => {
      bed.parts.proxy.on({ path: /daemonsets/ }, verdict)

      await expect(bed.drain({ limitSeconds: 3 })).rejects.toMatchObject({
        type,
        message: expect.stringMatching(message),
      })

      expect(await bed.evictions()).toEqual([])
    },
  )

  it('CKS-16 ANSWER-17 retries the request for the DaemonSet, then evicts the pods', async () => {
    const rule = bed.parts.proxy.on({ path: /daemonsets/ }, answer(500, status(500, 'etcd is gone')), {
      times: 2,
    })

    await bed.drain({ policy: { barePods: 'evict' } })

    expect(rule.hits).toHaveLength(2)
    expect((await bed.evictions()).sort()).toEqual(['agent-1', 'web'])
  })
})

describe('a drain that waits for terminating pods', () => {
  it('B02 ANSWER-02 does not evict a pod that is already terminating', async () => {
    await bed.addPod('web', { graceSeconds: 30 })
    await bed.parts.admin.ok('DELETE', `${PODS}/web`)
    const drain = bed.start()
    await drain.untilWaitsFor(/^pod default\/web is terminating/)
    await bed.endPod('web')

    expect(await drain.end).toMatchObject({ evicted: 0 })
    expect(await bed.evictions()).toEqual([])
  })

  it('B02 WAIT-03, API-19 fails at its deadline if a pod never ends, and names the pod and its finalizer', async () => {
    await bed.addPod('web', { finalizers: ['example.com/hold'] })

    await expect(bed.drain({ limitSeconds: 5 })).rejects.toMatchObject({
      type: 'DrainBlocked',
      message:
        'could not drain w-1: after 5 s (drain.timeout or batchTimeout), pod default/web is terminating, blocked by finalizer example.com/hold',
    })

    const { status: is, metadata } = await bed.parts.admin.ok('GET', `${PODS}/web`)
    expect(is.conditions).toContainEqual(expect.objectContaining({ type: 'DisruptionTarget', status: 'True' }))
    expect(metadata.finalizers).toEqual(['example.com/hold'])
  })

  it('B01 WAIT-02, WAIT-07 ignores a new pod of the same name on another node', async () => {
    await bed.addPod('web', { graceSeconds: 30 })
    await bed.addMarkedNode('w-2')
    const drain = bed.start()
    await bed.untilEvicted('web')

    await bed.endPod('web')
    await bed.addPod('web', {}, 'w-2')
    await drain.end

    expect(await bed.evictions()).toEqual(['web'])
    expect((await bed.parts.admin.ok('GET', `${PODS}/web`)).metadata.deletionTimestamp).toBeUndefined()
  })

  it('B01 WAIT-08 evicts a new pod with the name of a deleted pod by the UID of the new pod', async () => {
    const old = await bed.addPod('web', { graceSeconds: 30 })
    // This second pod keeps the drain running while no pod named `web` exists.
    await bed.addPod('slow', { graceSeconds: 30 })
    const drain = bed.start()
    await bed.untilEvicted('web')
    await bed.untilEvicted('slow')

    await bed.endPod('web')
    const replacement = await bed.addPod('web', { graceSeconds: 30 })
    await bed.untilEvicted('web')
    await bed.endPod('web')
    await bed.endPod('slow')
    await drain.end

    const uids = (await bed.requests({ subresource: 'eviction', name: 'web' })).map(
      ({ requestBody }) => requestBody?.deleteOptions?.preconditions?.uid,
    )
    expect(uids).toEqual([old.metadata.uid, replacement.metadata.uid])
  })
})
