import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { run } from '../../../scripts/cache.mjs'
import { ensureHelm } from '../../../scripts/programs/helm.mjs'
import { KubeApi, type KubeObject } from '../../../simulation/kube-api.ts'
import { Agents, noticeSettings } from '../../support/notices/agents.ts'
import { NoticeBed, VM } from '../../support/notices/notice-bed.ts'
import { PODS, podsOf } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { waitUntil } from '../../support/wait.ts'

const CHART = fileURLToPath(new URL('../../../deploy', import.meta.url))
const ENABLED = ['--set', 'agent.enabled=true,agent.metadataUrl=http://127.0.0.1:1,notices.cluster=prod']
const headers = { 'content-type': 'application/strategic-merge-patch+json' }

let helm: string
let folder: string
beforeAll(async () => {
  helm = await ensureHelm()
  folder = await mkdtemp(join(tmpdir(), 'noderoll-agent-chart-'))
}, 1_200_000)
afterAll(() => rm(folder, { recursive: true, force: true }))

function render(...args: string[]): Promise<string> {
  const common = ['template', 'noderoll', CHART, '--namespace', 'default', '--kube-version', '1.30.0']
  return run(helm, [...common, ...args], { env: { HOME: folder } })
}

it('the chart has no agent by default, and refuses one that no worker serves or no policy limits', async () => {
  expect(await render()).not.toMatch(/noderoll-agent|NODEROLL_NOTICES/)
  await expect(render('--set', 'agent.enabled=true')).rejects.toThrow('needs notices.cluster')
  await expect(render(...ENABLED, '--kube-version', '1.29.0')).rejects.toThrow('needs Kubernetes 1.30')
})

it('the chart makes the workers watch their own cluster', async () => {
  const objects = parseAllDocuments(await render(...ENABLED)).map((document): KubeObject | null => document.toJS())
  const [worker] = objects.find((one) => one?.kind === 'Deployment')?.spec.template.spec.containers ?? []
  const { value } = worker.env.find(({ name }: { name: string }) => name === 'NODEROLL_NOTICES')

  expect(noticeSettings(JSON.parse(value))).toMatchObject([
    { target: { cluster: 'prod', kubernetes: { kind: 'inCluster' } } },
  ])
})

describeRollout("the agent's rights", {}, (bed) => {
  const azure = new NoticeBed(bed)
  const kubectl = async (...args: string[]) =>
    run(bed.kube.kubectl, ['--kubeconfig', await bed.kube.kubeconfigFile(), ...args], { env: { HOME: folder } })

  it('are enough for a notice, and allow no other change', async () => {
    await azure.startAzure()
    await azure.deploy('web')
    const file = join(folder, 'agent.yaml')
    await writeFile(file, await render(...ENABLED, '-s', 'templates/agent-rights.yaml', '-s', 'templates/agent.yaml'))
    await kubectl('apply', '-f', file)
    const isAgent = ({ spec }: KubeObject) =>
      spec.serviceAccountName === 'noderoll-agent' && spec.nodeName === azure.nodeName
    const pod = await waitUntil(async () => (await bed.kube.api.list(PODS)).find(isAgent), { for: "the agent's pod" })
    const accessOf = async (...bound: string[]) => ({
      ...bed.kube.accessOf('admin'),
      token: await kubectl('create', 'token', 'noderoll-agent', ...bound),
    })
    const access = await accessOf('--bound-object-kind=Pod', `--bound-object-name=${pod.metadata.name}`)
    const [api, unbound, agents] = [
      new KubeApi(access),
      new KubeApi(await accessOf()),
      new Agents(azure.events, access),
    ]
    const own = `/api/v1/nodes/${azure.nodeName}`
    const condition = (type: string) => ({ status: { conditions: [{ type, status: 'False' }] } })
    const patch = async (path: string, body: object, client = api) =>
      (await client.call('PATCH', `${path}?dryRun=All`, body, { headers })).status
    try {
      const other = `/api/v1/nodes/${azure.events.nodeOf('workers_0')}/status`
      await waitUntil(async () => (await patch(other, condition('NoderollNotice'))) === 422, { for: 'the policy' })

      await api.ok('PATCH', `${own}/status`, condition('NoderollNotice'), { headers })
      for (const change of [
        condition('Ready'),
        condition('VMEventScheduled'),
        { status: { conditions: null } },
        { status: { addresses: null } },
        { status: { nodeInfo: { bootID: 'another' } } },
        { metadata: { annotations: { 'noderoll.io/notice': '{}' } } },
        { metadata: { labels: { zone: 'b' } } },
        { metadata: { finalizers: ['example.com/keep'] } },
      ])
        expect(await patch(`${own}/status`, change), JSON.stringify(change)).toBe(422)
      expect(await patch(`${own}/status`, condition('NoderollNotice'), unbound)).toBe(422)
      expect(await patch(own, { spec: { unschedulable: true } })).toBe(403)
      const name = (await podsOf(bed.kube.api, 'web'))[0]?.metadata.name
      expect((await api.call('POST', `${PODS}/${name}/eviction`, { metadata: { name } })).status).toBe(403)

      await Promise.all([agents.start(VM), azure.startWorker()])
      const event = azure.events.raise('Reboot', [VM])
      await azure.untilStarted(event)

      expect(await azure.end(event)).toMatchObject({ result: { drain: 'drained', node: 'inService' } })
      expect(azure.podsAtApprovals.flat()).not.toContain('web')
    } finally {
      await agents.stop()
      for (const client of [api, unbound]) client.close()
      await kubectl('delete', '-f', file)
    }
  })
})
