import { ApplicationFailure } from '@temporalio/common'
import { expect, it } from 'vitest'
import { reportHtml } from '../../../src/cli/report/html.ts'
import { reportMarkdown } from '../../../src/cli/report/markdown.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { startWorkerWithEndpoints } from '../../support/open-change/endpoints.ts'
import { leftOpenBy, outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { commandsFor, reportIn } from '../../support/rollout/run-commands.ts'
import { beforeNth, serving } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'

const RESIZE = { pools: { worker: { offering: 'large' } } }
const AVOID = { key: 'noderoll.io/avoid', effect: 'PreferNoSchedule' }
const MOVED = expect.stringMatching(/default\/db crashed on w-1 \(container main, exit code 1\).* runs again on w-2/)

describeRollout('a pod that crashes on a changed node', {}, (bed) => {
  const azure = new ScaleSetBed(bed)
  const servesOn = async () => (await serving(bed.kube.api, 'db')).map(({ spec }) => spec.nodeName)
  const taints = async () => (await bed.kube.api.ok('GET', '/api/v1/nodes/w-1')).spec.taints ?? []

  async function start(): Promise<void> {
    const { kubelets } = await bed.startCluster({ workers: 2 })
    await runWorkload(bed.kube.api, 'StatefulSet', 'db', { on: {}, preferred: 'w-2' })
    kubelets.script('w-1', { failingApps: ['db'] })
  }

  it('moves back, as the notifications and the Web UI say; accept removes only its own taint', async () => {
    await start()
    const foreign = { key: 'example.com/old', value: 'yes', effect: 'PreferNoSchedule' }
    await bed.kube.api.ok('PATCH', '/api/v1/nodes/w-1', { spec: { taints: [foreign] } })
    const { calls } = await startWorkerWithEndpoints(bed, () => ({ status: 204 }))
    const sent = async (type: string) =>
      (await waitUntil(() => calls.find(({ body }) => body.type === type), { for: type })).body.data

    const handle = await bed.start(bed.spec({ ...RESIZE, notify: ['hook'], workloads: { timeout: '40s' } }))
    const end = await bed.endOf(handle)

    expect([outcomeOf(end), await servesOn(), await taints()]).toEqual([
      'WorkloadsUnhealthy',
      ['w-2'],
      [foreign, AVOID],
    ])
    expect((await sent('rollout.blocked')).lines.join()).toContain('StatefulSet default/db has no working pod')
    expect(await sent('rollout.failed')).toMatchObject({
      lines: expect.arrayContaining([MOVED]),
      applications: { outages: { count: 1 } },
    })
    const { currentDetails } = await handle.query<{ currentDetails: string }>('__temporal_workflow_metadata')
    expect(currentDetails).toContain('runs again on w')

    const request = { spec: bed.target(), id: leftOpenBy(end)[0]?.failure?.id, by: 'ops', reason: 'known' }
    const accepted = await bed.endOf(await bed.startType('acceptFailure', request))
    expect(accepted).toMatchObject({ result: { goingDown: ['StatefulSet default/db'] } })
    expect(await taints()).toEqual([foreign])
  })

  it('shows in the terminal, the report and the status, until release removes the taint', async () => {
    await start()
    const spec = bed.spec(RESIZE)
    const commands = await commandsFor(spec)
    await commands.file('prod.yaml', spec)

    const run = await commands.run('run prod.yaml --local -y --report report.json'.split(' '))
    const status = await commands.run(['status', 'prod.yaml', '--local'])
    await commands.run(['release', '--file', 'prod.yaml', '--local'])

    expect([run.code, run.stderr]).toEqual([1, MOVED])
    const report = await reportIn(commands)
    expect(report.applications).toMatchObject({ failedPods: [{ movedTo: ['w-2'] }] })
    for (const text of [reportMarkdown(report), reportHtml(report)])
      expect(text).toMatch(/Pods that failed on changed nodes.*db-0.*without a Ready pod.*default\/db/s)
    expect(status.stdout).toContain('New pods avoid w-1')
    expect(await taints()).toEqual([])
  })

  it('keeps the first failure if the move fails, and prints its commands', async () => {
    await start()
    await bed.startWorker()
    beforeNth(bed, 'moveBack', 1, () => Promise.reject(ApplicationFailure.nonRetryable('no taints', 'NotAllowed')))

    const end = await bed.roll(RESIZE)

    expect([outcomeOf(end), await bed.leaseHolder()]).toEqual(['WorkloadsUnhealthy', null])
    expect(sayEnd(end)).toMatch(/Next: bring default\/db back.*kubectl cordon w-1.*kubectl delete pod db-0/s)
    expect(JSON.stringify(end)).toContain('no taints')
  })

  it('returns to the old instance of a scale set, which a retry keeps until the repair', async () => {
    await azure.startScaleSets({ workers: { capacity: 1 } })
    await runWorkload(bed.kube.api, 'StatefulSet', 'db', { on: {} })
    useNewImage(azure)
    await bed.startWorker()
    const [old] = azure.nodeNames()
    const failOnNew = (failingApps: string[]) => async () => {
      for (const name of azure.nodeNames()) if (name !== old) bed.cluster.kubelets.script(name, { failingApps })
    }

    bed.beforeStep = failOnNew(['db'])
    for (const attempt of ['first', 'second']) {
      const end = await azure.roll({ pools: { worker: {} } })
      expect([outcomeOf(end), await servesOn()], `${attempt}: ${sayEnd(end)}`).toEqual(['WorkloadsUnhealthy', [old]])
    }

    bed.beforeStep = failOnNew([])
    expect(outcomeOf(await azure.roll({ pools: { worker: {} } }))).toBe('done')
    expect(azure.nodeNames()).not.toContain(old)
  })
})
