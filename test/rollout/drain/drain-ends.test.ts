import { beforeEach, expect, it } from 'vitest'
import {
  addBudget,
  addStuckBudget,
  BUDGETS,
  evictions,
  PODS,
  podsOf,
  runWorkload,
} from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { onlyW1OutOfDate, untilEvictionOf } from '../../support/rollout/drain-story.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'

const TO_LARGE = { pools: { worker: { offering: 'large' } } }
const RETURNS = { on: 'w-1', tolerations: [{ operator: 'Exists' }], graceSeconds: 1 }

describeRollout('pods that could keep a drain from ending', { keepsWorker: true }, (bed) => {
  let position = 0

  beforeEach(async () => {
    await bed.startCluster({ workers: 2 })
    onlyW1OutOfDate(bed)
    await bed.startWorker()
    position = await bed.kube.audit.mark()
  })

  it('lets pods stay that return to the cordoned node, because of a toleration or a nodeName', async () => {
    const { api } = bed.kube
    await runWorkload(api, 'Deployment', 'operator', RETURNS)
    const labels = { app: 'pinned' }
    const spec = { nodeName: 'w-1', terminationGracePeriodSeconds: 1, containers: [{ name: 'c', image: 'i' }] }
    await api.ok('POST', '/apis/apps/v1/namespaces/default/deployments', {
      metadata: { name: 'pinned' },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    })
    await waitUntil(async () => (await podsOf(api, 'pinned')).length === 1, { for: 'the pinned pod' })

    const end = await bed.roll(TO_LARGE)

    const warnings = ['operator', 'pinned'].map((app) =>
      expect.stringMatching(`/${app}-.* despite the cordon.*drain.skip`),
    )
    expect(end).toMatchObject({ kind: 'completed', result: { warnings: expect.arrayContaining(warnings) } })
    expect((await evictions(bed.kube, position)).length).toBeLessThanOrEqual(8)
    expect(marksOf(await bed.node('w-1'))).toEqual([])
  })

  it('does not stop a machine with returned pods that a budget needs', async () => {
    await runWorkload(bed.kube.api, 'Deployment', 'operator', { ...RETURNS, replicas: 2, graceSeconds: 0 })
    beforeNth(bed, 'beginRollout', 1, () => addBudget(bed.kube.api, 'operator', 1, 2))

    const end = await bed.roll({ ...TO_LARGE, drain: { timeout: '4s' } })

    expect(end).toMatchObject({ kind: 'failed', type: 'DrainBlocked' })
    expect(bed.acts()).toEqual([])
  })

  it('names the pod that a budget waits for, and does not advise force', async () => {
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: 'w-1', replicas: 2 })
    beforeNth(bed, 'beginRollout', 1, () => addBudget(bed.kube.api, 'web', 1, 2))

    const end = await bed.roll({ ...TO_LARGE, drain: { timeout: '3s' } })

    expect(end).toMatchObject({
      type: 'DrainBlocked',
      message: expect.stringMatching(/Unschedulable.*to drain.skip/s),
    })
    expect(end).toMatchObject({ message: expect.not.stringContaining('force') })
  })

  it('evicts a critical pod if an operator protects its own pod until then', async () => {
    await runWorkload(bed.kube.api, 'Deployment', 'engine', { on: 'w-1' })
    await addStuckBudget(bed.kube.api, 'engine', 1)
    await runWorkload(bed.kube.api, 'Deployment', 'metrics', { on: 'w-1', priorityClass: 'system-cluster-critical' })
    const handle = await bed.start(bed.spec({ ...TO_LARGE, drain: { timeout: '30s' } }))

    await untilEvictionOf(bed, 'metrics', position)
    await bed.kube.api.ok('DELETE', `${BUDGETS}/engine`)

    expect(await bed.endOf(handle)).toMatchObject({ kind: 'completed', result: { warnings: [] } })
  })

  it('names a do-not-disrupt pod in the plan, and on request waits until it loses the annotation', async () => {
    const { api } = bed.kube
    const key = 'karpenter.sh/do-not-disrupt'
    await runWorkload(api, 'Deployment', 'training', { on: 'w-1', annotations: { [key]: 'true' } })
    await runWorkload(api, 'Deployment', 'web', { on: {}, preferred: 'w-1' })
    const name = (await podsOf(api, 'training'))[0]?.metadata.name
    const plan = await bed.endOf(await bed.startType('planRollout', bed.spec(TO_LARGE)))
    expect(JSON.stringify(plan)).toContain(`pod default/${name} on w-1 has the annotation ${key}`)
    const handle = await bed.start(bed.spec({ ...TO_LARGE, drain: { timeout: '50s', doNotDisrupt: 'wait' } }))

    await untilEvictionOf(bed, 'web', position)
    expect(await evictions(bed.kube, position)).toHaveLength(1)
    await api.ok('PATCH', `${PODS}/${name}`, { metadata: { annotations: { [key]: null } } })

    expect(await bed.endOf(handle)).toMatchObject({ kind: 'completed' })
  })
})
