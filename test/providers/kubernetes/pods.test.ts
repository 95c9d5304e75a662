import { randomUUID } from 'node:crypto'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import type { KubeObject } from '../../../simulation/kube-api.ts'
import type { PodRecord } from '../../../src/core/model/pods.ts'
import type { KubernetesCluster } from '../../../src/providers/kubernetes/cluster.ts'
import { addBudget, addNode, addPod, Bed, BUDGETS, PODS, patient, portError } from '../../support/kubernetes/bed.ts'
import { permitted } from '../../support/permitted.ts'
import { answer, loseAnswer, type Verdict } from '../../support/proxy.ts'
import { waitUntil } from '../../support/wait.ts'

let bed: Bed
let cluster: KubernetesCluster

beforeAll(async () => {
  bed = await Bed.start()
  cluster = (await bed.open()).cluster
})

beforeEach(async () => {
  bed.controlPlane.controllerManager.resume()
  await bed.clean()
  await addNode(bed.admin, 'w-1')
})

afterAll(async () => {
  await bed?.stop()
})

async function thePod(name: string): Promise<PodRecord> {
  const pod = (await cluster.podsOn('w-1', patient())).find((one) => one.name === name)
  if (pod === undefined) throw new Error(`no pod ${name} on w-1`)
  return pod
}

async function stored(name: string): Promise<KubeObject> {
  return await bed.admin.ok('GET', `${PODS}/${name}`)
}

describe('reading pods', () => {
  it('gets a large list packed with gzip', async () => {
    const annotations = { 'noderoll.io/test': 'ä'.repeat(100_000) }
    await addPod(bed.admin, 'web', 'w-1')
    await bed.admin.ok('PATCH', `${PODS}/web`, { metadata: { annotations } })
    const headers: string[] = []
    const see = (message: unknown) =>
      headers.push(String((message as { response: { headers: Buffer[] } }).response.headers))
    subscribe('undici:request:headers', see)
    onTestFinished(() => void unsubscribe('undici:request:headers', see))

    expect(await thePod('web')).toMatchObject({ annotations })
    expect(headers.join()).toMatch(/content-encoding,gzip/i)
  })

  it('returns only the pods on the given node', async () => {
    // The node controller can remember an earlier w-1 as not Ready, and then marks new pods on it as not ready.
    bed.controlPlane.controllerManager.pause()
    await addNode(bed.admin, 'w-2')
    await addPod(bed.admin, 'web', 'w-1', { finalizers: ['example.org/held'] })
    await addPod(bed.admin, 'other', 'w-2')
    await bed.admin.ok('DELETE', `${PODS}/web?gracePeriodSeconds=1`)

    expect(await cluster.podsOn('w-1', patient())).toMatchObject([
      {
        namespace: 'default',
        name: 'web',
        nodeName: 'w-1',
        phase: 'Running',
        ready: true,
        terminating: true,
        finalizers: ['example.org/held'],
        labels: { app: 'web' },
      },
    ])
  })

  it('calculates the deletion age of a pod with the clock of the API server', async () => {
    await addPod(bed.admin, 'web', 'w-1')
    await bed.admin.ok('DELETE', `${PODS}/web?gracePeriodSeconds=30`)
    bed.proxy.on(
      { path: '/api/v1/pods' },
      {
        kind: 'pass',
        options: {
          change: ({ headers }) => ({
            headers: { ...headers, date: new Date(Date.now() + 3_600_000).toUTCString() },
          }),
        },
      },
    )

    const { deletionAgeSeconds } = await thePod('web')

    expect(deletionAgeSeconds).toBeGreaterThan(3_590)
    expect(deletionAgeSeconds).toBeLessThan(3_630)
  })

  it('reports whether a DaemonSet exists, and does not trust a 404 from a proxy', async () => {
    const labels = { app: 'agent' }
    await bed.admin.ok('POST', '/apis/apps/v1/namespaces/default/daemonsets', {
      metadata: { name: 'agent' },
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'i' }] } },
      },
    })

    expect(await cluster.daemonSetExists('default', 'agent', patient())).toBe(true)
    expect(await cluster.daemonSetExists('default', 'other', patient())).toBe(false)
    bed.proxy.on({ path: /daemonsets/ }, answer(404, 'default backend'))
    await expect(cluster.daemonSetExists('default', 'agent', patient())).rejects.toEqual(
      portError('unreachable', /returned 404, but this response is not from an API server/),
    )
  })

  it('returns the PodDisruptionBudgets of a namespace', async () => {
    await addPod(bed.admin, 'web', 'w-1')
    await addBudget(bed.admin, 'guard', 'web', 1)
    await bed.admin.ok('POST', BUDGETS, {
      metadata: { name: 'all' },
      spec: { minAvailable: 0, selector: {} },
    })
    await bed.admin.ok('POST', BUDGETS, { metadata: { name: 'none' }, spec: { minAvailable: 0 } })

    const budgets = await waitUntil(
      async () => {
        const found = await cluster.budgets('default', patient())
        return (
          found.every(
            ({ name, expectedPods, currentHealthy }) => name === 'none' || (expectedPods === 1 && currentHealthy === 1),
          ) && found
        )
      },
      { for: 'the budgets to be counted' },
    )

    const matchesAll = { matchLabels: {}, matchExpressions: [] }
    expect(budgets).toMatchObject([
      { namespace: 'default', name: 'all', selector: matchesAll, disruptionsAllowed: 1 },
      {
        name: 'guard',
        selector: { matchLabels: { app: 'web' }, matchExpressions: [] },
        disruptionsAllowed: 0,
        currentHealthy: 1,
        desiredHealthy: 1,
      },
      { name: 'none', selector: null, disruptionsAllowed: 0 },
    ])
  })
})

describe('evicting a pod', () => {
  it('deletes the pod with the requested grace period', async () => {
    await addPod(bed.admin, 'web', 'w-1')

    expect(await cluster.evict(permitted(await thePod('web')), 7, patient())).toEqual({ kind: 'accepted' })

    expect((await stored('web')).metadata).toMatchObject({ deletionGracePeriodSeconds: 7 })
  })

  it('succeeds again while the pod terminates and a finalizer blocks its deletion', async () => {
    await addPod(bed.admin, 'web', 'w-1', { finalizers: ['example.org/held'] })
    const pod = await thePod('web')

    expect(await cluster.evict(permitted(pod), null, patient())).toEqual({ kind: 'accepted' })
    expect(await cluster.evict(permitted(pod), null, patient())).toEqual({ kind: 'accepted' })
  })

  it('reports the pod as gone if it was deleted', async () => {
    await addPod(bed.admin, 'web', 'w-1')
    const pod = await thePod('web')
    await bed.admin.ok('DELETE', `${PODS}/web?gracePeriodSeconds=0`)

    expect(await cluster.evict(permitted(pod), null, patient())).toEqual({ kind: 'gone' })
  })

  it('B01 reports the pod as gone, and does not evict a new pod with the same name', async () => {
    await addPod(bed.admin, 'web', 'w-1')
    const pod = await thePod('web')
    await bed.admin.ok('DELETE', `${PODS}/web?gracePeriodSeconds=0`)
    await addPod(bed.admin, 'web', 'w-1')

    expect(await cluster.evict(permitted(pod), null, patient())).toEqual({ kind: 'gone' })
    expect((await stored('web')).metadata).not.toHaveProperty('deletionTimestamp')
  })

  it('B01 reports the pod as gone if the pod with its name has another UID', async () => {
    await addPod(bed.admin, 'web', 'w-1')

    const answered = cluster.evict(permitted({ ...(await thePod('web')), uid: randomUUID() }), null, patient())

    expect(await answered).toEqual({ kind: 'gone' })
  })

  it('CKS-16 is blocked by a PodDisruptionBudget, and reports the needed and healthy pods', async () => {
    await addPod(bed.admin, 'web', 'w-1')
    await addBudget(bed.admin, 'guard', 'web', 1)

    expect(await cluster.evict(permitted(await thePod('web')), null, patient())).toEqual({
      kind: 'blocked',
      budget: 'default/guard',
      why: 'budget default/guard (needs 1 healthy, has 1)',
    })
    expect((await stored('web')).metadata).not.toHaveProperty('deletionTimestamp')
  })

  it('is blocked by the same PodDisruptionBudget while the controller has not counted the evicted pod', async () => {
    await addPod(bed.admin, 'web', 'w-1')
    await addPod(bed.admin, 'web-2', 'w-1', { app: 'web' })
    await addBudget(bed.admin, 'guard', 'web', 1)
    bed.controlPlane.controllerManager.pause()
    await cluster.evict(permitted(await thePod('web-2')), null, patient())

    expect(await cluster.evict(permitted(await thePod('web')), null, patient())).toEqual({
      kind: 'blocked',
      budget: 'default/guard',
      why: 'budget default/guard (allows no eviction now)',
    })
  })

  it('must be retried later while the controller has not processed the PodDisruptionBudget', async () => {
    await addPod(bed.admin, 'web', 'w-1')
    await addBudget(bed.admin, 'guard', 'web', 0)
    bed.controlPlane.controllerManager.pause()
    await bed.admin.ok('PATCH', `${BUDGETS}/guard`, { spec: { minAvailable: 1 } })

    expect(await cluster.evict(permitted(await thePod('web')), null, patient())).toEqual({
      kind: 'later',
      afterSeconds: 10,
      why: 'The disruption budget guard is still being processed by the server',
      budget: 'default/guard',
    })
  })

  it('is refused if two PodDisruptionBudgets cover the pod', async () => {
    await addPod(bed.admin, 'web', 'w-1')
    await addBudget(bed.admin, 'guard', 'web', 0)
    await addBudget(bed.admin, 'second', 'web', 0)

    expect(await cluster.evict(permitted(await thePod('web')), null, patient())).toEqual({
      kind: 'manyBudgets',
      why: expect.stringMatching(/^This pod has more than one PodDisruptionBudget/),
    })
  })

  it('ignores PodDisruptionBudgets if the pod is pending', async () => {
    await addPod(bed.admin, 'web', 'w-1', { phase: 'Pending', ready: false })
    await addBudget(bed.admin, 'guard', 'web', 1)
    await addBudget(bed.admin, 'second', 'web', 1)

    expect(await cluster.evict(permitted(await thePod('web')), null, patient())).toEqual({ kind: 'accepted' })
  })

  it('must be retried later while the namespace terminates', async () => {
    const namespace = `going-${randomUUID()}`
    const labels = { 'noderoll.test': '1' }
    await bed.admin.ok('POST', '/api/v1/namespaces', { metadata: { name: namespace, labels } })
    await bed.admin.ok('POST', `/api/v1/namespaces/${namespace}/pods`, {
      metadata: { name: 'web' },
      spec: { nodeName: 'w-1', containers: [{ name: 'c', image: 'i' }] },
    })
    bed.controlPlane.controllerManager.pause()
    await bed.admin.ok('DELETE', `/api/v1/namespaces/${namespace}`)

    // Repeat the eviction, because the API server notices the deletion of the namespace with a delay.
    const answered = await waitUntil(
      async () => {
        const one = await cluster.evict(permitted(await thePod('web')), null, patient())
        return one.kind !== 'accepted' && one
      },
      { for: 'the API server to notice the deletion' },
    )

    expect(answered).toMatchObject({ kind: 'later', why: expect.stringMatching(/is being terminated/) })
  })

  const NOT_ALLOWED = { kind: 'Status', code: 403, reason: 'Forbidden', message: 'pods "web" is forbidden' }
  const OVERLOADED = { kind: 'Status', code: 429, reason: 'TooManyRequests', message: 'please try later' }
  const BUDGET_BEHIND = { ...NOT_ALLOWED, details: { kind: 'poddisruptionbudget', name: 'guard' } }
  const RACE = { kind: 'Status', code: 409, reason: 'Conflict', message: 'the budget has been modified' }

  it.each<[string, Verdict, object]>([
    [
      'too many requests to the API server',
      answer(429, OVERLOADED, { 'retry-after': '3' }),
      { kind: 'slowDown', afterSeconds: 3 },
    ],
    ['a 429 response from a proxy', answer(429, 'slow down'), { kind: 'slowDown', afterSeconds: 1 }],
    [
      'a webhook that moves the pod to another node itself',
      answer(429, { ...OVERLOADED, message: 'admission webhook "x" denied the request: it migrates' }),
      { kind: 'later', why: expect.stringMatching(/^admission webhook "x" denied/) },
    ],
    ['a budget with an outdated status', answer(403, BUDGET_BEHIND), { kind: 'later' }],
    ['two evictions at the same time', answer(409, RACE), { kind: 'later', why: 'the budget has been modified' }],
    [
      'a budget, with an unknown error message',
      answer(429, {
        ...OVERLOADED,
        details: { causes: [{ reason: 'DisruptionBudget', message: 'budget guard failed to sync' }] },
      }),
      { kind: 'blocked', why: 'a budget in default (budget guard failed to sync)' },
    ],
  ])('can be retried after a refusal because of %s', async (_, verdict, expected) => {
    await addPod(bed.admin, 'web', 'w-1')
    bed.proxy.on({ path: /eviction$/ }, verdict)

    expect(await cluster.evict(permitted(await thePod('web')), null, patient())).toMatchObject(expected)
  })

  it.each<[string, Verdict, object]>([
    ['a missing permission', answer(403, NOT_ALLOWED), portError('refused', /evict pod default\/web: pods "web" is/)],
    ['a 404 response from a proxy', answer(404, 'default backend'), portError('unreachable')],
    ['an internal error', answer(500, 'oops'), portError('unreachable')],
    ['a lost response', loseAnswer(), portError('unreachable')],
  ])('fails with an error because of %s', async (_, verdict, expected) => {
    await addPod(bed.admin, 'web', 'w-1')
    const pod = await thePod('web')
    bed.proxy.on({ path: /eviction$/ }, verdict)

    await expect(cluster.evict(permitted(pod), null, patient())).rejects.toEqual(expected)
  })
})
