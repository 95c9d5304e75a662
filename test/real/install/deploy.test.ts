import { chmod, mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { parse, parseAllDocuments } from 'yaml'
import packageJson from '../../../package.json' with { type: 'json' }
import { run } from '../../../scripts/cache.mjs'
import { ensureHelm, renderedWorker } from '../../../scripts/programs/helm.mjs'
import { buildImage, type Image } from '../../../scripts/programs/image.mjs'
import { EMPTY_RECORD } from '../../../src/core/model/record.ts'
import { KubernetesApi } from '../../../src/providers/kubernetes/client/api.ts'
import { kubernetesRecords } from '../../../src/providers/kubernetes/records/records.ts'
import { patient } from '../../support/kubernetes/bed.ts'
import { deleteRecords } from '../../support/kubernetes/clean.ts'
import { RolloutBed } from '../../support/rollout/rollout-bed.ts'
import { freePort } from '../../support/run/ports.ts'
import { waitUntil } from '../../support/wait.ts'
import { containerOf, startContainer } from './container.ts'

const DEPLOY = fileURLToPath(new URL('../../../deploy', import.meta.url))
const CONFIG_MAP = '/api/v1/namespaces/kube-system/configmaps/noderoll'
const LEASE = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/noderoll'
const DEPLOYMENT = '/apis/apps/v1/namespaces/noderoll/deployments/noderoll'

const { version } = packageJson
let image: Image
let bed: RolloutBed
let folder: string
let kubeconfig: string
let helmPath: string

const helm = (...args: string[]) =>
  run(helmPath, args, { env: { ...process.env, HOME: folder, KUBECONFIG: kubeconfig } })
const kubectl = (...args: string[]) => run(bed.kube.kubectl, ['--kubeconfig', kubeconfig, ...args])

// This setup has a long time limit, because the first run builds Helm and the container image.
beforeAll(async () => {
  helmPath = await ensureHelm()
  image = await buildImage()
  bed = await RolloutBed.open()
  kubeconfig = await bed.kube.kubeconfigFile()
  folder = await mkdtemp(join(tmpdir(), 'noderoll-deploy-'))
  await chmod(folder, 0o755)
}, 1_800_000)
afterAll(async () => {
  await bed?.clean()
  await bed?.close()
  await image?.remove()
  await rm(folder, { recursive: true, force: true })
})

/** Returns noderoll's stored data, which an upgrade must not change. */
async function written() {
  const { data } = await bed.kube.api.ok('GET', CONFIG_MAP)
  return [data, (await bed.kube.api.ok('GET', LEASE)).spec]
}

async function ready(port: number): Promise<void> {
  await waitUntil(async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).status === 200, {
    for: 'the worker to be ready',
  })
}

it('the image runs a worker as a non-root user, on a read-only file system, with a health check', async () => {
  const port = await freePort()
  const env = { TEMPORAL_ADDRESS: bed.address, NODEROLL_HEALTH_PORT: `${port}` }
  const worker = startContainer(image, { env })
  await ready(port)

  const [kind, ...check] = image.config.Healthcheck.Test
  const healthy = await startContainer(image, { command: check, env }).ended
  const touched = await startContainer(image, { command: ['sh', '-c', 'echo > /app/new'] }).ended
  worker.signal('SIGTERM')
  const { code, stderr } = await worker.ended
  const unhealthy = await startContainer(image, { command: check, env }).ended

  expect([kind, healthy.code, unhealthy.code]).toEqual(['CMD', 0, 1])
  expect(touched.stderr).toContain('Read-only file system')
  expect(image.config.User).toBe('65532:65532')
  expect(code, stderr).toBe(0)
})

it.each(['LICENSE', 'node_modules/zod/LICENSE'])('the image has %s', async (path) => {
  expect(await readFile(join(image.root, 'app', path), 'utf8')).toBe(await readFile(path, 'utf8'))
})

it('the image has an OpenSSH client that starts for its user', async () => {
  const ssh = await startContainer(image, { command: ['ssh', '-F', '/dev/null', '-G', 'w-1'] }).ended

  expect(ssh).toMatchObject({ code: 0, stdout: expect.stringContaining('user noderoll') })
})

it('the image has the driver for Proxmox', async () => {
  const target = ['--target', `https://127.0.0.1:${await freePort()}`]
  const command = ['noderoll', 'rehearse', 'proxmox', ...target, '--id', '101', '--offering', '4cpu-4gib']

  expect((await startContainer(image, { command }).ended).stdout).toContain('the program proxmox reports')
})

it('the version is the same in the package, the chart and the kustomization', async () => {
  const chart = parse(await readFile(join(DEPLOY, 'Chart.yaml'), 'utf8'))
  const { images } = parse(await readFile(join(DEPLOY, 'kustomization.yaml'), 'utf8'))

  expect([chart.version, chart.appVersion, images[0].newTag]).toEqual([version, version, version])
})

it('deploy/worker.yaml equals the output of the chart; if not, run: node scripts/programs/helm.mjs --write', async () => {
  await helm('lint', '--strict', DEPLOY)
  expect(await readFile(join(DEPLOY, 'worker.yaml'), 'utf8')).toBe(await renderedWorker())
})

it('the chart refuses an unknown value', async () => {
  await expect(helm('template', DEPLOY, '--set', 'replica=3')).rejects.toThrow(/replica/)
})

it('the chart turns the keys of a Secret into environment variables of the worker', async () => {
  const rendered = await helm(
    'template',
    DEPLOY,
    '--set',
    'envSecrets={cloudstack}',
    '--show-only',
    'templates/worker.yaml',
  )
  const [deployment] = parseAllDocuments(rendered)
    .map((one) => one.toJS())
    .filter(({ kind }) => kind === 'Deployment')

  expect(deployment.spec.template.spec.containers[0].envFrom).toEqual([{ secretRef: { name: 'cloudstack' } }])
})

it('a second kubectl apply -k does not change the state and the cluster lock that noderoll has stored', async () => {
  await deleteRecords(bed.kube.api)
  await kubectl('apply', '-k', DEPLOY)
  const access = { context: null, endpoints: [], namespace: 'kube-system' }
  const api = new KubernetesApi({ kind: 'kubeconfig', path: kubeconfig, ...access })
  const records = kubernetesRecords(api, access.namespace)
  const record = await records.read(patient())
  const lease = await records.lease(patient())
  await records.write({ ...EMPTY_RECORD, state: 'Running' }, record.version, patient())
  await records.writeLease({ holder: 'a rollout', since: '2026-01-02T03:04:05.678Z' }, lease.version, patient())
  const before = await written()

  await kubectl('apply', '-k', DEPLOY)

  expect(before).toEqual([
    expect.objectContaining({ state: 'Running' }),
    expect.objectContaining({ holderIdentity: 'a rollout' }),
  ])
  expect(await written()).toEqual(before)
  await kubectl('delete', '-k', DEPLOY, '--wait=false')
})

it('the chart installs a worker that can roll its cluster, and an upgrade or uninstall keeps the stored state', async () => {
  await bed.startCluster({ workers: 2 })
  await waitUntil(async () => (await bed.kube.api.call('GET', '/api/v1/namespaces/noderoll')).status === 404, {
    for: 'the end of the namespace',
  })
  const { url } = bed.cluster.access
  // This test has no kubelet, so it runs the worker itself. No node matches the node selector, so the chart's pods stay
  // pending.
  bed.breaksOnPurpose('noderoll', 'the Deployment of the kustomization had the same name, and Ready pods')
  const given = ['--namespace', 'noderoll', '--set', `nodeSelector.none=fits,temporal.address=${bed.address}`]
  const values = [...given, '--set', `temporal.namespace=${bed.namespace},access.urls={${url}}`]
  await helm('install', 'noderoll', DEPLOY, '--create-namespace', ...values)
  const port = await freePort()
  const deployment = await bed.kube.api.ok('GET', DEPLOYMENT)
  const container = await containerOf(image, deployment, bed.kube, folder)
  const ports = {
    NODEROLL_HEALTH_PORT: `${port}`,
    NODEROLL_METRICS_ADDRESS: `127.0.0.1:${await freePort()}`,
  }
  const worker = startContainer(image, { ...container, env: { ...container.env, ...ports } })
  await ready(port)

  const spec = bed.spec({ kubernetes: { inCluster: true }, pools: { worker: { offering: 'large' } } })
  const rollout = await bed.client.workflow.start('clusterRollout', {
    taskQueue: 'noderoll',
    workflowId: 'installed',
    args: [spec],
  })
  const end = await bed.endOf(rollout)
  const before = await written()
  await helm('upgrade', 'noderoll', DEPLOY, ...values, '--set', 'replicas=3')
  const upgraded = await written()
  await helm('uninstall', 'noderoll', '--namespace', 'noderoll')
  worker.signal('SIGTERM')
  await worker.ended

  expect(end, JSON.stringify(end)).toMatchObject({ kind: 'completed', result: { outcome: 'done' } })
  expect(before).toEqual([expect.objectContaining({ state: 'Running' }), expect.anything()])
  expect([upgraded, await written()]).toEqual([before, before])
  await bed.kube.api.ok('DELETE', '/api/v1/namespaces/noderoll')
})
