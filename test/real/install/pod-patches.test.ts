import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { KubeApi, type KubeObject } from '../../../simulation/kube-api.ts'
import { detachChange, handBackChange, reattachChange } from '../../../src/core/drain/detached.ts'
import { KubernetesApi } from '../../../src/providers/kubernetes/client/api.ts'
import { kubernetesCluster } from '../../../src/providers/kubernetes/cluster.ts'
import { isInHistory, LAST_RELEASE } from '../../compatibility/releases.ts'
import { ensureHelms, Installation } from '../../support/chart/installation.ts'
import { patient, portError } from '../../support/kubernetes/bed.ts'
import { selfSigned } from '../../support/kubernetes/certificates.ts'
import { kubeconfigText } from '../../support/kubernetes/kubeconfig.ts'
import { permitted } from '../../support/permitted.ts'
import { PODS, podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { waitUntil } from '../../support/wait.ts'

const ADMISSION = '/apis/admissionregistration.k8s.io/v1'
const IMAGE = { spec: { containers: [{ name: 'main', image: 'other' }] } }
const GATED = {
  metadata: { name: 'gated', labels: { app: 'gated' }, annotations: { a: 'b' }, finalizers: ['example.com/a'] },
  spec: {
    containers: [{ name: 'main', image: 'app' }],
    initContainers: [{ name: 'init', image: 'app' }],
    schedulingGates: [{ name: 'example.com/gate' }],
    tolerations: [{ operator: 'Exists' }],
  },
}
const BARE = { metadata: { name: 'bare' }, spec: { containers: [{ name: 'main', image: 'app' }] } }
const OWNER = { apiVersion: 'v1', kind: 'Node', name: 'w-1', uid: 'u' }
/** Kubernetes itself allows each of these changes of `GATED`. */
const FORBIDDEN = [
  IMAGE,
  { spec: { initContainers: [{ name: 'init', image: 'other' }] } },
  { spec: { ...IMAGE.spec, activeDeadlineSeconds: 1 } },
  { spec: { activeDeadlineSeconds: 2 } },
  { spec: { tolerations: [{ operator: 'Exists' }, { key: 'a', operator: 'Exists' }] } },
  { spec: { schedulingGates: null } },
  { spec: { nodeSelector: { zone: 'b' } } },
  { metadata: { labels: { app: 'other' } } },
  { metadata: { labels: { 'noderoll.io/other': 'a' } } },
  { metadata: { labels: null } },
  { metadata: { annotations: { a: 'other' } } },
  { metadata: { annotations: { 'noderoll.io.example.com/a': 'b' } } },
  { metadata: { annotations: { 'argocd.argoproj.io/hook': 'Sync' } } },
  { metadata: { annotations: null } },
  { metadata: { finalizers: null } },
  { metadata: { finalizers: ['example.com/a', 'example.com/b'] } },
  { metadata: { ownerReferences: [OWNER] } },
  { metadata: { generateName: 'other-' } },
]

// The first run builds Helm.
beforeAll(ensureHelms, 1_200_000)

describeRollout("the chart's permission to patch pods", {}, (bed) => {
  async function open(): Promise<Installation> {
    await bed.startCluster({ workers: 1 })
    await bed.kube.api.ok('POST', PODS, GATED)
    return await Installation.open(bed)
  }

  /** Returns clients with a token of the workers' account. */
  async function logIn(installation: Installation) {
    const { namespace } = installation
    const token = await installation.kubectl('create', 'token', 'noderoll', '--namespace', namespace)
    const { url, ca } = bed.kube.access
    const path = join(installation.folder, 'worker.kubeconfig')
    await writeFile(path, kubeconfigText({ server: url, ca, token, user: 'worker' }))
    const client = new KubernetesApi({ kind: 'kubeconfig', path, context: null, endpoints: [], namespace })
    const [api, cluster] = [new KubeApi({ url, ca, token }), kubernetesCluster(client)]
    onTestFinished(async () => {
      api.close()
      cluster.close()
      await client.close()
    })
    return { api, cluster }
  }

  const tryPatch = (api: KubeApi, change: object, path = 'gated') =>
    api.call('PATCH', `${PODS}/${path}?dryRun=All`, change)

  /** The API server loads a policy about a second after its creation. */
  async function untilLimited(api: KubeApi): Promise<void> {
    const isLimited = async () => (await tryPatch(api, IMAGE)).text.includes('noderoll may change')
    await waitUntil(isLimited, { for: 'the policy to deny a new image', timeoutMs: 30_000 })
  }

  async function install() {
    const installation = await open()
    await installation.with('current', 4, 'install')
    const worker = await logIn(installation)
    await untilLimited(worker.api)
    const record = async (name: string) => {
      const all = { namespace: 'default', matchLabels: {}, matchExpressions: [] }
      const pod = (await worker.cluster.selectedPods(all, patient())).find((one) => one.name === name)
      if (pod === undefined) throw new Error(`pod ${name} does not exist`)
      return pod
    }
    return { installation, record, ...worker }
  }

  it('is enough to detach a pod, to hand it back, to reattach it and to stop it', async () => {
    const { cluster, record } = await install()
    const annotations = { 'argocd.argoproj.io/sync-options': 'Delete=false', a: 'b' }
    // The finalizer keeps the pod if its ReplicaSet deletes it as a surplus.
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: 'w-1', annotations, finalizers: ['example.com/a'] })
    bed.breaksOnPurpose('web', 'the test stops its pod')
    const [{ metadata }] = (await podsOf(bed.kube.api, 'web')) as [KubeObject]
    const pod = () => record(metadata.name)

    await cluster.patchPod(await pod(), 'dryRun', patient())
    await cluster.patchPod(await pod(), detachChange(await pod(), 1), patient())
    await waitUntil(async () => (await podsOf(bed.kube.api, 'web')).length === 2, { for: 'the successor' })
    await cluster.patchPod(await pod(), handBackChange(await pod()), patient())
    await cluster.patchPod(await pod(), reattachChange(await pod()), patient())
    const path = `${PODS}/${metadata.name}`
    const { metadata: back } = await bed.kube.api.ok('GET', path)
    expect([back.labels, back.annotations]).toEqual([metadata.labels, annotations])

    // A pod without labels and annotations lacks both fields.
    await bed.kube.api.ok('POST', PODS, BARE)
    for (const name of [metadata.name, 'bare']) {
      for (const mode of ['dryRun', 'now', 'now'] as const)
        await cluster.stopPod(permitted(await record(name)), mode, patient())
      expect((await bed.kube.api.ok('GET', `${PODS}/${name}`)).spec.activeDeadlineSeconds).toBe(1)
    }
  })

  it('allows no other change of a pod, and does not limit other users', async () => {
    const { api, installation } = await install()

    for (const change of FORBIDDEN) {
      const [worker, admin] = [await tryPatch(api, change), await tryPatch(bed.kube.api, change)]
      expect.soft([worker.status, admin.status], JSON.stringify(change)).toEqual([422, 200])
      expect.soft(worker.text, JSON.stringify(change)).toContain('denied request: noderoll may change')
    }
    for (const part of ['ephemeralcontainers', 'status'])
      expect((await tryPatch(api, {}, `gated/${part}`)).status, part).toBe(403)
    const policy = `${ADMISSION}/validatingadmissionpolicies/noderoll-start-first-${installation.namespace}`
    const typeCheck = async () => (await bed.kube.api.ok('GET', policy)).status?.typeChecking
    expect(await waitUntil(typeCheck, { for: 'the type check of the policy' })).toEqual({})
  })

  it('ends at the dry run if a webhook adds a label to the patch, but not if the pod has that label', async () => {
    const { cluster, record } = await install()
    await addLabelOnUpdate(bed.kube.api)
    const tryStop = async () => cluster.stopPod(await record('gated'), 'dryRun', patient())

    await expect(tryStop()).rejects.toEqual(portError('refused', /may change only the labels/))
    await bed.kube.api.ok('PATCH', `${PODS}/gated`, {})
    await expect(tryStop()).resolves.toBeUndefined()
  })

  it.for([3, 4] as const)(
    'comes with an upgrade by Helm %i, also beside an applied start-first.yaml, and ends with startFirst: false',
    async (helm, { skip }) => {
      if (!(await isInHistory(LAST_RELEASE))) skip(`the git history lacks ${LAST_RELEASE}; run git fetch --unshallow`)
      const installation = await open()
      await installation.with(LAST_RELEASE, helm, 'install')
      const file = `${await installation.folderOf(LAST_RELEASE)}/start-first.yaml`
      await installation.kubectl('apply', '-f', file)
      onTestFinished(async () => void (await installation.kubectl('delete', '-f', file)))
      const { api } = await logIn(installation)

      await installation.with('current', helm, 'upgrade')
      await untilLimited(api)
      expect((await tryPatch(api, {})).status).toBe(200)

      await installation.with('current', helm, 'upgrade', '--set', 'startFirst=false')
      await waitUntil(async () => (await tryPatch(api, {})).status === 403, { for: 'the end of the permission' })
    },
  )

  it.each([3, 4] as const)('is not granted by Helm %i if its user may not create policies', async (helm) => {
    const installation = await open()
    const name = `installer-${installation.namespace}`
    const rules = [
      { apiGroups: ['*'], resources: ['*'], verbs: ['get', 'list', 'watch'] },
      {
        apiGroups: ['', 'apps', 'policy', 'coordination.k8s.io', 'rbac.authorization.k8s.io'],
        resources: ['*'],
        verbs: ['*'],
      },
    ]
    await bed.kube.api.ok('POST', '/apis/rbac.authorization.k8s.io/v1/clusterroles', { metadata: { name }, rules })
    await installation.kubectl('create', 'clusterrolebinding', name, '--clusterrole', name, '--user', name)
    onTestFinished(async () => void (await installation.kubectl('delete', 'clusterrole,clusterrolebinding', name)))
    const upgrade = (...values: string[]) =>
      installation.with('current', helm, 'upgrade', '--install', '--kube-as-user', name, ...values)

    await expect(upgrade()).rejects.toThrow(/validatingadmissionpolic.* is forbidden/)

    expect(await installation.kubectl('get', 'clusterrolebindings', '-o', 'name')).not.toContain(
      `noderoll-start-first-${installation.namespace}`,
    )
    expect(await upgrade('--set', 'startFirst=false')).toContain('does not allow the workers to patch pods')
  })
})

/** Starts a mutating webhook that adds a label to each updated pod, until the test ends. */
async function addLabelOnUpdate(api: KubeApi): Promise<void> {
  const { cert, key } = await selfSigned('webhook')
  const patch = btoa(JSON.stringify([{ op: 'add', path: '/metadata/labels/stamped', value: 'yes' }]))
  const server = createServer({ cert, key }, async (incoming, outgoing) => {
    const { request, ...review } = (await json(incoming)) as { request: { uid: string } }
    const response = { uid: request.uid, allowed: true, patchType: 'JSONPatch', patch }
    outgoing.setHeader('content-type', 'application/json').end(JSON.stringify({ ...review, response }))
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close().closeAllConnections())
  await once(server, 'listening')
  const webhook = {
    name: 'stamp.example.com',
    clientConfig: { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, caBundle: btoa(cert) },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['UPDATE'], resources: ['pods'] }],
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
  }
  await api.ok('POST', `${ADMISSION}/mutatingwebhookconfigurations`, {
    metadata: { name: 'stamp' },
    webhooks: [webhook],
  })
  const isActive = async () => (await api.call('PATCH', `${PODS}/gated?dryRun=All`, {})).text.includes('stamped')
  await waitUntil(isActive, { for: 'the webhook' })
}
