import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { judgeCluster, startJudge } from '../../../bench/check/judge.ts'
import { BUDGETS, PODS } from '../../../bench/check/objects.ts'
import {
  type RandomApp,
  type RandomCluster,
  type RandomNode,
  randomCluster,
} from '../../../bench/check/random-cluster.ts'
import { SteppedCluster } from '../../../bench/check/stepped-cluster.ts'
import { type CheckReport, checkCluster } from '../../../src/client/index.ts'
import type { ControlPlane } from '../../support/kubernetes/control-plane.ts'
import { kubeconfigText } from '../../support/kubernetes/kubeconfig.ts'
import { READER } from '../../support/kubernetes/with-reader.ts'
import { CommandBed } from '../../support/rollout/command.ts'
import { waitUntil } from '../../support/wait.ts'

const READ_ONLY = fileURLToPath(new URL('../../../deploy/read-only.yaml', import.meta.url))

let kube: ControlPlane
beforeAll(async () => {
  kube = await startJudge()
})
afterAll(() => kube.stop())

it.each([9, 10, 14])('kubectl drain confirms the forecast for the random cluster %i', async (seed) => {
  const scores = await judgeCluster(kube, randomCluster(seed))

  const none = { missed: [], wrong: [] }
  expect(scores).toMatchObject({ blockers: none, blockedDrains: none, outages: none, lostData: none, lostPods: none })
  expect([...scores.blockers.right, ...scores.outages.right]).not.toEqual([])
})

it('finds a budget that also selects the pod of a Job, for which the API server refuses each eviction', async () => {
  await new SteppedCluster(kube.api).create({ nodes: randomCluster(9).nodes, apps: [] })
  const [labels, containers] = [{ app: 'migrate' }, [{ name: 'app', image: 'app' }]]
  const spec = { nodeName: 'w-1', restartPolicy: 'Never', containers }
  const jobs = '/apis/batch/v1/namespaces/default/jobs'
  const job = await kube.api.call('POST', jobs, { metadata: { name: 'migrate' }, spec: { template: { spec } } })
  const owner = { apiVersion: 'batch/v1', kind: 'Job', name: 'migrate', uid: job.body.metadata.uid, controller: true }
  await kube.api.ok('POST', PODS, { metadata: { name: 'migrate', labels, ownerReferences: [owner] }, spec })
  const running = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] }
  await kube.api.ok('PATCH', `${PODS}/migrate/status`, { status: running })
  const metadata = { name: 'migrate' }
  await kube.api.ok('POST', BUDGETS, { metadata, spec: { selector: { matchLabels: labels }, maxUnavailable: 1 } })
  await waitUntil(async () => (await kube.api.list(BUDGETS))[0]?.status.conditions?.length > 0, { for: 'a condition' })

  const { findings } = await checkCluster({ kubeconfig: await kube.kubeconfigFile() })
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata }

  expect(findings[0]).toMatchObject({ code: 'budgetNotComputed', nodes: ['w-1'], plain: 'yes', noderoll: 'yes' })
  expect(await kube.api.call('POST', `${PODS}/migrate/eviction`, eviction)).toMatchObject({ status: 429 })
})

it('finds that a ServiceAccount is gone, and kubectl drain then takes its application down', async () => {
  const { nodes, apps } = randomCluster(9)
  const plain = {
    ...apps[0],
    kind: 'Deployment',
    replicas: 2,
    budgets: [],
    isEarly: false,
    crashes: false,
  } as RandomApp
  const cluster: RandomCluster = {
    nodes: ['w-1', 'w-2', 'w-3'].map((name) => ({ ...(nodes[0] as RandomNode), name })),
    apps: [
      { ...plain, name: 'seed0-app0', rule: 'noAccount' },
      { ...plain, name: 'seed0-app1', rule: 'apart' },
    ],
  }

  const { lostPods } = await judgeCluster(kube, cluster)

  expect(lostPods).toEqual({ right: ['seed0-app0'], wrong: [], missed: [], maybeHappened: [], maybeSpared: [] })
})

it('needs only deploy/read-only.yaml, and the audit log has only get and list, and no Secret', async () => {
  await new SteppedCluster(kube.api).create(randomCluster(25))
  const env = { KUBECONFIG: await kube.kubeconfigFile(), HOME: kube.access.folder }
  const kubectl = (...args: string[]) => promisify(execFile)(kube.kubectl, args, { env })
  await kubectl('apply', '-f', READ_ONLY)
  const { stdout: token } = await kubectl('-n', 'kube-system', 'create', 'token', 'noderoll-read-only')
  const commands = await CommandBed.open()
  onTestFinished(() => commands.close())
  const login = { user: 'reader', token: token.trim(), server: kube.url, ca: kube.access.ca, context: 'test' }
  const KUBECONFIG = await commands.file('kubeconfig', kubeconfigText(login))
  const start = await kube.audit.mark()

  // An administrator could send more, so both are in the log.
  const asReader = await commands.run(['check', '-o', 'json'], { KUBECONFIG })
  const asAdmin = await commands.run(['check', '-o', 'json'], env)

  await kube.audit.settled()
  const sent = await kube.audit.since(start, { userAgent: 'noderoll' })
  expect(JSON.parse(asReader.stdout) as CheckReport).toMatchObject({ unchecked: [] })
  expect(asReader).toEqual(asAdmin)
  expect(new Set(sent.map(({ user }) => user))).toEqual(new Set([READER, 'admin']))
  expect(new Set(sent.map(({ verb, code }) => `${verb} ${code}`))).toEqual(new Set(['get 200', 'list 200']))
  expect(sent.map(({ resource }) => resource)).toEqual(expect.arrayContaining(['persistentvolumes', 'resourcequotas']))
  expect(sent.filter(({ resource, subresource }) => resource === 'secrets' || subresource !== '')).toEqual([])
})
