import { stripVTControlCharacters } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { planText } from '../../../src/cli/output/plan-text.ts'
import { resultText } from '../../../src/cli/output/result-text.ts'
import { statusText } from '../../../src/cli/output/status-text.ts'
import { reportMarkdown } from '../../../src/cli/report/markdown.ts'
import { readReport } from '../../../src/client/report/read-report.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { startReceiver } from '../../support/endpoints/receiver.ts'
import { patchNode } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf, stopped } from '../../support/rollout/jobs.ts'
import { commandsFor } from '../../support/rollout/run-commands.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('the account of all nodes', {}, (bed) => {
  it('is the same in the result, the status, the next plan, the notification and the report', async () => {
    const receiver = await startReceiver()
    onTestFinished(() => receiver.close())
    bed.access = { ...bed.access, namedEndpoints: { tickets: receiver.webhook } }
    await bed.startCluster({ control: 1, workers: 2 })
    await bed.startWorker()
    const pools = { worker: { offering: 'large' } }

    const end = await bed.roll({ pools, limit: 1, notify: [{ endpoint: 'tickets', events: ['done'] }] })

    expect(stopped(bed)).toEqual(['w-1'])
    const wanted = { cluster: 'prod', workflowId: 'cluster-rollout/prod', runId: null }
    const texts = [
      end.kind === 'completed' ? resultText(end.result) : end.message,
      statusText(await (await bed.startType('clusterStatus', bed.target())).result()),
      planText(await planOf(bed, bed.spec({ pools }))),
      (await waitUntil(() => receiver.calls[0], { for: 'the notification' })).body.data.lines.join('\n'),
      reportMarkdown(await readReport(bed.client, wanted)).replaceAll('\\', ''),
    ]
    for (const text of texts.map(stripVTControlCharacters)) {
      expect(text).toContain('3 nodes: 1 changed, 1 out of date, 1 not included')
      expect(text).toContain('not included: c-1 (in no pool)')
    }
  })

  it('counts the nodes that a reboot leaves for later, or does not select', async () => {
    await bed.startCluster({ workers: 3 })
    await bed.startWorker()
    const reboot = { pools: { worker: {} }, reboot: true }

    const named = await bed.roll({ ...reboot, nodes: ['w-3'] })
    const limited = await bed.roll({ ...reboot, limit: 1 })

    expect(named).toMatchObject({ result: { account: { total: 3, changed: 1, notChecked: 2 } } })
    expect(limited).toMatchObject({ result: { account: { total: 3, changed: 1, outOfDate: 2 } } })
  })

  it('makes --require-all end with 8 until a person has left out each node that stays', async () => {
    await bed.startCluster({ control: 1, workers: 3 })
    const commands = await commandsFor(bed.spec({ pools: { worker: { offering: 'large' } } }))
    const run = (options: string) => commands.run(`run --yes --require-all ${options}`.split(' '))

    const trial = await run('--node w-1 --skip-node w-3')
    await patchNode(bed, 'c-1', { metadata: { annotations: { 'noderoll.io/exclude': 'true' } } })
    const whole = await run('--skip-node w-3')

    expect(trial.stderr).toContain('not complete (--require-all): c-1, w-2 are out of date or not included')
    expect([trial.code, whole.code], whole.stderr).toEqual([8, 0])
    expect(stopped(bed)).toEqual(['w-1', 'w-2'])
  })

  it('does not count a node as current whose exclusion ends during the job', async () => {
    await bed.startCluster({ workers: 2 })
    await bed.startWorker()
    const exclude = (value: string | null) =>
      patchNode(bed, 'w-2', { metadata: { annotations: { 'noderoll.io/exclude': value } } })
    await exclude('true')
    bed.beforeStep = async (step) => void (step === 'release' && (await exclude(null)))
    bed.breaksOnPurpose('w-2', 'it was excluded when the job began')

    const end = await bed.roll({ pools: { worker: {} }, reboot: true })

    expect(stopped(bed)).toEqual(['w-1'])
    expect(end).toMatchObject({ result: { account: { current: 0, missed: { names: ['w-2'] } } } })
  })

  it('counts the new nodes of a replacement, and not the deleted ones', async () => {
    const sets = new ScaleSetBed(bed)
    await sets.startScaleSets({ workers: { capacity: 2 } })
    await bed.startWorker()

    const nodes = (await bed.nodes()).slice(0, 1).map(({ metadata }) => metadata.name)

    const end = await bed.endOf(await bed.start(sets.spec({ pools: { worker: {} }, reboot: 'replace', nodes })))

    expect(end).toMatchObject({ result: { deleted: { count: 1 }, account: { total: 2, changed: 1, current: 0 } } })
  })
})
