import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { expect, it, onTestFinished } from 'vitest'
import { isReady, type PodObject } from '../../simulation/kubelets/pod-object.ts'
import { selfSigned } from '../support/kubernetes/certificates.ts'
import { outcomeOf, sayEnd } from '../support/open-change/ends.ts'
import { networkVolume } from '../support/operators/operator.ts'
import { PODS } from '../support/rollout/batch-pods.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { followPods, place } from '../support/rollout/placed-pods.ts'
import { allowStartFirst } from '../support/rollout/start-first-role.ts'
import { REBOOT } from '../support/rollout/tied-pods.ts'
import { waitUntil } from '../support/wait.ts'

const HOOKS = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations'

describeRollout('a writer beside the only pod of a webhook', {}, (bed) => {
  /** It fails closed, and answers only while a pod of `policy` serves. */
  async function addWebhook(): Promise<void> {
    const [{ api }, ready] = [bed.kube, new Set<unknown>()]
    followPods(bed, 'policy', (pod, isGone) => {
      if (!isGone && !pod.metadata.deletionTimestamp && isReady(pod as PodObject)) ready.add(pod.metadata.uid)
      else ready.delete(pod.metadata.uid)
    })
    let calls = 0
    const certificate = await selfSigned('policy')
    const server = createServer(certificate, async (request, response) => {
      const { apiVersion, kind, request: asked } = (await json(request)) as Record<string, { uid: string }>
      calls++
      if (ready.size === 0) return void response.destroy()
      response.setHeader('content-type', 'application/json')
      response.end(JSON.stringify({ apiVersion, kind, response: { uid: asked?.uid, allowed: true } }))
    })
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    onTestFinished(async () => {
      await api.call('DELETE', `${HOOKS}/policy`)
      server.close().closeAllConnections()
    })
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`
    const webhook = {
      ...{ name: 'policy.example.com', failurePolicy: 'Fail', sideEffects: 'None', admissionReviewVersions: ['v1'] },
      clientConfig: { url, caBundle: Buffer.from(certificate.cert).toString('base64') },
      // The test makes each pod Ready with a patch, which a real probe does not need.
      matchConditions: [{ name: 'noderoll', expression: 'request.dryRun || request.userInfo.username == "noderoll"' }],
      rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE', 'UPDATE'], resources: ['pods'] }],
    }
    await api.ok('POST', HOOKS, { metadata: { name: 'policy' }, webhooks: [webhook] })
    const probe = { metadata: { name: 'probe' }, spec: { containers: [{ name: 'main', image: 'app' }] } }
    await waitUntil(async () => (await api.call('POST', `${PODS}?dryRun=All`, probe)) && calls > 0, {
      for: 'the webhook',
    })
  }

  it.each([
    ['with plain evictions', false],
    ['if the writer stops first', true],
  ])('reboots the only worker node %s', async (_, mayPatch) => {
    await bed.startCluster({ workers: 1 })
    if (mayPatch) await allowStartFirst(bed)
    const volumes = await networkVolume(bed.kube.api, 'db', 'ReadWriteOnce')
    await place(bed, 'db', { on: ['w-1'], startMs: 0, spec: { volumes, terminationGracePeriodSeconds: 2 } })
    for (const app of ['policy', 'web']) await place(bed, app, { on: ['w-1'], startMs: 0 })
    await addWebhook()
    await bed.startWorker()

    const end = await bed.roll({
      ...REBOOT,
      nodes: ['w-1'],
      drain: { timeout: '30s' },
      acceptDataLoss: { workloads: mayPatch ? [] : ['default/db'] },
    })

    expect(outcomeOf(end), sayEnd(end)).toBe('done')
  })
})
