import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import type { WorkflowHandle } from '@temporalio/client'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { ensureChromium } from '../../../scripts/programs/chromium.mjs'
import { simulatedSkus } from '../../../simulation/arm/arm-skus.ts'
import { NoderollClient } from '../../../src/client/noderoll-client.ts'
import type { Progress } from '../../../src/core/model/progress.ts'
import { AzureBed } from '../../support/azure/azure-bed.ts'
import { REGION } from '../../support/azure/stand-in.ts'
import { found } from '../../support/rollout/batch-nodes.ts'
import { addBudget, BUDGETS, podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { RolloutBed } from '../../support/rollout/rollout-bed.ts'
import { startTemporal, type TemporalServer } from '../../support/temporal/temporal.ts'
import { waitUntil } from '../../support/wait.ts'
import { WebUiPage } from './web-ui-page.ts'

const run = promisify(execFile)

/** Time limit for the setup, which installs a browser on the first run. */
const INSTALL_TIMEOUT_MS = 500_000

/** w-1 is done. w-2 and w-3 are blocked: a budget protects a pod on w-2, and the machine of w-3 never starts. */
describe("a rollout in Temporal's Web UI", () => {
  // The README shows a picture of this rollout, so it has the same names.
  const CLUSTER = 'demo'
  const TASK_QUEUE = 'noderoll'
  const WHY = '(offering Standard_D2s_v5 → Standard_D4s_v5)'
  const SINCE = expect.stringMatching(/^\d\d\s[A-Z][a-z]{2}\s\d\d:\d\d$/)

  let temporal: TemporalServer
  let bed: RolloutBed
  let azure: AzureBed
  let handle: WorkflowHandle
  let ui: WebUiPage
  let protectedPod: string

  beforeAll(async () => {
    await ensureChromium()
    const searchAttributes = { NoderollCluster: 'Keyword', NoderollPhase: 'Keyword' } as const
    temporal = await startTemporal({ ui: true, searchAttributes })
    bed = await RolloutBed.open({ temporal })
    azure = new AzureBed(bed)
    const delays = { deallocateMs: 800, updateMs: 400, startMs: 400, bootMs: 800 }
    const sizes = { skus: simulatedSkus(REGION), vm: { size: 'Standard_D2s_v5' } }
    await azure.startCluster({ cluster: CLUSTER, workers: 6, delays, ...sizes })
    azure.arm.faults.add({ call: 'start', vm: 'w-3', effect: { kind: 'neverEnds' }, count: 1 })
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: 'w-2' })
    const [pod] = await podsOf(bed.kube.api, 'web')
    protectedPod = pod?.metadata.name ?? 'missing'
    await found(bed)
    handle = await startBlockedRollout()
    const { runId } = await handle.describe()
    ui = await WebUiPage.open(temporal.uiUrl ?? '', handle.workflowId, runId)
  }, INSTALL_TIMEOUT_MS)
  afterAll(async () => {
    await ui?.close()
    // If a test fails, its rollout is still running. End it before the Temporal server stops.
    await bed?.clean()
    await bed?.close()
    await temporal?.stop()
  })

  async function startBlockedRollout(): Promise<WorkflowHandle> {
    const client = new NoderollClient({ client: bed.client, taskQueue: TASK_QUEUE })
    const worker = { offering: 'Standard_D4s_v5', maxUnavailable: 2 }
    const limits = { drain: { timeout: '15m' }, machineTimeout: '15m', batchTimeout: '30m' }
    const spec = { ...azure.spec({ pools: { worker }, ...limits }), cluster: CLUSTER }
    const { workflowId } = await client.startRollout(spec, { by: 'on-call' })
    const rollout = bed.client.workflow.getHandle(workflowId)
    // The budget comes after the plan. Otherwise, the plan's long advice about it would fill the picture.
    await rollout.signal('pause')
    await bed.startWorker(TASK_QUEUE)
    await waitUntil(async () => (await rollout.query('plan')) !== null, { for: 'the plan', timeoutMs: 60_000 })
    await addBudget(bed.kube.api, 'web', 1)
    await rollout.signal('resume')
    const isBlocked = async () => {
      const { nodes } = await rollout.query<Progress>('progress')
      const waiting = nodes.filter(({ waitsFor }) => waitsFor.length > 0).map(({ node, step }) => `${node}: ${step}`)
      return waiting.join() === 'w-2: drain,w-3: start'
    }
    await waitUntil(isBlocked, { for: 'two blocked nodes', timeoutMs: 60_000 })
    return rollout
  }

  it('CKS-12 shows the requested changes, who started the rollout, its progress, and what each node waits for', async () => {
    const text = await ui.look('user-metadata', [
      'roll demo: worker',
      'demo on azure-vm, started by on-call',
      'pool worker: offering Standard_D4s_v5; at most 2 of its nodes at a time',
      'demo: rolling worker, 2 nodes in progress, 1 done, 3 to go',
      'change: resize 6 nodes: offering Standard_D2s_v5 → Standard_D4s_v5',
      'pool worker: 5 of 6 machines out of date',
      'RUNNING',
    ])
    const table = await ui.table()
    await ui.picture('web-ui.png')

    expect(text).toContain('RUNNING')
    expect(text).not.toContain('note:')
    expect(table.map((cells) => cells.map((cell) => cell.trim()))).toEqual([
      ['node', 'step', 'since (UTC)', 'waits for'],
      [
        'w-2',
        'drain',
        SINCE,
        `pod default/${protectedPod} is protected by budget default/web (needs 1 healthy, has 1)`,
      ],
      ['w-3', 'start', SINCE, 'the request to start w-3 is in progress at the provider'],
    ])
  })

  it('shows the node names of each step in the timeline and in the history', async () => {
    await ui.look('timeline', [
      `drainNode • w-2 ${WHY}`,
      'stopMachine • w-1',
      'resizeMachine • w-1 → Standard_D4s_v5',
      'startMachine • w-1 → Standard_D4s_v5',
      'verifyHealth • w-1',
      'uncordonNode • w-1',
      'chooseNodes • choose the next nodes (1 done so far)',
      'cordonNodes • w-3',
      'recordChange • store the progress in the cluster',
      `drainNode • w-3 ${WHY}`,
      'startMachine • w-3 → Standard_D4s_v5',
    ])
    await ui.picture('web-ui-timeline.png', ui.heading('Timeline'))
    await ui.look('history', [`Summary w-3 ${WHY}`])

    expect(await ui.event('Activity Task Scheduled', 'drainNode', 'w-3')).toContain(`w-3 ${WHY}`)
  })

  it('CKS-28 shows the cluster and the phase as search attributes', async () => {
    const text = await ui.look('search-attributes', ['NoderollPhase'])

    expect(text).toContain('"NoderollCluster": "demo"')
    expect(text).toContain('"NoderollPhase": "rolling"')
  })

  it('CKS-20 shows a cancel signal from the Temporal CLI, the pending cancellation, and the final result', async () => {
    const signal = ['workflow', 'signal', '--workflow-id', handle.workflowId, '--name', 'cancel']

    await run(temporal.cli, [...signal, '--address', temporal.address])
    await ui.look('user-metadata', [
      'demo: rolling worker, 2 nodes in progress, 1 done, 5 out of date, cancel requested',
    ])
    await ui.look('history', ['Signal Name cancel'])
    const event = await ui.event('Workflow Execution Signaled', 'cancel')
    azure.arm.finishOperations()
    await bed.kube.api.ok('DELETE', `${BUDGETS}/web`)
    const end = await bed.endOf(handle)
    const details = await ui.look('user-metadata', [
      'demo: cancelled',
      'Changed: w-1, w-2, w-3',
      'Not yet: w-4, w-5, w-6',
    ])
    const result = await ui.look('timeline', ['"outcome": "cancelled"', 'release • rollout cancelled', 'COMPLETED'])
    const attributes = await ui.look('search-attributes', ['NoderollPhase'])

    expect(event).toContain('cancel')
    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'cancelled', done: { count: 3 } } })
    expect(details).toContain('cancelled by')
    expect(result).toContain('COMPLETED')
    expect(attributes).toContain('"NoderollPhase": "ended"')
    const changed = new Set(azure.acts().map((act) => act.split(' ').at(-1)))
    expect([...changed].sort()).toEqual(['w-1', 'w-2', 'w-3'])
  })

  it('shows a failure and its first command on the first screen, and gives commands that can be pasted', async () => {
    bed.cluster.kubelets.script('w-4', { neverReady: true })
    const spec = azure.spec({
      pools: { worker: { offering: 'Standard_D4s_v5' } },
      verify: { timeout: '5s', settle: 0 },
    })
    const options = { taskQueue: TASK_QUEUE, workflowId: handle.workflowId, args: [{ ...spec, cluster: CLUSTER }] }
    const failed = await bed.client.workflow.start('clusterRollout', {
      ...options,
      staticSummary: 'Resize the worker nodes',
    })
    await bed.endOf(failed)
    await ui.close()
    ui = await WebUiPage.open(temporal.uiUrl ?? '', failed.workflowId, failed.firstExecutionRunId)

    const text = await ui.look('user-metadata', ['demo: stopped', 'FAILED', 'Resize the worker nodes'])
    await ui.picture('web-ui-failed.png')

    expect(text).toMatch(
      /demo: stopped.*could not verify w-4.*Changed: w-1, w-2, w-3, w-4.*--static-summary.*Other ways/s,
    )
    expect(await ui.endOfFirstCommand()).toBeLessThan(900)
    expect(text).toContain(`--input "$(cat rollout.json)" --input '{"id":`)
  })
})
