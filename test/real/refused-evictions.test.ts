import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest'
import { failedOf } from '../../src/api/failures.ts'
import { addBudget, BUDGETS, PODS } from '../support/kubernetes/bed.ts'
import { selfSigned } from '../support/kubernetes/certificates.ts'
import { DrainBed } from '../support/rollout/drain-bed.ts'
import { waitUntil } from '../support/wait.ts'

/** 200 means that the webhook names no code of its own. */
const CODES = [200, 400, 401, 403, 404, 409, 422, 429, 500, 503]
const DENIED = 'admission webhook "operator.example.com" denied the request: the operator moves this pod'
let bed: DrainBed

beforeAll(async () => {
  bed = await DrainBed.open()
})
beforeEach(() => bed.begin())
afterEach(() => bed.end())
afterAll(() => bed?.close())

/** Adds a pod `db-CODE` for each code, and a webhook that denies its eviction with that code. */
async function denyWith(codes: readonly number[]): Promise<void> {
  const { admin } = bed.parts
  for (const code of codes) await bed.addPod(`db-${code}`)
  const certificate = await selfSigned('operator')
  const server = createServer(certificate, async (request, response) => {
    const review = (await json(request)) as { request: { uid: string; name: string } }
    const { uid, name } = review.request
    const status = { code: Number(name.slice(3)), message: 'the operator moves this pod' }
    response.setHeader('content-type', 'application/json')
    response.end(JSON.stringify({ ...review, response: { uid, allowed: false, status } }))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close().closeAllConnections())
  const clientConfig = {
    url: `https://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    caBundle: Buffer.from(certificate.cert).toString('base64'),
  }
  const rules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods/eviction'] }]
  await admin.ok('POST', '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations', {
    metadata: { name: 'operator' },
    webhooks: [
      { name: 'operator.example.com', sideEffects: 'None', admissionReviewVersions: ['v1'], clientConfig, rules },
    ],
  })
  const probe = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: 'no-400' } }
  await waitUntil(async () => (await admin.call('POST', `${PODS}/no-400/eviction`, probe)).body.message === DENIED, {
    for: 'the webhook',
  })
}

async function stopOfDrain(): Promise<{ message: string; remedies: string[] }> {
  const { message, remedies = [] } = failedOf(await bed.drain({ limitSeconds: 3 }).catch((error) => error), 'drain')
  return { message, remedies: remedies.map(({ text }) => text) }
}

it('waits for the operator behind a webhook, whatever the code of its denial', async () => {
  await denyWith(CODES)

  const drain = bed.start()
  const waits = await drain.untilWaitsFor(new RegExp(`^${CODES.length} pods are not evicted yet`))
  for (const code of CODES) await bed.endPod(`db-${code}`)

  expect(waits).toEqual([expect.stringContaining(`(${DENIED})`)])
  expect(await drain.end).toMatchObject({ evicted: 0 })
})

it('names a webhook that never allows the eviction', async () => {
  await denyWith([403])

  expect(await stopOfDrain()).toEqual({
    message: expect.stringMatching(/after 3 s .* pod default\/db-403 is not evicted yet .*the operator moves this pod/),
    remedies: [
      expect.stringContaining('the operator behind the webhook operator.example.com'),
      expect.stringContaining('increase drain.timeout'),
    ],
  })
})

it('names a budget that Kubernetes has never been able to compute', async () => {
  const { admin } = bed.parts
  await bed.addPod('batch')
  const spec = { nodeName: 'w-2', restartPolicy: 'Never', containers: [{ name: 'main', image: 'app:1' }] }
  await bed.addMarkedNode('w-2')
  await admin.ok('POST', '/apis/batch/v1/namespaces/default/jobs', {
    metadata: { name: 'nightly' },
    spec: { template: { metadata: { labels: { app: 'batch' } }, spec } },
  })
  await waitUntil(async () => (await admin.list(PODS)).length === 2, { for: 'the pod of the Job' })
  await admin.ok('POST', BUDGETS, {
    metadata: { name: 'batch' },
    spec: { maxUnavailable: 1, selector: { matchLabels: { app: 'batch' } } },
  })
  await waitUntil(async () => JSON.stringify(await admin.list(BUDGETS)).includes('SyncFailed'), { for: 'the failure' })

  expect(await stopOfDrain()).toEqual({
    message: expect.stringMatching(
      /budget default\/batch allows no eviction, because Kubernetes cannot compute it \(jobs/,
    ),
    remedies: [expect.stringContaining('narrow the selector of budget default/batch')],
  })
})

it('advises no change of a budget whose counts are only out of date', async () => {
  const { admin, controlPlane } = bed.parts
  await bed.addPod('web')
  await addBudget(admin, 'web', 'web', 1)
  controlPlane.controllerManager.pause()
  onTestFinished(() => controlPlane.controllerManager.resume())
  await admin.ok('PATCH', `${BUDGETS}/web`, { spec: { minAvailable: 0 } })

  expect((await stopOfDrain()).remedies).toEqual([expect.stringContaining('kube-controller-manager')])
})
