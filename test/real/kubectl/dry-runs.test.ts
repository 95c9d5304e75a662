import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { expect, it, onTestFinished } from 'vitest'
import { checkText } from '../../../src/cli/output/check-text.ts'
import { checkCluster } from '../../../src/client/index.ts'
import { selfSigned } from '../../support/kubernetes/certificates.ts'
import { networkVolume } from '../../support/operators/operator.ts'
import { PODS } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf } from '../../support/rollout/jobs.ts'
import { place } from '../../support/rollout/placed-pods.ts'
import { waitUntil } from '../../support/wait.ts'

const CORE = '/api/v1/namespaces/default'
const CLASSES = '/apis/scheduling.k8s.io/v1/priorityclasses'
const RBAC = 'rbac.authorization.k8s.io'
const APPS = ['classy', 'denied', 'meshed', 'operated', 'twin', 'unsafe']

describeRollout('dry runs on a real API server', {}, (bed) => {
  /** Its server denies each request. */
  async function addWebhook(app: string, resource: string, { isTrusted = true } = {}) {
    const certificate = await selfSigned('webhook')
    const server = createServer(certificate, async (request, response) => {
      const { apiVersion, kind, request: asked } = (await json(request)) as Record<string, Record<string, string>>
      const allowed = resource !== 'pods' && !asked?.name?.startsWith(app)
      const answer = { uid: asked?.uid, allowed, status: { code: 403, message: 'ask the team' } }
      response.setHeader('content-type', 'application/json').end(JSON.stringify({ apiVersion, kind, response: answer }))
    })
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    onTestFinished(() => void server.close().closeAllConnections())
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`
    const webhook = {
      ...{ name: `${app}.example.com`, failurePolicy: 'Fail', sideEffects: 'None', admissionReviewVersions: ['v1'] },
      clientConfig: { url, caBundle: btoa((isTrusted ? certificate : await selfSigned('other')).cert) },
      ...(resource === 'pods' && { objectSelector: { matchLabels: { app } } }),
      rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: [resource] }],
    }
    const path = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations'
    await bed.kube.api.ok('POST', path, { metadata: { name: app }, webhooks: [webhook] })
  }

  async function create(path: string, name: string, object: object): Promise<void> {
    await bed.kube.api.ok('POST', path, { metadata: { name }, ...object })
    onTestFinished(async () => void (await bed.kube.api.call('DELETE', `${path}/${name}`)))
  }

  async function untilRefused(app: string, spec: object = {}): Promise<void> {
    const pod = {
      metadata: { name: 'probe', labels: { app } },
      spec: { containers: [{ name: 'a', image: 'a' }], ...spec },
    }
    await waitUntil(async () => (await bed.kube.api.call('POST', `${PODS}?dryRun=All`, pod)).status >= 400, {
      for: app,
    })
  }

  it('show check and the plan which pods admission refuses, only where the login may create pods', async () => {
    await bed.startCluster({ workers: 3 })
    const { api, audit } = bed.kube
    await api.ok('POST', CLASSES, { metadata: { name: 'gone' }, value: 1 })
    const specs: Record<string, object> = { classy: { priorityClassName: 'gone' }, unsafe: { hostPID: true } }
    for (const app of APPS) await place(bed, app, { on: ['w-1', 'w-2'], spec: specs[app] ?? {} })
    // Only its controller adds the volume that its container mounts.
    await networkVolume(api, 'data-db-0')
    const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } }
    const containers = [{ name: 'db', image: 'db', volumeMounts: [{ name: 'data', mountPath: '/data' }] }]
    const template = { metadata: { labels: { app: 'db' } }, spec: { containers, terminationGracePeriodSeconds: 0 } }
    const sets = '/apis/apps/v1/namespaces/default/statefulsets'
    const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claim }]
    await api.ok('POST', sets, {
      metadata: { name: 'db' },
      spec: { selector: { matchLabels: { app: 'db' } }, template, volumeClaimTemplates },
    })
    await waitUntil(async () => (await api.ok('GET', `${sets}/db`)).status.readyReplicas === 1, { for: 'db' })

    await api.ok('DELETE', `${CLASSES}/gone`)
    const enforce = (level: string | null) =>
      api.ok('PATCH', CORE, { metadata: { labels: { 'pod-security.kubernetes.io/enforce': level } } })
    await enforce('baseline')
    onTestFinished(async () => void (await enforce(null)))
    await addWebhook('operated', 'pods/eviction')
    await addWebhook('denied', 'pods')
    await addWebhook('meshed', 'pods', { isTrusted: false })
    await Promise.all([
      untilRefused('meshed'),
      untilRefused('unsafe', specs.unsafe),
      untilRefused('classy', specs.classy),
    ])
    // An eviction frees the quota of its pod.
    await create(`${CORE}/resourcequotas`, 'full', { spec: { hard: { pods: '13' } } })
    await api.ok('PATCH', `${CORE}/resourcequotas/full/status`, {
      status: { hard: { pods: '13' }, used: { pods: '13' } },
    })
    await untilRefused('twin')
    const before = await api.list(PODS)
    const position = await audit.mark()

    const kubeconfig = await bed.kube.kubeconfigFile()
    const [without, report] = [await checkCluster({ kubeconfig }), await checkCluster({ kubeconfig, dryRun: 'server' })]

    const found = ({ findings }: typeof report) =>
      findings.flatMap(({ code, subject, plain, noderoll }) =>
        subject.includes('/db') ? [] : `${code} ${subject.split('/')[1]} ${plain}/${noderoll}`,
      )
    expect(found(without)).toEqual([])
    expect(found(report)).toEqual([
      'evictionRefused operated maybe/maybe',
      'podNotRecreated classy yes/refuses',
      'podNotRecreated denied yes/refuses',
      'podNotRecreated meshed yes/refuses',
      'podNotRecreated unsafe yes/refuses',
    ])
    expect(report.findings.filter(({ subject }) => subject.includes('/db'))).toMatchObject([{ code: 'singleReplica' }])
    expect(checkText(report, false, [])).toContain('Dry runs: 7 new pods and 7 evictions.\n')

    await bed.startWorker()
    const spec = bed.spec({ reboot: true, pools: { worker: {} } })
    const inPlan = async () =>
      ((await planOf(bed, spec)).findings ?? [])
        .flatMap(({ code, subject, level }) =>
          /podNotRecreated|admissionUnchecked/.test(code)
            ? `${subject} ${level === 'refusal' ? 'refused' : 'warns'}`
            : [],
        )
        .sort()
    const asWorker = await checkCluster({ kubeconfig: await bed.kube.kubeconfigFile('noderoll'), dryRun: 'server' })
    expect(checkText(asWorker, false, [])).toContain('Dry runs: 0 of 7 new pods and 7 evictions. The others lacked')
    expect(await inPlan()).toEqual(['cluster warns'])
    await audit.settled()
    expect(
      await audit.since(position, { user: 'noderoll', verb: 'create', resource: 'pods', subresource: '' }),
    ).toEqual([])

    const rules = [{ apiGroups: [''], resources: ['pods'], verbs: ['create'] }]
    await create(`/apis/${RBAC}/v1/namespaces/default/roles`, 'create-pods', { rules })
    await create(`/apis/${RBAC}/v1/namespaces/default/rolebindings`, 'create-pods', {
      roleRef: { apiGroup: RBAC, kind: 'Role', name: 'create-pods' },
      subjects: [{ apiGroup: RBAC, kind: 'User', name: 'noderoll' }],
    })
    await expect
      .poll(inPlan, { timeout: 20_000 })
      .toEqual([
        'Deployment default/classy refused',
        'Deployment default/denied refused',
        'Deployment default/meshed refused',
        'Deployment default/unsafe refused',
      ])
    const uids = (pods: typeof before) => pods.map(({ metadata }) => [metadata.uid, metadata.deletionTimestamp])
    expect(uids(await api.list(PODS))).toEqual(uids(before))
  })
})
