import { execFile } from 'node:child_process'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { ensureHelm3 } from '../../../scripts/programs/helm.mjs'
import { startEmbeddedKubernetes } from '../../../simulation/kubernetes/embedded-kubernetes.ts'

const DEPLOY = fileURLToPath(new URL('../../../deploy', import.meta.url))
const objectsIn = (text: string) => parseAllDocuments(text).flatMap((document) => document.toJS() ?? [])
const FILE = objectsIn(await readFile(join(DEPLOY, 'test-pod.yaml'), 'utf8'))
const OWNER = { 'meta.helm.sh/release-name': 'noderoll', 'meta.helm.sh/release-namespace': 'ops' }

/** Returns what the chart installs for the test pod, in a cluster that already has these objects. */
async function renderBeside(objects: typeof FILE, ...options: string[]) {
  const kubernetes = await startEmbeddedKubernetes({ objects })
  const folder = await mkdtemp(join(tmpdir(), 'noderoll-chart-'))
  onTestFinished(async () => void (await Promise.all([kubernetes.close(), rm(folder, { recursive: true })])))
  const env = { HOME: folder, KUBECONFIG: join(folder, 'kubeconfig') }
  await writeFile(env.KUBECONFIG, kubernetes.kubeconfig({ user: 'admin', name: 'prod' }))
  // Only with `--dry-run=server` can a template look at the cluster. Helm 4 would also
  // validate each object, and the embedded Kubernetes lacks some of their kinds.
  const args = ['template', 'noderoll', DEPLOY, '--namespace', 'ops', '--dry-run=server', ...options]
  const { stdout } = await promisify(execFile)(await ensureHelm3(), args, { env })
  return objectsIn(stdout).filter(({ metadata }) => (metadata.namespace ?? metadata.name) === 'noderoll-test')
}

const bindingNamed = (name: string) => ({
  kind: 'RoleBinding',
  metadata: { name },
  roleRef: { kind: 'Role', name: 'noderoll-test-pod' },
  subjects: [{ kind: 'ServiceAccount', name: 'noderoll', namespace: 'ops' }],
})
const PODS = { apiGroups: [''], resources: ['pods'], verbs: ['create', 'get', 'delete'] }
const ALL = [
  { kind: 'Namespace' },
  { kind: 'Role', metadata: { name: 'noderoll-test-pod' }, rules: expect.arrayContaining([PODS]) },
  bindingNamed('noderoll-test-pod'),
]

it('the chart allows its workers to run the test pod by default', async () => {
  expect(await renderBeside([])).toMatchObject(ALL)
})

it('the chart adds only its own binding beside an applied test-pod.yaml', async () => {
  expect(await renderBeside(FILE)).toMatchObject([bindingNamed('noderoll-test-pod-ops')])
})

it('an upgrade keeps the objects for the test pod that the chart has installed', async () => {
  const installed = FILE.map((one) => ({ ...one, metadata: { ...one.metadata, annotations: OWNER } }))

  expect(await renderBeside(installed)).toMatchObject(ALL)
})

it('the chart grants nothing for the test pod if the value testPod is false', async () => {
  expect(await renderBeside([], '--set', 'testPod=false')).toEqual([])
})
