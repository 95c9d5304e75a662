import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { expect, it, onTestFinished } from 'vitest'
import { isReady, type PodObject } from '../../simulation/kubelets/pod-object.ts'
import { useNewImage } from '../support/azure/new-image.ts'
import { ScaleSetBed } from '../support/azure/scale-set-bed.ts'
import { selfSigned } from '../support/kubernetes/certificates.ts'
import { addBudget, PODS, runWorkload } from '../support/rollout/batch-pods.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { fewestAvailable, followPods, place } from '../support/rollout/placed-pods.ts'
import { serving } from '../support/rollout/workloads.ts'
import { waitUntil } from '../support/wait.ts'

const PATIENT = {
  drain: { timeout: '90s' },
  preflight: { timeout: '90s' },
  verify: { timeout: '90s', settle: 0 },
  batchTimeout: '6m',
}

describeRollout('a webhook that fails closed', {}, (bed) => {
  const azure = new ScaleSetBed(bed)

  /** A webhook that fails closed. It answers only while a pod of the app `policy` is Ready, and exempts that app. */
  async function requireWebhook() {
    const ready = new Set<string>()
    const calls = { answered: 0, failed: 0 }
    followPods(bed, 'policy', (pod, isGone) => {
      if (!isGone && !pod.metadata.deletionTimestamp && isReady(pod as PodObject)) ready.add(pod.metadata.uid)
      else ready.delete(pod.metadata.uid)
    })
    const certificate = await selfSigned('policy')
    const server = createServer(certificate, async (request, response) => {
      const { apiVersion, kind, request: asked } = (await json(request)) as Record<string, { uid: string }>
      calls[ready.size > 0 ? 'answered' : 'failed']++
      if (ready.size === 0) return void response.destroy()
      response.setHeader('content-type', 'application/json')
      response.end(JSON.stringify({ apiVersion, kind, response: { uid: asked?.uid, allowed: true } }))
    })
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    onTestFinished(() => void server.close().closeAllConnections())
    const core = { apiGroups: [''], apiVersions: ['v1'] }
    await bed.kube.api.ok('POST', '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations', {
      metadata: { name: 'policy' },
      webhooks: [
        {
          ...{ name: 'policy.example.com', failurePolicy: 'Fail', sideEffects: 'None' },
          admissionReviewVersions: ['v1'],
          clientConfig: {
            url: `https://127.0.0.1:${(server.address() as AddressInfo).port}/`,
            caBundle: Buffer.from(certificate.cert).toString('base64'),
          },
          objectSelector: { matchExpressions: [{ key: 'app', operator: 'NotIn', values: ['policy'] }] },
          rules: [
            { ...core, operations: ['CREATE'], resources: ['pods', 'pods/eviction'] },
            { ...core, operations: ['UPDATE'], resources: ['nodes'] },
          ],
        },
      ],
    })
    const probe = { metadata: { name: 'probe' }, spec: { containers: [{ name: 'main', image: 'app' }] } }
    await waitUntil(async () => (await bed.kube.api.call('POST', `${PODS}?dryRun=All`, probe)) && calls.answered > 0, {
      for: 'the webhook',
    })
    return calls
  }

  it('does not stop the replacement of the node that runs its only pod', async () => {
    await azure.startScaleSets({ workers: { capacity: 2 } })
    const { api } = bed.kube
    await runWorkload(api, 'DaemonSet', 'network', { on: {}, replicas: 2, priorityClass: 'system-node-critical' })
    await place(bed, 'policy', { on: azure.nodeNames().slice(0, 1), startMs: 8_000 })
    await place(bed, 'web', { on: [...azure.nodeNames(), ...azure.nodeNames()], startMs: 0 })
    await addBudget(api, 'web', 3, 4)
    const calls = await requireWebhook()
    const fewest = await fewestAvailable(bed, 'web')
    useNewImage(azure)
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: {} }, ...PATIENT })

    expect(end, JSON.stringify(end)).toMatchObject({ kind: 'completed', result: { done: { count: 2 } } })
    expect({ wasDown: calls.failed > 0, fewestWeb: fewest() }).toEqual({ wasDown: true, fewestWeb: 3 })
    expect(await serving(api, 'web')).toHaveLength(4)
    expect(await serving(api, 'network')).toHaveLength(2)
  })
})
