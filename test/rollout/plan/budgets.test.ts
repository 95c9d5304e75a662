import { expect, it } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.ts'
import type { Progress } from '../../../src/core/model/progress.ts'
import { notesOf, withSentences } from '../../support/plan-sentences.ts'
import { batchesOf } from '../../support/rollout/batch-history.ts'
import { labelNodes } from '../../support/rollout/batch-nodes.ts'
import { addBudget, BUDGETS, evictions, podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { untilHold } from '../../support/steering/holds.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('a rollout with PodDisruptionBudgets', {}, (bed) => {
  it('CKS-09, CKS-16 drains nodes one after the other if their shared budget allows one eviction, and other nodes take their places', async () => {
    await bed.startCluster({ workers: 5 })
    await labelNodes(bed, ['w-1', 'w-2', 'w-3'], { stage: 'a' })
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: { stage: 'a' }, replicas: 3, apart: true })
    const on = (await podsOf(bed.kube.api, 'web')).map(({ spec }) => spec.nodeName)
    expect(on.sort()).toEqual(['w-1', 'w-2', 'w-3'])
    // Give w-5 the label that the pods require, so that evicted pods can move there.
    await labelNodes(bed, ['w-5'], { stage: 'a' })
    await addBudget(bed.kube.api, 'web', 2, 3)
    // Start w-1 only when the evicted pod runs on w-5. Then the budget allows an eviction in the next batch.
    const mayGo = async () => (await bed.kube.api.ok('GET', `${BUDGETS}/web`)).status?.disruptionsAllowed === 1
    bed.cluster.cloud.onRequest(
      { call: 'start', machine: 'w-1' },
      async () => void (await waitUntil(mayGo, { for: 'three ready pods' })),
      'arrival',
    )
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const spec = bed.spec({ pools: { worker: { offering: 'large', maxUnavailable: 3 } } })

    const handle = await bed.start(spec)
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 5 }, state: 'Running' } })
    expect(notesOf(await handle.query<PlanReport>('plan'))).toEqual([
      'the drains of w-1, w-2, w-3 may wait for each other: they share disruption budget default/web, which allows 1 eviction at a time',
      expect.stringContaining('short workloads.timeout'),
    ])
    const batches = await batchesOf(handle)
    expect(batches[0]).toMatchObject({
      // No budget protects the pods of w-4 and w-5. So noderoll drains these nodes instead of w-2 and w-3.
      nodes: ['w-1', 'w-4', 'w-5'],
      notes: ['w-2, w-3 wait for: the drain of w-1, and disruption budget default/web, which allows 1 eviction now'],
    })
    expect(
      batches
        .slice(1)
        .map(({ nodes }) => nodes.join())
        .sort(),
    ).toEqual(['w-2', 'w-3'])
    const asked = await evictions(bed.kube, position)
    expect(asked.length).toBeGreaterThanOrEqual(3)
    const lists = await bed.kube.audit.since(position, { resource: 'poddisruptionbudgets', user: 'noderoll' })
    // noderoll lists all budgets once for the plan, and at most once for each drain and each choice but the last.
    const { events } = await handle.fetchHistory()
    const steps = (events ?? []).map((event) => event.activityTaskScheduledEventAttributes?.activityType?.name)
    expect(lists.length).toBeLessThanOrEqual(
      steps.filter((name) => name === 'chooseNodes' || name?.startsWith('drainNode')).length,
    )
    expect(new Set(lists.map(({ uri }) => uri.replace(/\?.*/, '')))).toEqual(
      new Set(['/apis/policy/v1/poddisruptionbudgets', '/apis/policy/v1/namespaces/default/poddisruptionbudgets']),
    )
  })

  it('shows during an approval no wait for a budget, and the change also for a rollout without a memo', async () => {
    await bed.startCluster({ workers: 3 })
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {}, replicas: 3 })
    await addBudget(bed.kube.api, 'web', 2, 3)
    await bed.startWorker()
    const pools = { worker: { offering: 'large', maxUnavailable: 3 } }

    const handle = await bed.start(bed.spec({ pools, stages: [{ approval: true }] }))
    await untilHold(handle, 'approval')

    const { notes } = await handle.query<Progress>('progress')
    const { currentDetails } = await handle.query<{ currentDetails: string }>('__temporal_workflow_metadata')
    expect(notes.filter((note) => note.includes('waits'))).toEqual([])
    expect(currentDetails).toContain('change: resize 3 nodes: offering small → large')
    expect(currentDetails).toMatch(/^- stage 1 of pool worker waits for an approval$/m)
    await handle.signal('cancel')
    await bed.endOf(handle)
  })

  it('CKS-16 refuses a budget that never allows an eviction if its pods run on nodes to be rolled', async () => {
    await bed.startCluster({ workers: 3 })
    for (const name of ['w-2', 'w-3']) {
      await runWorkload(bed.kube.api, 'Deployment', `only-on-${name}`, { on: name })
      await addBudget(bed.kube.api, `only-on-${name}`, 1)
    }
    bed.cluster.cloud.machine('w-3').offering = 'large'
    bed.cluster.kubelets.script('w-3', { keepsSize: false })
    const position = await bed.kube.audit.mark()
    await bed.startWorker()
    const spec = { pools: { worker: { offering: 'large' } } }

    const plan = await bed.endOf(await bed.startType('planRollout', bed.spec(spec)))
    const end = await bed.roll(spec)

    const remedy =
      'Lower the budget, in Helm or Git if it is managed there (risk: all its pods may be down): ' +
      `kubectl patch pdb/only-on-w-2 -n default --type=merge -p '{"spec":{"minAvailable":0}}'. ` +
      'Or add {"namespace":"default","matchLabels":{"app":"only-on-w-2"}} to drain.skip (risk: these pods are down with their node)'
    const refusal =
      'noderoll cannot drain w-2: disruption budget default/only-on-w-2 never allows an eviction (needs 1 healthy of 1 pods, has 1). ' +
      remedy
    expect(withSentences((plan as unknown as { result: PlanReport }).result)).toMatchObject({
      warnings: [],
      refusals: [refusal],
      predictedFailures: [],
      findings: expect.arrayContaining([
        {
          level: 'refusal',
          code: 'budgetNeverAllows',
          subject: 'default/only-on-w-2',
          reason: expect.stringContaining('cannot drain w-2'),
          remedy,
          remedies: [expect.objectContaining({ kind: 'relax' }), expect.objectContaining({ kind: 'relax' })],
        },
      ]),
    })
    expect([end, bed.acts()]).toMatchObject([{ kind: 'failed', type: 'SettingsRefused' }, []])
    const lists = await bed.kube.audit.since(position, { resource: 'poddisruptionbudgets', user: 'noderoll' })
    // Only the plan and the check at the start list the whole cluster.
    expect(lists.filter(({ uri }) => uri.startsWith('/apis/policy/v1/poddisruptionbudgets'))).toHaveLength(2)
  })
})
