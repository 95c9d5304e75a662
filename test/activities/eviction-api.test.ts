import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import type { KubeAnswer } from '../../simulation/kube-api.ts'
import { addBudget, BUDGETS, PODS } from '../support/kubernetes/bed.ts'
import { DrainBed } from '../support/rollout/drain-bed.ts'
import { waitUntil } from '../support/wait.ts'

// The drain depends on how the API server handles evictions, so these tests check the API server. Only the last test
// runs noderoll. The titles contain the ids from test/fixtures/drain-verdicts.json.

let bed: DrainBed

beforeAll(async () => {
  bed = await DrainBed.open()
})
beforeEach(() => bed.begin())
afterEach(async () => {
  bed.parts.controlPlane.controllerManager.resume()
  await bed.end()
})
afterAll(() => bed?.close())

interface Evicting {
  readonly preconditions?: object
  readonly dryRun?: 'body' | 'query'
  readonly urlName?: string
}

async function evict(name: string, { preconditions, dryRun, urlName = name }: Evicting = {}): Promise<KubeAnswer> {
  const query = dryRun === 'query' ? '?dryRun=All' : ''
  const options = { ...(preconditions && { preconditions }), ...(dryRun === 'body' && { dryRun: ['All'] }) }
  return await bed.parts.admin.call('POST', `${PODS}/${urlName}/eviction${query}`, {
    apiVersion: 'policy/v1',
    kind: 'Eviction',
    metadata: { name, namespace: 'default' },
    ...(Object.keys(options).length > 0 && { deleteOptions: options }),
  })
}

interface Budget {
  readonly disruptionsAllowed: number
  readonly currentHealthy?: number
  readonly desiredHealthy?: number
  readonly policy?: string
  readonly isBehind?: boolean
}

/** Adds a disruption budget for `web` with this status. Pauses the controller that would change the status. */
async function addCounted(budget: Budget, name = 'guard'): Promise<void> {
  const { admin, controlPlane } = bed.parts
  controlPlane.controllerManager.pause()
  await admin.ok('POST', BUDGETS, {
    metadata: { name },
    spec: {
      minAvailable: 1,
      selector: { matchLabels: { app: 'web' } },
      ...(budget.policy && { unhealthyPodEvictionPolicy: budget.policy }),
    },
  })
  const { disruptionsAllowed, currentHealthy = 1, desiredHealthy = 1 } = budget
  await admin.ok('PATCH', `${BUDGETS}/${name}/status`, {
    status: {
      observedGeneration: budget.isBehind ? 0 : 1,
      disruptionsAllowed,
      currentHealthy,
      desiredHealthy,
      expectedPods: 2,
    },
  })
}

async function allowed(name = 'guard'): Promise<number> {
  return (await bed.parts.admin.ok('GET', `${BUDGETS}/${name}`)).status.disruptionsAllowed
}

describe('a PodDisruptionBudget', () => {
  it.each<[string, string, boolean, Budget, number]>([
    ['API-02 is ignored for a pending pod', 'Pending', false, { disruptionsAllowed: 0 }, 201],
    ['API-04 is ignored for a failed pod', 'Failed', false, { disruptionsAllowed: 0 }, 201],
    [
      'API-05 allows the eviction of a healthy pod if it allows one disruption',
      'Running',
      true,
      { disruptionsAllowed: 1 },
      201,
    ],
    [
      'API-09 blocks the eviction of a healthy pod if it allows no disruption',
      'Running',
      true,
      { disruptionsAllowed: 0, currentHealthy: 2, desiredHealthy: 2 },
      429,
    ],
    [
      'API-10 allows the eviction of an unhealthy pod if enough pods are healthy',
      'Running',
      false,
      { disruptionsAllowed: 0, currentHealthy: 2, desiredHealthy: 2 },
      201,
    ],
    [
      'API-39 blocks the eviction of an unhealthy pod if too few pods are healthy',
      'Running',
      false,
      { disruptionsAllowed: 0, currentHealthy: 1, desiredHealthy: 2 },
      429,
    ],
    [
      'API-40 allows the eviction of an unhealthy pod with AlwaysAllow, even if too few pods are healthy',
      'Running',
      false,
      { disruptionsAllowed: 0, currentHealthy: 1, desiredHealthy: 2, policy: 'AlwaysAllow' },
      201,
    ],
    [
      'API-37 blocks all evictions until the controller has counted its pods',
      'Running',
      true,
      { disruptionsAllowed: 5, isBehind: true },
      429,
    ],
  ])('%s', async (title, phase, ready, budget, status) => {
    await bed.addPod('web', { phase, ready })
    await addCounted(budget)

    const answer = await evict('web')

    expect(answer.status).toBe(status)
    // Only the eviction in the test API-05 reduces `disruptionsAllowed`.
    expect(await allowed()).toBe(title.startsWith('API-05') ? 0 : budget.disruptionsAllowed)
    expect(answer.headers['retry-after']).toBe(title.startsWith('API-37') ? '10' : undefined)
  })

  it('API-12 blocks the eviction of a pod that has started to run', async () => {
    await bed.addPod('web', { phase: 'Pending', ready: false })
    await addCounted({ disruptionsAllowed: 0 })

    await bed.setStatus(`${PODS}/web`, { phase: 'Running', ready: true })

    expect((await evict('web')).status).toBe(429)
  })

  it('API-35 refuses a pod that a second budget also selects, and uses up no disruption', async () => {
    await bed.addPod('web')
    await addCounted({ disruptionsAllowed: 1 }, 'one')
    await addCounted({ disruptionsAllowed: 1 }, 'two')

    const { status, body } = await evict('web')

    expect([status, body.reason]).toEqual([500, undefined])
    expect(body.message).toMatch(/more than one PodDisruptionBudget/)
    expect([await allowed('one'), await allowed('two')]).toEqual([1, 1])
  })

  it.each<[string, number, number]>([
    ['API-29 for two pods with minAvailable 2', 2, 429],
    ['API-30 for three pods with minAvailable 2', 3, 201],
  ])('%s allows an eviction only if enough healthy pods remain', async (_, pods, status) => {
    for (let n = 0; n < pods; n++) await bed.addPod(`web-${n}`, { labels: { app: 'web' } })
    await addBudget(bed.parts.admin, 'guard', 'web', 2)

    expect((await evict('web-0')).status).toBe(status)
  })

  it.each<[string, object]>([
    ['API-32 with minAvailable 90%', { minAvailable: '90%' }],
    ['API-34 with maxUnavailable 1', { maxUnavailable: 1 }],
  ])('%s blocks evictions while part of the workload is pending', async (_, wanted) => {
    const labels = { app: 'web' }
    await bed.parts.admin.ok('POST', '/apis/apps/v1/namespaces/default/replicasets', {
      metadata: { name: 'web' },
      spec: {
        replicas: 10,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'i' }] } },
      },
    })
    const pods = await waitUntil(
      async () => {
        const made = await bed.parts.admin.list(PODS)
        return made.length === 10 && made
      },
      { for: 'ten pods' },
    )
    // Let only seven of the ten pods run. A disruption budget does not count pending pods as healthy.
    const running = pods.slice(0, 7).map(({ metadata }) => metadata.name)
    for (const name of running) {
      await bed.parts.admin.ok('POST', `${PODS}/${name}/binding`, {
        metadata: { name },
        target: { kind: 'Node', name: 'w-1' },
      })
      await bed.setStatus(`${PODS}/${name}`, {})
    }
    await bed.parts.admin.ok('POST', BUDGETS, {
      metadata: { name: 'guard' },
      spec: { ...wanted, selector: { matchLabels: labels } },
    })
    await waitUntil(
      async () => {
        const { status } = await bed.parts.admin.ok('GET', `${BUDGETS}/guard`)
        if (status?.currentHealthy !== 7) throw new Error(JSON.stringify(status))
        return true
      },
      // This time limit is long, because the disruption controller may find the ReplicaSet only after several slow
      // retries.
      { for: 'the count of the budget', timeoutMs: 90_000 },
    )

    expect((await evict(running[0] ?? '')).status).toBe(429)
  })

  it.each([
    ['API-22 with the policy IfHealthyBudget and', 'IfHealthyBudget', true],
    ['API-24 with the policy AlwaysAllow and', 'AlwaysAllow', false],
  ])('%s minAvailable 0 allows the first eviction request', async (_, policy, ready) => {
    await bed.addPod('web', { ready })
    await bed.parts.admin.ok('POST', BUDGETS, {
      metadata: { name: 'guard' },
      spec: {
        minAvailable: 0,
        selector: { matchLabels: { app: 'web' } },
        unhealthyPodEvictionPolicy: policy,
      },
    })
    await waitUntil(
      async () => (await bed.parts.admin.ok('GET', `${BUDGETS}/guard`)).status?.observedGeneration === 1,
      { for: 'the count of the budget' },
    )

    expect((await evict('web')).status).toBe(201)
  })
})

describe('an eviction', () => {
  it('API-07 is refused if the URL names another pod', async () => {
    await bed.addPod('web')

    expect((await evict('web', { urlName: 'other' })).status).toBe(400)
  })

  it('API-44 gets status 404 if the pod does not exist', async () => {
    expect((await evict('nobody')).status).toBe(404)
  })

  it.each<[string, boolean, number]>([
    ['API-25 is accepted if the UID and resourceVersion in the request are correct', true, 201],
    ['API-14, API-27 is refused if the resourceVersion in the request is outdated', false, 409],
  ])('%s', async (_, isRight, status) => {
    const { metadata } = await bed.addPod('web', { phase: 'Pending', ready: false })
    const { uid } = metadata
    const resourceVersion = isRight ? metadata.resourceVersion : '1'

    expect((await evict('web', { preconditions: { uid, resourceVersion } })).status).toBe(status)
  })

  it.each(['body', 'query'] as const)(
    'API-15, API-20 as a dry run (requested in the %s) is accepted, and does not change the pod',
    async (dryRun) => {
      await bed.addPod('web', { finalizers: ['example.com/hold'] })

      expect((await evict('web', { dryRun })).status).toBe(201)

      const { metadata, status } = await bed.parts.admin.ok('GET', `${PODS}/web`)
      expect(metadata.deletionTimestamp).toBeUndefined()
      expect(status.conditions.map(({ type }: { type: string }) => type)).not.toContain('DisruptionTarget')
    },
  )

  it('API-42 as a dry run is refused if the budget allows no disruption', async () => {
    await bed.addPod('web')
    await addCounted({ disruptionsAllowed: 0 })

    expect((await evict('web', { dryRun: 'body' })).status).toBe(429)
  })

  it('CKS-16 API-17 succeeds for each of 10 parallel pods if their budget allows all of them', async () => {
    for (let n = 0; n < 10; n++) await bed.addPod(`web-${n}`, { labels: { app: 'web' } })
    await addBudget(bed.parts.admin, 'guard', 'web', 0)

    expect(await bed.drain({ policy: { parallelEvictions: 10 } })).toMatchObject({ evicted: 10 })

    expect(await bed.evictions(409)).toEqual([])
    expect(await bed.evictions(201)).toHaveLength(10)
  })
})
