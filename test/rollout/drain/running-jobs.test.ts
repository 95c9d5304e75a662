import { expect, it } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.ts'
import { remediesOf } from '../../support/open-change/remedies.ts'
import { PODS } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { place } from '../../support/rollout/placed-pods.ts'
import { REBOOT } from '../../support/rollout/tied-pods.ts'
import { serving } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('a running job', {}, (bed) => {
  it('is named in the plan, with the pattern that gives up an idle runner', async () => {
    const { api } = bed.kube
    await bed.startCluster({ workers: 2 })
    const owner = { apiVersion: 'ci.example.com/v1', kind: 'Runner', name: 'build-7', uid: crypto.randomUUID() }
    await api.ok('POST', PODS, {
      metadata: { name: 'build-7', labels: { app: 'runner' }, ownerReferences: [{ ...owner, controller: true }] },
      spec: { nodeName: 'w-1', restartPolicy: 'Never', containers: [{ name: 'main', image: 'registry.example/ci:1' }] },
    })
    await waitUntil(async () => (await serving(api, 'runner')).length === 1, { for: 'the job' })
    await bed.startWorker()
    const impactOf = async (workloads: string[]) => {
      const spec = bed.spec({ pools: { worker: { offering: 'large' } }, acceptDataLoss: { workloads } })
      const plan: PlanReport = await (await bed.startType('planRollout', spec)).result()
      return plan.impact
    }

    expect(await impactOf([])).toEqual([
      expect.stringMatching(/default\/build-7 on w-1 runs a job.*will wait.*--accept-data-loss 'default\/build-\*'/),
    ])
    expect(await impactOf(['default/build-*'])).toEqual([expect.stringContaining('will end that job')])
  })

  it('may finish if it has no controller, and the plan predicts no failure', async () => {
    const { api } = bed.kube
    await bed.startCluster({ workers: 2 })
    await place(bed, 'web', { on: ['w-1'], startMs: 0 })
    const containers = [{ name: 'main', image: 'registry.example/ci:1' }]
    const metadata = { name: 'build', labels: { app: 'build' } }
    await api.ok('POST', PODS, { metadata, spec: { nodeName: 'w-1', restartPolicy: 'Never', containers } })
    await bed.startWorker()
    const spec = bed.spec({ ...REBOOT, skipNodes: ['w-2'] })
    const plan: PlanReport = await (await bed.startType('planRollout', spec)).result()
    expect(plan.predictedFailures).toEqual([])
    expect(plan.findings).toContainEqual(expect.objectContaining({ code: 'jobAwaited' }))

    const handle = await bed.start(spec)
    await waitUntil(async () => (await serving(api, 'web'))[0]?.spec.nodeName === 'w-2', { for: 'the drain' })
    expect(await serving(api, 'build')).toHaveLength(1)
    await api.ok('PATCH', `${PODS}/build/status`, { status: { phase: 'Succeeded' } })

    expect(await bed.endOf(handle)).toMatchObject({ kind: 'completed' })
  })

  it('gets a drain.timeout for its long grace period, from the plan and from the error', async () => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'runner', { on: ['w-1'], startMs: 0, spec: { terminationGracePeriodSeconds: 8 } })
    await bed.startWorker()
    const spec = bed.spec({ ...REBOOT, drain: { timeout: '4s' } })
    const remedy = expect.objectContaining({ kind: 'wait', spec: { drain: { timeout: '12s' } } })

    const plan: PlanReport = await (await bed.startType('planRollout', spec)).result()
    const remedies = remediesOf(await bed.roll(spec))

    expect(plan.findings).toContainEqual(expect.objectContaining({ code: 'longGracePeriod', remedies: [remedy] }))
    expect(remedies[0]).toEqual(remedy)
    expect(await bed.roll({ ...spec, ...remedies[0]?.spec })).toMatchObject({ kind: 'completed' })
  })
})
