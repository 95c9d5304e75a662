import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { judgeCluster, startJudge } from '../../../bench/check/judge.js'
import { randomCluster } from '../../../bench/check/random-cluster.js'
import { SteppedCluster } from '../../../bench/check/stepped-cluster.js'
import type { CheckReport } from '../../../src/client/index.js'
import type { ControlPlane } from '../../support/kubernetes/control-plane.js'
import { kubeconfigText } from '../../support/kubernetes/kubeconfig.js'
import { READER } from '../../support/kubernetes/with-reader.js'
import { CommandBed } from '../../support/rollout/command.js'

const READ_ONLY = fileURLToPath(new URL('../../../deploy/read-only.yaml', import.meta.url))

let kube: ControlPlane
beforeAll(async () => {
  kube = await startJudge()
})
afterAll(() => kube.stop())

it.each([9, 10, 14])('kubectl drain confirms the forecast for the random cluster %i', async (seed) => {
  const scores = await judgeCluster(kube, seed)

  const none = { missed: [], wrong: [] }
  expect(scores).toMatchObject({ blockers: none, blockedDrains: none, outages: none })
  expect([...scores.blockers.right, ...scores.outages.right]).not.toEqual([])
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
