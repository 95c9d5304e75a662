import { expect, it } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.js'
import { PODS } from '../../support/rollout/batch-pods.js'
import { describeRollout } from '../../support/rollout/describe-rollout.js'
import { serving } from '../../support/rollout/workloads.js'
import { waitUntil } from '../../support/wait.js'

describeRollout('a running job', {}, (bed) => {
  it('is named in the plan, with the setting that lets it finish', async () => {
    const { api } = bed.kube
    await bed.startCluster({ workers: 2 })
    const owner = { apiVersion: 'ci.example.com/v1', kind: 'Runner', name: 'build-7', uid: crypto.randomUUID() }
    await api.ok('POST', PODS, {
      metadata: { name: 'build-7', labels: { app: 'runner' }, ownerReferences: [{ ...owner, controller: true }] },
      spec: { nodeName: 'w-1', restartPolicy: 'Never', containers: [{ name: 'main', image: 'registry.example/ci:1' }] },
    })
    await waitUntil(async () => (await serving(api, 'runner')).length === 1, { for: 'the job' })
    await bed.startWorker()
    const impactOf = async (drain: object) => {
      const spec = bed.spec({ pools: { worker: { offering: 'large' } }, drain, batchTimeout: '20m' })
      const plan: PlanReport = await (await bed.startType('planRollout', spec)).result()
      return plan.impact
    }

    expect(await impactOf({})).toEqual([
      expect.stringMatching(/default\/build-7 on w-1 runs a job.*drain.waitCompleted/),
    ])
    expect(await impactOf({ waitCompleted: [{ matchLabels: { app: 'runner' } }] })).toEqual([])
  })
})
